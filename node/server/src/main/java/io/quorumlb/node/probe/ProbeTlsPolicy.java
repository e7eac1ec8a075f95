package io.quorumlb.node.probe;

import java.security.Security;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Lifts two JDK limits that would fail members that curl can reach. The limits are process-wide, so the node's own
 * ports must not rely on the JDK's default cipher suites.
 */
public final class ProbeTlsPolicy {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";
    private static final String MESSAGE_SIZE = "jdk.tls.maxHandshakeMessageSize";

    /** OpenSSL's limit. A certificate request that lists all public CAs can exceed the JDK's 32 KiB. */
    private static final int MESSAGE_BYTES_MAX = 100 * 1024;

    private ProbeTlsPolicy() {}

    /** Permits RSA key exchange and large handshake messages. Has no effect after the process has first used TLS. */
    public static void install() {
        String disabled = Objects.requireNonNullElse(Security.getProperty(DISABLED), "");
        Security.setProperty(
                DISABLED,
                Arrays.stream(disabled.split(","))
                        .map(String::strip)
                        .filter(entry -> !entry.equals("TLS_RSA_*"))
                        .collect(Collectors.joining(", ")));
        System.getProperties().putIfAbsent(MESSAGE_SIZE, Integer.toString(MESSAGE_BYTES_MAX));
    }
}
