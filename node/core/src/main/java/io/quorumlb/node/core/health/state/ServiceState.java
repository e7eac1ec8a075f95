package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.state.DrainState;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether this node is fit to receive traffic.
 *
 * @param nextCheck the time of the next check
 * @param faults the faults that keep it from forwarding as committed
 * @param missed the eligible members that it sees down although the others do not all agree, by ID
 * @param wantsOut the reason why it asks to leave service; empty if it does not
 * @param returning true from its recovery until it is back in service
 * @param blind the nodes that cannot reach any member of a pool that the others see up
 * @param witnessGaps the members that this node cannot check as a witness
 * @param stop empty unless the controller was asked to exit
 * @param drain empty unless the node is leaving and attracts no traffic
 * @param restartAnnouncedAt empty unless the controller is about to restart
 */
@RecordBuilder
public record ServiceState(
        MonotonicTime nextCheck,
        SortedMap<NodeFault.Kind, FaultTimer> faults,
        SortedMap<Integer, MissedMember> missed,
        String wantsOut,
        boolean returning,
        SortedMap<NodeId, BlindObserver> blind,
        WitnessGaps witnessGaps,
        Optional<StopState> stop,
        Optional<DrainState> drain,
        Optional<MonotonicTime> restartAnnouncedAt)
        implements ServiceStateBuilder.With {
    public ServiceState {
        faults = Collections.unmodifiableSortedMap(faults);
        missed = Collections.unmodifiableSortedMap(missed);
        blind = Collections.unmodifiableSortedMap(new TreeMap<>(blind));
    }

    public static ServiceState initial(MonotonicTime now) {
        return new ServiceState(
                now,
                new TreeMap<>(),
                new TreeMap<>(),
                "",
                false,
                new TreeMap<>(),
                WitnessGaps.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the faults for the node's report, worst first. */
    public List<NodeFault> reportedFaults() {
        return faults.values().stream()
                .filter(FaultTimer::reported)
                .map(FaultTimer::fault)
                .toList();
    }

    /** Returns all faults, including those that are too new to report. */
    public List<NodeFault> presentFaults() {
        return faults.values().stream().map(FaultTimer::fault).toList();
    }

    public ServiceState leaving(String reason) {
        return with().wantsOut(reason).returning(false).build();
    }

    public ServiceState returned(boolean waiting) {
        return with().wantsOut("").returning(waiting).build();
    }
}
