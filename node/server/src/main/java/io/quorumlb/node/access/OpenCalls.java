package io.quorumlb.node.access;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls that are under way: a token or a certificate may end before a call does. Safe from any thread. */
final class OpenCalls {
    private final Set<GuardedCall<?, ?>> calls = ConcurrentHashMap.newKeySet();

    void add(GuardedCall<?, ?> call) {
        calls.add(call);
    }

    void remove(GuardedCall<?, ?> call) {
        calls.remove(call);
    }

    /** Ends those whose callers may not make them any more. */
    void askAgain() {
        calls.forEach(GuardedCall::askAgain);
    }
}
