package io.quorumlb.node.access;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls in progress, tracked because a token or certificate may be revoked before a call ends. Thread-safe. */
final class OpenCalls {
    private final Set<GuardedCall<?, ?>> calls = ConcurrentHashMap.newKeySet();

    void add(GuardedCall<?, ?> call) {
        calls.add(call);
    }

    void remove(GuardedCall<?, ?> call) {
        calls.remove(call);
    }

    /** Ends the calls whose callers are no longer authorised. */
    void askAgain() {
        calls.forEach(GuardedCall::askAgain);
    }
}
