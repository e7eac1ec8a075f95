package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The reachability of one target. A round takes one heartbeat period, except for the first ones of a silent router.
 *
 * @param responder the host that responded last; empty if none has since the check began
 * @param respondedAt the time of that response, or the start of the check
 * @param quietRounds the number of consecutive rounds in which a response was overdue
 * @param misses the number of consecutive rounds whose requests count against this node
 * @param lost true from the confirmation that the silence is this node's fault until the next response
 * @param downRounds the number of consecutive rounds in which the link lacked its carrier or its tc filters
 * @param fault the result of the last round
 * @param testedAt the time of the requests that a failed probe or a doubt about the router has caused; empty from the next response on
 * @param restoredAt the time of the last response that ended a silence or followed a loss of the carrier
 * @param quietSince the time of the first quiet round
 * @param roundAt the time of the last one
 * @param doubts the number of peers that have reported the target as silent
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
        Optional<LinkFault> fault,
        Optional<MonotonicTime> testedAt,
        Optional<MonotonicTime> restoredAt,
        MonotonicTime quietSince,
        MonotonicTime roundAt,
        long doubts)
        implements LinkCheckBuilder.With {
    /** A live host responds within this time. */
    private static final Duration TEST_TIMEOUT = Duration.ofMillis(500);

    public static LinkCheck start(LinkTarget target, MonotonicTime now) {
        return new LinkCheck(
                target,
                Optional.empty(),
                now,
                0,
                0,
                false,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now,
                now,
                0);
    }

    public LinkCheck afterResponse(IpAddress from, MonotonicTime now) {
        Optional<MonotonicTime> restored = isSilent(now) || downRounds > 0 ? Optional.of(now) : restoredAt;
        return new LinkCheck(
                target,
                Optional.of(from),
                now,
                0,
                0,
                false,
                downRounds,
                fault,
                Optional.empty(),
                restored,
                quietSince,
                roundAt,
                doubts);
    }

    /** Returns true once several requests have gone unanswered: a test, or the second quiet round. */
    public boolean isSilent(MonotonicTime now) {
        return (quietRounds > 2 && target.router().isEmpty())
                || testedAt.filter(at -> now.reached(at.plus(TEST_TIMEOUT))).isPresent();
    }

    /** Returns true from a response until a router's test or the request of a quiet round has gone unanswered. */
    public boolean responds() {
        return responder.isPresent() && quietRounds <= (target.router().isPresent() ? 0 : 1);
    }
}
