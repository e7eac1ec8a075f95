package io.quorumlb.node.access;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls in progress, tracked because a token or certificate may be revoked before a call ends. Thread-safe. */
final class OpenCalls {
    private final Set<AuthenticatedCall<?, ?>> calls = ConcurrentHashMap.newKeySet();

    void add(AuthenticatedCall<?, ?> call) {
        calls.add(call);
    }

    void remove(AuthenticatedCall<?, ?> call) {
        calls.remove(call);
    }

    /** Ends the calls whose callers are no longer authorised. */
    void reauthorize() {
        calls.forEach(AuthenticatedCall::reauthorize);
    }
}
