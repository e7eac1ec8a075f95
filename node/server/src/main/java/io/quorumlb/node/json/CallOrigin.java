package io.quorumlb.node.json;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.quorumlb.node.http.Request;

/** Derives from an HTTP request the metadata and attributes that gRPC's own transport would give a call. */
final class CallOrigin {
    private static final String AUTHORIZATION = "authorization";
    private static final Metadata.Key<String> KEY = Metadata.Key.of(AUTHORIZATION, Metadata.ASCII_STRING_MARSHALLER);

    private CallOrigin() {}

    /** Returns the headers that are passed on to the call. */
    static Metadata headers(Request request) {
        Metadata headers = new Metadata();
        request.header(AUTHORIZATION).ifPresent(value -> headers.put(KEY, value));
        return headers;
    }

    /** Returns the transport attributes: remote address, TLS session and unix socket user. */
    static Attributes attributes(Request request) {
        Attributes.Builder attributes = Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, request.from());
        request.session().ifPresent(session -> attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session));
        request.user().ifPresent(user -> user.addTo(attributes));
        return attributes.build();
    }
}
