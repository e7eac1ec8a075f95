package io.quorumlb.node.connection;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextServerCredentials;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** The TLS settings of the client ports. */
public final class ClientTls {
    private static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

    private ClientTls() {}

    /**
     * Puts ChaCha20 before the given cipher suites, for TLS 1.3. Only the C2 compiler uses the
     * CPU's AES instructions, and the launcher turns it off. AES-GCM then costs four times as much as ChaCha20.
     */
    public static List<String> cheapestFirst(List<String> suites) {
        return Stream.concat(Stream.of(CHACHA20), suites.stream()).distinct().toList();
    }

    /** Returns the credentials of a gRPC port at which a client certificate is optional. */
    public static ServerCredentials grpc(KeyManager key, TrustManager trust) {
        try {
            return NettySslContextServerCredentials.create(GrpcSslContexts.configure(
                            SslContextBuilder.forServer(key).trustManager(trust).clientAuth(ClientAuth.OPTIONAL),
                            SslProvider.JDK)
                    .ciphers(cheapestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                    .build());
        } catch (SSLException e) {
            throw new IllegalStateException("every JDK supports TLS", e);
        }
    }
}
