package io.quorumlb.node.core;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.network.NeighbourPings;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.path.EchoRounds;
import io.quorumlb.node.core.path.PathResults;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The work that a step's events require, in ascending order. A handler may still mark the step dirty. */
enum Urgency {
    /** Their handlers do all the work, so the tasks need not run. */
    CONFIRMATION,
    /** They are the results of periodic reads, which the tasks must evaluate unless a quiet node finds them unchanged. */
    POLL,
    /** The tasks must evaluate them. */
    ROUTINE,
    /** They make the node active. */
    CHANGE;

    /** Classifies events against the state before them. */
    static Urgency of(NodeState state, List<NodeEvent> events) {
        Urgency highest = events.isEmpty() ? ROUTINE : CONFIRMATION;
        for (NodeEvent event : events) {
            highest = highest.max(of(state, event));
        }
        return highest;
    }

    private Urgency max(Urgency other) {
        return compareTo(other) >= 0 ? this : other;
    }

    private static Urgency of(NodeState state, NodeEvent event) {
        return switch (event) {
            case NodeEvent.ProbeFinished _,
                    NodeEvent.Deferred _,
                    NodeEvent.PeerPathProbed _,
                    NodeEvent.PathsChecked _,
                    NodeEvent.EchoesFinished _,
                    NodeEvent.RoutedEchoesFinished _,
                    NodeEvent.PortsChecked _,
                    NodeEvent.SwitchChanged _,
                    NodeEvent.LeaseWritten _,
                    NodeEvent.LeaseConfirmed _ -> CONFIRMATION;
            // The tasks react to the entry, not to its result.
            case NodeEvent.ProposalFinished finished ->
                finished.outcome() instanceof ProposeOutcome.Committed(Outcome.Done _) ? CONFIRMATION : CHANGE;
            // The handler marks the step dirty if the entries changed the state.
            case NodeEvent.LogAdvanced _ -> CONFIRMATION;
            case NodeEvent.GossipReceived(var _, var message) ->
                message.deltas().stream().map(delta -> of(state, delta)).reduce(CONFIRMATION, Urgency::max);
            case NodeEvent.NeighbourUpdates updates -> hasNewMac(state, updates) ? CHANGE : CONFIRMATION;
            case NodeEvent.SwitchRead _,
                    NodeEvent.SwitchPartlyRead _,
                    NodeEvent.NetworkRead _,
                    NodeEvent.ConnectionsCounted _,
                    NodeEvent.AnnouncementRead _,
                    NodeEvent.CertificatesChecked _ -> POLL;
            case NodeEvent.Tick _,
                    NodeEvent.PoolsRead _,
                    NodeEvent.NameResolved _,
                    NodeEvent.StatusObserved _,
                    NodeEvent.SourceNatObserved _ -> ROUTINE;
            // The safe choice for a new kind of event.
            default -> CHANGE;
        };
    }

    private static Urgency of(NodeState state, RecordDelta delta) {
        return delta.entries().stream()
                .map(entry -> of(state, delta.owner(), entry))
                .reduce(Urgency::max)
                .orElse(CHANGE);
    }

    private static Urgency of(NodeState state, NodeId owner, RecordEntry entry) {
        if (entry.key().isOfTraffic()) {
            return CONFIRMATION;
        }
        // A late heartbeat of a third node changes nothing else in the sender's report.
        boolean onlyResponses = entry.content() instanceof EntryContent.OfNode(NodeReport next)
                && Optional.ofNullable(state.gossip().peers().get(owner))
                        .flatMap(PeerRecord::report)
                        .map(last -> last.withoutPoolsAndAges()
                                .withGateways(last.gateways()
                                        .withResponding(next.gateways().responding())))
                        .equals(Optional.of(next));
        return onlyResponses ? ROUTINE : CHANGE;
    }

    private static boolean hasNewMac(NodeState state, NodeEvent.NeighbourUpdates event) {
        return event.updates().stream().anyMatch(update -> {
            Neighbour known = neighbour(state, update);
            return known != null && !known.learned().equals(Optional.of(update.mac()));
        });
    }

    private static @Nullable Neighbour neighbour(NodeState state, NeighbourUpdate update) {
        return state.neighbours().byKey().get(new NeighbourKey(update.interfaceName(), update.address()));
    }

    /** Returns true if the event repeats the previous result, so that nothing depends on the time of its step. */
    static boolean changesNothing(NodeState state, NodeEvent event) {
        return switch (event) {
            case NodeEvent.ProbeFinished(int memberId, long _, ProbeResult result) ->
                result.success()
                        && state.probes()
                                .find(memberId)
                                .filter(probe -> probe.up()
                                        && probe.suspicion() == Suspicion.NONE
                                        && !probe.slow()
                                        && probe.reportedWeight().equals(result.reportedWeight()))
                                .isPresent();
            case NodeEvent.NeighbourUpdates(var updates) ->
                updates.stream().allMatch(update -> {
                    Neighbour known = neighbour(state, update);
                    return known != null
                            && known.learned().equals(Optional.of(update.mac()))
                            && known.polling().unanswered() == 0
                            && known.claim().isEmpty();
                });
            case NodeEvent.PathsChecked(var results) -> PathResults.changeNothing(state, results);
            case NodeEvent.EchoesFinished round ->
                switch (round.purpose()) {
                    case LINK_QUALITY -> EchoRounds.changesNothing(state, round);
                    case LIVENESS -> NeighbourPings.allReplied(round);
                };
            default -> false;
        };
    }
}
