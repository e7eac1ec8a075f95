package io.quorumlb.node.access;

import io.grpc.Context;
import io.quorumlb.consensus.machine.Authorship;
import java.util.Optional;

/** Gives a handler the author of the call that the current thread is serving. */
public final class AskedCall {
    private static final Context.Key<Authorship> AUTHOR = Context.key("author");

    private AskedCall() {}

    /** Returns the call's author; empty outside an authenticated call. */
    public static Optional<Authorship> author() {
        return Optional.ofNullable(AUTHOR.get());
    }

    static Context by(Authorship author, Context call) {
        return call.withValue(AUTHOR, author);
    }
}
