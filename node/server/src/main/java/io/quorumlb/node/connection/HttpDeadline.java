package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.grpc.Deadline;

/** The deadline of an API call over HTTP. A gRPC call has its deadline in its context instead. */
public final class HttpDeadline {
    /** The attribute of the call. */
    public static final Attributes.Key<Deadline> KEY = Attributes.Key.create("http-deadline");

    private HttpDeadline() {}
}
