package io.quorumlb.node.core.vip.state;

import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader's progress in assigning owned VIPs.
 *
 * @param nextCheck the time of the next check
 * @param plannedInputs the inputs of the last plan that found nothing to do
 * @param unanswered the VIPs that their owner should answer for and does not
 * @param proposedFrom the ownership from which the last proposal was planned
 * @param scan the result of the last check
 */
@RecordBuilder
public record VipFailoverState(
        CheckTimer nextCheck,
        DecisionInputs plannedInputs,
        SortedMap<IpAddress, Unanswered> unanswered,
        Optional<Ownership> proposedFrom,
        Optional<VipScan> scan)
        implements VipFailoverStateBuilder.With {
    /** The time since which a VIP has been unanswered at one ownership revision. */
    public record Unanswered(long revision, MonotonicTime since) {}

    public VipFailoverState {
        unanswered = Collections.unmodifiableSortedMap(unanswered);
    }

    public static VipFailoverState initial(MonotonicTime now) {
        return new VipFailoverState(
                CheckTimer.at(now), DecisionInputs.NOTHING, new TreeMap<>(), Optional.empty(), Optional.empty());
    }
}
