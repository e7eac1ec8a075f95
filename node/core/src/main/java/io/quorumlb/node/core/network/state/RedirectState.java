package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The changes of tc filters that were requested and are not verified yet.
 *
 * @param inputs the inputs of the last comparison
 * @param pending the request of each shared interface that differs from it
 * @param nextRequest the time at which to repeat the pending requests
 */
public record RedirectState(DecisionInputs inputs, SortedMap<String, Request> pending, MonotonicTime nextRequest) {
    /** The addresses to redirect, and the host's state as a member. */
    public record Request(SortedSet<IpAddress> addresses, LocalDelivery local) {}

    public RedirectState {
        pending = Collections.unmodifiableSortedMap(new TreeMap<>(pending));
    }

    static RedirectState initial(MonotonicTime now) {
        return new RedirectState(DecisionInputs.NOTHING, new TreeMap<>(), now);
    }
}
