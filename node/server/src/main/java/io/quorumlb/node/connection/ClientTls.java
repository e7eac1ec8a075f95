package io.quorumlb.node.connection;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextServerCredentials;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.quorumlb.node.tls.CipherSuites;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** The TLS settings of the client ports. */
public final class ClientTls {
    private ClientTls() {}

    /** Returns the credentials of a gRPC port at which a client certificate is optional. */
    public static ServerCredentials grpc(KeyManager key, TrustManager trust) {
        try {
            return NettySslContextServerCredentials.create(GrpcSslContexts.configure(
                            SslContextBuilder.forServer(key).trustManager(trust).clientAuth(ClientAuth.OPTIONAL),
                            SslProvider.JDK)
                    .ciphers(CipherSuites.cheapestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                    .build());
        } catch (SSLException e) {
            throw new IllegalStateException("every JDK supports TLS", e);
        }
    }
}
