package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The reachability of one target. A round takes one heartbeat period.
 *
 * @param responder the host that responded last; empty if none has since the check began
 * @param respondedAt the time of that response, or the start of the check
 * @param quietRounds the number of consecutive rounds in which a response was overdue
 * @param misses the number of consecutive rounds whose requests count against this node
 * @param lost true from the confirmation that the silence is this node's fault until the next response
 * @param downRounds the number of consecutive rounds in which the link lacked its carrier or its tc filters
 * @param fault the result of the last round
 */
@RecordBuilder
public record LinkCheck(
        LinkTarget target,
        Optional<IpAddress> responder,
        MonotonicTime respondedAt,
        long quietRounds,
        int misses,
        boolean lost,
        long downRounds,
        Optional<LinkFault> fault)
        implements LinkCheckBuilder.With {
    public static LinkCheck start(LinkTarget target, MonotonicTime now) {
        return new LinkCheck(target, Optional.empty(), now, 0, 0, false, 0, Optional.empty());
    }

    public LinkCheck afterResponse(IpAddress from, MonotonicTime now) {
        return new LinkCheck(target, Optional.of(from), now, 0, 0, false, downRounds, fault);
    }

    /** Returns true from a response until the request of a quiet round has gone unanswered. */
    public boolean responds() {
        return responder.isPresent() && quietRounds <= 1;
    }
}
