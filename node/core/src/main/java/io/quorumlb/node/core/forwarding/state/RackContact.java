package io.quorumlb.node.core.forwarding.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * Whether a node of a routed segment reaches the other racks. Its own router responds even if it does not.
 *
 * @param lost true while neither the controllers nor the switches of a majority of the voters respond
 * @param restoredAt the end of the last such period
 */
public record RackContact(boolean lost, Optional<MonotonicTime> restoredAt) {
    /** The contact of a node that has never lost it, or has no routed segment. */
    public static final RackContact INTACT = new RackContact(false, Optional.empty());
}
