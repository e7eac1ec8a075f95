package io.quorumlb.node.access;

import io.grpc.Metadata;
import io.quorumlb.consensus.model.Caller;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Authenticates API callers. */
sealed interface Recognition permits AccessFiles, Everybody {
    /** The HTTP and gRPC header that carries a token. */
    Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The result of an authentication. */
    sealed interface Found {
        /** The caller is authenticated. */
        record Known(Caller caller) implements Found {}

        /**
         * The caller could not be authenticated.
         *
         * @param reason a message for the caller, free of secrets
         */
        record Unknown(String reason) implements Found {}
    }

    /**
     * Authenticates a call.
     *
     * @param headers the call's headers
     * @param session the connection's TLS session; empty without TLS
     * @param address the remote address, printable ASCII, at most 64 characters
     */
    Found who(Metadata headers, Optional<SSLSession> session, String address);
}
