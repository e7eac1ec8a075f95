package io.quorumlb.node.core;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.node.core.forwarding.RouteAnnouncement;
import io.quorumlb.node.core.gossip.GossipExchange;
import io.quorumlb.node.core.health.MemberProbing;
import io.quorumlb.node.core.health.ServiceReadiness;
import io.quorumlb.node.core.health.TrafficExit;
import io.quorumlb.node.core.install.FlowRepair;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.install.SwitchConfiguration;
import io.quorumlb.node.core.install.TableInstallation;
import io.quorumlb.node.core.install.TrafficCounting;
import io.quorumlb.node.core.leader.FeatureLevelRise;
import io.quorumlb.node.core.leader.GenerationProposals;
import io.quorumlb.node.core.leader.HandoverEnds;
import io.quorumlb.node.core.leader.LeaderStepDown;
import io.quorumlb.node.core.leader.LogTimekeeping;
import io.quorumlb.node.core.leader.MembershipChanges;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.leader.ServiceGrants;
import io.quorumlb.node.core.leader.SlotFunctionChoice;
import io.quorumlb.node.core.network.AddressClaims;
import io.quorumlb.node.core.network.GatewayArp;
import io.quorumlb.node.core.network.GatewayAssignment;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.network.PeerPathProbe;
import io.quorumlb.node.core.report.CommittedStateCheck;
import io.quorumlb.node.core.state.CertificateState;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.NetworkView;
import io.quorumlb.node.core.state.probe.ProbeResult;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;

/**
 * The node's decision logic: a pure function from state, events and time to the next state and its effects. An
 * exception in an event handler or a task is {@linkplain Containment contained}.
 */
public final class NodeCore {
    private NodeCore() {}

    /**
     * Runs one step.
     *
     * @param state the state after the previous step
     * @param events the events since the previous step, in order; may be empty, because timers expire without events
     * @param now the current time, never earlier than that of the previous step
     */
    public static Step step(NodeState state, List<NodeEvent> events, MonotonicTime now) {
        return step(state, events, now, now.since(state.steppedAt()));
    }

    /**
     * Runs one step, given the measured process pause.
     *
     * @param stoodStill the longest time since the previous step during which no thread of the process ran; a slow step
     *     does not count as a pause
     */
    public static Step step(NodeState state, List<NodeEvent> events, MonotonicTime now, Duration stoodStill) {
        var step = new StepContext(state, now);
        LogFollowing.noticePause(step, stoodStill);
        GossipExchange.noticeStall(step);
        events.forEach(event -> receiveContained(step, event));
        Containment.task(step, "peer failure detection", GossipExchange::doubts);
        Containment.task(step, "read barrier", LogFollowing::due);
        Containment.task(step, "state digest check", CommittedStateCheck::due);
        Containment.task(step, "network polling", NetworkPolling::due);
        Containment.task(step, "neighbour resolution", NeighbourResolution::due);
        Containment.task(step, "probe scheduling", MemberProbing::due);
        Containment.task(step, "readiness check", ServiceReadiness::due);
        Containment.task(step, "leader step-down", LeaderStepDown::due);
        Containment.task(step, "member timers", LogTimekeeping::due);
        Containment.task(step, "planning", GenerationProposals::due);
        Containment.task(step, "pool upgrade", PoolUpgrades::due);
        Containment.task(step, "handover", HandoverEnds::due);
        Containment.task(step, "service grants", ServiceGrants::due);
        Containment.task(step, "feature level", FeatureLevelRise::due);
        Containment.task(step, "membership", MembershipChanges::due);
        Containment.task(step, "slot function choice", SlotFunctionChoice::due);
        Containment.task(step, "datapath probe", PeerPathProbe::due);
        Containment.task(step, "gateway assignment", GatewayAssignment::due);
        Containment.task(step, "hash fingerprint", HashFingerprint::due);
        Containment.task(step, "flow installation", TableInstallation::due);
        Containment.task(step, "gateway announcement", GatewayArp::due);
        Containment.task(step, "maintenance", TrafficExit::due);
        Containment.task(step, "route announcement", RouteAnnouncement::due);
        Containment.task(step, "gossip", GossipExchange::due);
        return step.finish();
    }

    private static void receiveContained(StepContext step, NodeEvent event) {
        boolean handled = Containment.once(step, event.getClass().getSimpleName(), () -> receive(step, event));
        if (!handled && (event instanceof NodeEvent.SwitchRead || event instanceof NodeEvent.PoolsRead)) {
            TableInstallation.discarded(step);
        }
    }

