package io.quorumlb.node.access;

import io.grpc.Metadata;
import io.quorumlb.consensus.model.Caller;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Authenticates API callers. */
sealed interface CallerAuthenticator permits ApiCredentials, AnonymousAccess {
    /** The HTTP and gRPC header that carries a token. */
    Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The result of an authentication. */
    sealed interface Result {
        /** The caller is authenticated. */
        record Authenticated(Caller caller) implements Result {}

        /**
         * The caller could not be authenticated.
         *
         * @param reason a message for the caller, free of secrets
         */
        record Unauthenticated(String reason) implements Result {}
    }

    /**
     * Authenticates a call.
     *
     * @param headers the call's headers
     * @param session the connection's TLS session; empty without TLS
     * @param address the remote address, printable ASCII, at most 64 characters
     */
    Result authenticate(Metadata headers, Optional<SSLSession> session, String address);
}
