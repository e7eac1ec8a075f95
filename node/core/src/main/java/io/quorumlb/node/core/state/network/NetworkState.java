package io.quorumlb.node.core.state.network;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The kernel's network state at the last poll, and recent local send failures.
 *
 * @param view the last poll's result; empty before the first
 * @param nextRead the time of the next poll
 * @param unasked the recent local error that kept probes from being sent; empty if there is none
 */
public record NetworkState(Optional<NetworkView> view, MonotonicTime nextRead, Optional<Unasked> unasked) {
    /**
     * A local error that kept a probe from being sent.
     *
     * @param trouble a description of the first such error
     * @param last the time of its last occurrence
     */
    public record Unasked(String trouble, MonotonicTime last) {}

    public static NetworkState initial(MonotonicTime now) {
        return new NetworkState(Optional.empty(), now, Optional.empty());
    }

    public NetworkState with(NetworkView other) {
        return new NetworkState(Optional.of(other), nextRead, unasked);
    }

    public NetworkState readingAt(MonotonicTime next) {
        return new NetworkState(view, next, unasked);
    }

    public NetworkState with(Optional<Unasked> other) {
        return new NetworkState(view, nextRead, other);
    }
}
