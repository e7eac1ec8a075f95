package io.quorumlb.node.access;

import io.grpc.Context;
import io.quorumlb.consensus.machine.command.AuditInfo;
import java.util.Optional;

/** Gives a handler the author of the call that the current thread is serving. */
public final class CallContext {
    private static final Context.Key<AuditInfo> AUTHOR = Context.key("author");

    private CallContext() {}

    /** Returns the call's author; empty outside an authenticated call. */
    public static Optional<AuditInfo> author() {
        return Optional.ofNullable(AUTHOR.get());
    }

    static Context withAuthor(AuditInfo author, Context call) {
        return call.withValue(AUTHOR, author);
    }
}
