package io.quorumlb.node.tls;

import java.util.List;
import java.util.stream.Stream;

/** The order in which the client ports and the peer port prefer cipher suites. */
public final class CipherSuites {
    private static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

    private CipherSuites() {}

    /**
     * Puts ChaCha20 before the given cipher suites, for TLS 1.3. Only the C2 compiler uses the CPU's AES instructions, and
     * the launcher turns it off. AES-GCM then costs over three times as much as ChaCha20.
     */
    public static List<String> cheapestFirst(List<String> suites) {
        return Stream.concat(Stream.of(CHACHA20), suites.stream()).distinct().toList();
    }
}
