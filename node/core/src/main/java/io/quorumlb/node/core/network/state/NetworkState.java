package io.quorumlb.node.core.network.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The kernel's network state at the last poll, and recent local send failures.
 *
 * @param view the last poll's result; empty before the first
 * @param nextRead the time of the next poll
 * @param sendFailure the recent local error that kept probes from being sent; empty if there is none
 * @param redirects the pending changes of the shared links' tc filters
 * @param links the reachability of the segments and routers
 */
public record NetworkState(
        Optional<NetworkView> view,
        MonotonicTime nextRead,
        Optional<SendFailure> sendFailure,
        RedirectState redirects,
        LinkChecks links) {
    /**
     * A local error that kept a probe from being sent.
     *
     * @param error a description of the first such error
     * @param last the time of its last occurrence
     */
    public record SendFailure(String error, MonotonicTime last) {}

    public static NetworkState initial(MonotonicTime now) {
        return new NetworkState(Optional.empty(), now, Optional.empty(), RedirectState.initial(now), LinkChecks.NONE);
    }

    public NetworkState with(NetworkView other) {
        return new NetworkState(Optional.of(other), nextRead, sendFailure, redirects, links);
    }

    public NetworkState withNextRead(MonotonicTime next) {
        return new NetworkState(view, next, sendFailure, redirects, links);
    }

    public NetworkState with(Optional<SendFailure> other) {
        return new NetworkState(view, nextRead, other, redirects, links);
    }

    public NetworkState with(RedirectState other) {
        return new NetworkState(view, nextRead, sendFailure, other, links);
    }

    public NetworkState with(LinkChecks other) {
        return new NetworkState(view, nextRead, sendFailure, redirects, other);
    }
}