    private static void receive(StepContext step, NodeEvent event) {
        // Probe results are frequent and trigger planning only if they change a member's health. Raft log changes set
        // the dirty flag.
        step.heard |= event instanceof NodeEvent.GossipReceived || event instanceof NodeEvent.ProposalFinished;
        switch (event) {
            case NodeEvent.Tick _ -> {
                // Every step checks the timers.
            }
            case NodeEvent.ProbeFinished(int memberId, long number, ProbeResult result) ->
                MemberProbing.probeFinished(step, memberId, number, result);
            case NodeEvent.ProbeNotMade(int memberId, long number, String trouble) ->
                MemberProbing.probeNotMade(step, memberId, number, trouble);
            case NodeEvent.EffectFailed(String effect, String error) -> Containment.effectFailed(step, effect, error);
            case NodeEvent.PathNotLooked(String trouble) -> NetworkPolling.cannotAsk(step, trouble);
            case NodeEvent.GossipReceived(var from, var message) -> GossipExchange.received(step, from, message);
            case NodeEvent.LogAdvanced(long index, var cluster) -> LogFollowing.advanced(step, index, cluster);
            case NodeEvent.LeadershipChanged(var leadership) -> LogFollowing.leadership(step, leadership);
            case NodeEvent.DiskPaced(var pace) -> LogFollowing.diskPaced(step, pace);
            case NodeEvent.LogFailed(String reason) -> LogFollowing.failed(step, reason);
            case NodeEvent.BarrierFinished(boolean caughtUp) -> LogFollowing.barrierFinished(step, caughtUp);
            case NodeEvent.ProposalFinished(Command command, var outcome) -> proposalFinished(step, command, outcome);
            case NodeEvent.SwitchRead(var snapshot, long flowMods) -> {
                TrafficCounting.read(step, snapshot);
                TableInstallation.read(step, snapshot, flowMods);
            }
            case NodeEvent.PoolsRead(var pools, var part, long flowMods) ->
                TableInstallation.readPools(step, pools, part, flowMods);
            case NodeEvent.SwitchChanged _ -> TableInstallation.changed(step);
            case NodeEvent.ChangeUnconfirmed(String reason) -> TableInstallation.unconfirmed(step, reason);
            case NodeEvent.SwitchFailed(String reason) -> {
                TableInstallation.failed(step, reason);
                HashFingerprint.outdated(step);
            }
            case NodeEvent.SwitchTouched _ -> FlowRepair.touched(step);
            case NodeEvent.SwitchLost(String reason) -> {
                TableInstallation.lost(step, reason);
                HashFingerprint.outdated(step);
            }
            case NodeEvent.DatabaseRead(var database) -> SwitchConfiguration.read(step, database);
            case NodeEvent.DatabaseFailed(String reason) -> SwitchConfiguration.failed(step, reason);
            case NodeEvent.FingerprintTaken(long number, var fingerprint) ->
                HashFingerprint.taken(step, number, fingerprint);
            case NodeEvent.FingerprintFailed(long number, String reason) ->
                HashFingerprint.failed(step, number, reason);
            case NodeEvent.CommittedDigested(var digest) -> CommittedStateCheck.digested(step, digest);
            case NodeEvent.PathLooked(var node, boolean answers) -> PeerPathProbe.looked(step, node, answers);
            case NodeEvent.Attached(var segments) -> step.settings = step.settings.withSegments(segments);
            case NodeEvent.NetworkRead(NetworkView view) -> NetworkPolling.read(step, view);
            case NodeEvent.NeighboursHeard(var sightings) -> AddressClaims.heard(step, sightings);
            case NodeEvent.NeighboursNotAsked(var questions) -> AddressClaims.notAsked(step, questions);
            case NodeEvent.CertificatesSeen(var seen, var wall) -> {
                CertificateState certificates = CertificateState.of(seen, wall);
                step.news |= !step.certificates.equals(certificates);
                step.certificates = certificates;
            }
            case NodeEvent.AnnouncementRead(boolean announced, String problem) ->
                RouteAnnouncement.answered(step, announced, problem);
        }
    }

    private static void proposalFinished(StepContext step, Command command, ProposeOutcome outcome) {
        if (command instanceof Command.CommitGeneration commit) {
            GenerationProposals.proposalFinished(step, commit, outcome);
        } else if (command instanceof Command.SetService set) {
            ServiceGrants.proposalFinished(step, set, outcome);
        } else if (command instanceof Command.AssignGateways assign) {
            GatewayAssignment.proposalFinished(step, assign, outcome);
        }
    }
}
