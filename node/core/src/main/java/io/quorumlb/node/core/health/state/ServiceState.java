package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether this node is fit to receive traffic.
 *
 * @param nextCheck the time of the next check
 * @param faultySince the time since which it has continuously been unable to forward as committed; empty
 *     otherwise
 * @param healthySince the time since which its checks have continuously matched the committed state; empty otherwise,
 *     and unless it has asked to leave
 * @param wantsOut the reason why it asks to leave service; empty if it does not
 * @param returning true from the end of its recovery period until it is back in service
 * @param blind the nodes that cannot reach any member of a pool that the others see up
 * @param witnessGaps the members that this node cannot check as a witness
 */
public record ServiceState(
        MonotonicTime nextCheck,
        Optional<MonotonicTime> faultySince,
        Optional<MonotonicTime> healthySince,
        String wantsOut,
        boolean returning,
        SortedMap<NodeId, BlindObserver> blind,
        WitnessGaps witnessGaps) {
    public ServiceState {
        blind = Collections.unmodifiableSortedMap(new TreeMap<>(blind));
    }

    public static ServiceState initial(MonotonicTime now) {
        return new ServiceState(now, Optional.empty(), Optional.empty(), "", false, new TreeMap<>(), WitnessGaps.NONE);
    }

    public ServiceState withNextCheck(MonotonicTime next) {
        return new ServiceState(next, faultySince, healthySince, wantsOut, returning, blind, witnessGaps);
    }

    public ServiceState since(Optional<MonotonicTime> faulty, Optional<MonotonicTime> healthy) {
        return new ServiceState(nextCheck, faulty, healthy, wantsOut, returning, blind, witnessGaps);
    }

    public ServiceState leaving(String reason) {
        return new ServiceState(nextCheck, faultySince, healthySince, reason, false, blind, witnessGaps);
    }

    public ServiceState returned(boolean waiting) {
        return new ServiceState(nextCheck, faultySince, healthySince, "", waiting, blind, witnessGaps);
    }

    public ServiceState with(SortedMap<NodeId, BlindObserver> nodes) {
        return new ServiceState(nextCheck, faultySince, healthySince, wantsOut, returning, nodes, witnessGaps);
    }

    public ServiceState with(WitnessGaps gaps) {
        return new ServiceState(nextCheck, faultySince, healthySince, wantsOut, returning, blind, gaps);
    }
}
