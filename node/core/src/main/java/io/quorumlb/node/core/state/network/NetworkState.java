package io.quorumlb.node.core.state.network;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The kernel's side as last read, and as it lets this node ask.
 *
 * @param view what was read; empty before the first time
 * @param nextRead when to read again
 * @param unasked what lately kept this node from asking others; empty if nothing did
 */
public record NetworkState(Optional<NetworkView> view, MonotonicTime nextRead, Optional<Unasked> unasked) {
    /**
     * A reason of this node's own for which a question never left it.
     *
     * @param trouble the first reason since all went well, for people
     * @param last when a question was last not asked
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
