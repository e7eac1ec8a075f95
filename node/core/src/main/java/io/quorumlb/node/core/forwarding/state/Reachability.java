package io.quorumlb.node.core.forwarding.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * Whether a path through the routers of a routed segment works. A node's own router responds even if it does not.
 *
 * @param restoredAt the end of its last loss
 */
public record Reachability(boolean lost, Optional<MonotonicTime> restoredAt) {
    /** A path that was never lost. */
    public static final Reachability INTACT = new Reachability(false, Optional.empty());

    /** Returns the state after an observation. */
    public Reachability after(boolean isLost, MonotonicTime now) {
        return isLost == lost ? this : new Reachability(isLost, isLost ? restoredAt : Optional.of(now));
    }
}
