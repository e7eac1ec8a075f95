package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * How a node has done lately, as far as others have heard.
 *
 * @param troubleSince since when it says that it has no switch; empty while it says nothing of that kind
 * @param steadySince since when it is heard, in service and forwards as committed, without a break; empty while not
 */
public record NodeStability(Optional<MonotonicTime> troubleSince, Optional<MonotonicTime> steadySince) {
    public static final NodeStability NONE = new NodeStability(Optional.empty(), Optional.empty());

    /** Returns the standing after a look; what goes on keeps its beginning. */
    public NodeStability next(boolean trouble, boolean steady, MonotonicTime now) {
        return new NodeStability(
                trouble ? troubleSince.or(() -> Optional.of(now)) : Optional.empty(),
                steady ? steadySince.or(() -> Optional.of(now)) : Optional.empty());
    }
}
