package io.quorumlb.node.core;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.AnnouncedRestart;
import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.discovery.DnsDiscovery;
import io.quorumlb.node.core.forwarding.RouteAnnouncement;
import io.quorumlb.node.core.gossip.GossipExchange;
import io.quorumlb.node.core.health.ProbeResults;
import io.quorumlb.node.core.health.ProbeScheduler;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.install.FlowReconciler;
import io.quorumlb.node.core.install.FlowRepair;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.install.PrimaryLease;
import io.quorumlb.node.core.install.RebuildAudit;
import io.quorumlb.node.core.install.SwitchConfigCheck;
import io.quorumlb.node.core.install.TableTransfers;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.leader.GenerationProposer;
import io.quorumlb.node.core.leader.ServiceGrants;
import io.quorumlb.node.core.network.AddressClaims;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.network.NeighbourPings;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.path.ClientHandshakes;
import io.quorumlb.node.core.path.EchoRounds;
import io.quorumlb.node.core.path.FreshChecks;
import io.quorumlb.node.core.path.HandshakeOutcomes;
import io.quorumlb.node.core.path.PathResults;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.raft.CommittedStateCheck;
import io.quorumlb.node.core.raft.RaftLogFollower;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.ranking.SuspectedSwitches;
import io.quorumlb.node.core.report.state.CertificateState;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.ProbeRounds;
import io.quorumlb.node.core.takeover.StandaloneMode;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.AddressConflicts;
import io.quorumlb.node.core.webhook.StatusEvents;
import io.quorumlb.node.core.webhook.WebhookDelivery;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.List;

/**
 * The node's decision logic: a pure function from state, events and time to the next state and its effects. An
 * exception in an event handler or a task is {@linkplain Containment contained}.
 *
 * <p>A step detects a process pause, handles its events in order, and then runs each {@link StepPhase}, unless
 * {@link StepScheduler} finds nothing to do. {@link StepInvariants} lists what every step preserves.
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
        return step(state, events, now, now.since(state.steppedAt()), Duration.ZERO);
    }

    /**
     * Runs one step, given the measured process pause.
     *
     * @param paused the longest time since the previous step during which no thread of the process ran; a slow step
     *     does not count as a pause
     * @param slept the time since the previous step for which the caller waited with no event queued
     */
    public static Step step(
            NodeState state, List<NodeEvent> events, MonotonicTime now, Duration paused, Duration slept) {
        var step = new StepContext(state, now);
        if (slept.compareTo(paused) > 0) {
            // Nothing was queued during the sleep, except in the sockets of a paused process.
            step.shortenQueueDelay(slept.minus(paused));
        }
        // Pauses come first: the events may have been queued during one and must not be taken as fresh.
        RaftLogFollower.detectPause(step, paused);
        GossipExchange.detectStall(step);
        events.forEach(event -> receiveContained(step, event));
        Urgency urgency = Urgency.of(state, events);
        if (StepScheduler.tasksAreDue(state, step, urgency)) {
            for (StepPhase phase : StepPhase.values()) {
                phase.run(step);
            }
            StepScheduler.onTasksRan(step, urgency);
        } else {
            StepScheduler.onTasksSkipped(step);
        }
        Step result = step.finish();
        assert StepInvariants.hold(state, result);
        return result;
    }

    /**
     * Returns true if the event needs no step of its own. The caller may then deliver it with the next step, as {@link
     * NodeEvent.Deferred}.
     */
    public static boolean canWait(NodeState state, NodeEvent event) {
        return state.schedule().idle()
                && state.probeSchedule().backlog().isEmpty()
                && Urgency.changesNothing(state, event);
    }

    private static void receiveContained(StepContext step, NodeEvent event) {
        boolean handled = Containment.once(step, event.getClass().getSimpleName(), () -> receive(step, event));
        if (!handled && (event instanceof NodeEvent.SwitchRead || event instanceof NodeEvent.PoolsRead)) {
            FlowReconciler.onDumpDiscarded(step);
        }
    }

    private static void receive(StepContext step, NodeEvent event) {
        // Probe results are frequent and trigger planning only if they change a member's health. Raft log changes set
        // the dirty flag.
        if (event instanceof NodeEvent.GossipReceived || event instanceof NodeEvent.ProposalFinished) {
            step.markInputReceived();
        }
        switch (event) {
            case NodeEvent.Tick _ -> {
                // The tasks check their own timers.
            }
            case NodeEvent.ProbeFinished(int memberId, long number, ProbeResult result) ->
                ProbeResults.onProbeFinished(step, memberId, number, result);
            case NodeEvent.Deferred(var at, NodeEvent.ProbeFinished(int memberId, long number, var result)) ->
                ProbeResults.onProbeFinished(step, memberId, number, result, at);
            case NodeEvent.Deferred(var at, NodeEvent.NeighbourUpdates(var updates)) ->
                onNeighbourUpdates(step, updates, at);
            case NodeEvent.Deferred(var _, NodeEvent waiting) -> receive(step, waiting);
            case NodeEvent.ProbeNotSent(int memberId, long number, String error) ->
                ProbeResults.onProbeNotSent(step, memberId, number, error);
            case NodeEvent.ServeAloneRequested _ -> StandaloneMode.onRequested(step);
            case NodeEvent.LeaderContactRead(Duration age) -> StandaloneMode.onContactRead(step, age);
            case NodeEvent.RoutedEchoesFinished result -> ProbeRounds.onEchoes(step, result);
            case NodeEvent.StopRequested _ -> PlannedStop.onRequested(step);
            case NodeEvent.RestartRequested _ -> AnnouncedRestart.onRequested(step);
            case NodeEvent.EffectFailed(String effect, String error) -> Containment.effectFailed(step, effect, error);
            case NodeEvent.PeerProbeNotSent(String error) -> NetworkPolling.onSendFailure(step, error);
            case NodeEvent.GossipReceived(var from, var message) -> GossipExchange.onMessage(step, from, message);
            case NodeEvent.PortsChecked(var peer, var failed) -> GossipExchange.onPortsChecked(step, peer, failed);
            case NodeEvent.LogAdvanced(long index, var cluster) -> RaftLogFollower.onLogAdvanced(step, index, cluster);
            case NodeEvent.LeadershipChanged(var leadership) -> RaftLogFollower.onLeadershipChanged(step, leadership);
            case NodeEvent.LogConditionChanged(var condition, String detail) ->
                RaftLogFollower.onConditionChanged(step, condition, detail);
            case NodeEvent.DiskSpeedChanged(var latency) -> RaftLogFollower.onDiskSpeedChanged(step, latency);
            case NodeEvent.LogFailed(String reason) -> RaftLogFollower.onLogFailed(step, reason);
            case NodeEvent.BarrierFinished(boolean caughtUp) -> RaftLogFollower.onBarrierFinished(step, caughtUp);
            case NodeEvent.LeaseWritten(long number, String error) -> PrimaryLease.onWritten(step, number, error);
            case NodeEvent.LeaseConfirmed(long number, boolean passed) ->
                PrimaryLease.onConfirmed(step, number, passed);
            case NodeEvent.ProposalFinished(Command command, var outcome) -> onProposalFinished(step, command, outcome);
            case NodeEvent.SwitchRead(var snapshot, long flowMods) -> {
                var previousDump = step.counters().readAt();
                TrafficCounters.onSwitchRead(step, snapshot);
                // The counts of a controller's first dump may have any age.
                previousDump.ifPresent(since -> {
                    ClientHandshakes.onSwitchRead(step, since, member -> ProbeScheduler.hasten(step, member));
                    HandshakeOutcomes.onSwitchRead(step, since);
                });
                FlowReconciler.onSwitchRead(step, snapshot, flowMods);
                PrimaryLease.onSwitchRead(step);
            }
            case NodeEvent.SwitchPartlyRead _ -> FlowReconciler.onSwitchPartlyRead(step);
            case NodeEvent.PoolsRead(var pools, var part, long flowMods) ->
                FlowReconciler.onPoolsRead(step, pools, part, flowMods);
            case NodeEvent.SwitchChanged _ -> FlowReconciler.onChangeApplied(step);
            case NodeEvent.ChangeUnconfirmed(String reason) -> {
                FlowReconciler.onChangeUnconfirmed(step, reason);
                PrimaryLease.onSwitchUnknown(step);
            }
            case NodeEvent.SwitchFailed(String reason) -> {
                FlowReconciler.onSwitchFailed(step, reason);
                PrimaryLease.onSwitchUnknown(step);
                HashFingerprint.invalidate(step);
            }
            case NodeEvent.RebuildDiffers(String difference) -> RebuildAudit.onDifference(step, difference);
            case NodeEvent.FlowsModified _ -> FlowRepair.onFlowsModified(step);
            case NodeEvent.SwitchSilenceChanged(var silence) -> FlowReconciler.onSilenceChanged(step, silence);
            case NodeEvent.SwitchLost(String reason) -> {
                FlowReconciler.onConnectionLost(step, reason);
                PrimaryLease.onSwitchUnknown(step);
                HashFingerprint.invalidate(step);
            }
            case NodeEvent.DatabaseRead(var database) -> SwitchConfigCheck.onDatabaseRead(step, database);
            case NodeEvent.DatabaseFailed(String reason) -> SwitchConfigCheck.onDatabaseFailed(step, reason);
            case NodeEvent.FingerprintTaken(long number, var fingerprint) ->
                HashFingerprint.onTaken(step, number, fingerprint);
            case NodeEvent.FingerprintFailed(long number, String reason) ->
                HashFingerprint.onFailed(step, number, reason);
            case NodeEvent.SlotRuleRepaired(String difference) -> HashFingerprint.onRuleRepaired(step, difference);
            case NodeEvent.SlotRuleFailed(String reason) -> HashFingerprint.onRuleFailed(step, reason);
            case NodeEvent.WebhookSent sent -> WebhookDelivery.onSent(step, sent);
            case NodeEvent.StatusObserved(var changes) -> StatusEvents.onObserved(step, changes);
            case NodeEvent.TableTransferred result -> TableTransfers.onTransferred(step, result);
            case NodeEvent.SourceNatObserved(var status) -> {
                ClientHandshakes.onRetriesCounted(step, status, member -> ProbeScheduler.hasten(step, member));
                SourceNatProtection.onObserved(step, status);
            }
            case NodeEvent.ConnectionsCounted(var open) -> SourceNatCounts.onCounted(step, open);
            case NodeEvent.TableTransferFailed(long number, String reason) ->
                TableTransfers.onFailed(step, number, reason);
            case NodeEvent.StateDigestComputed(var digest) -> CommittedStateCheck.onDigestComputed(step, digest);
            case NodeEvent.NameResolved resolved -> DnsDiscovery.onResolved(step, resolved);
            case NodeEvent.PeerPathProbed(var node, boolean responded) -> onPeerPathProbed(step, node, responded);
            case NodeEvent.PathChecksRequested(long id, var pools) -> FreshChecks.request(step, id, pools);
            case NodeEvent.PathsChecked(var results) -> PathResults.onChecked(step, results);
            case NodeEvent.EchoesFinished round -> {
                switch (round.purpose()) {
                    case LINK_QUALITY -> EchoRounds.onFinished(step, round);
                    case LIVENESS -> NeighbourPings.onFinished(step, round);
                }
            }
            case NodeEvent.AttachmentsChanged(var segments) ->
                step.setSettings(step.settings().withSegments(segments));
            case NodeEvent.NetworkRead(NetworkView view) -> NetworkPolling.onNetworkRead(step, view);
            case NodeEvent.NeighbourUpdates(var updates) -> onNeighbourUpdates(step, updates, step.now);
            case NodeEvent.NeighbourRequestsNotSent(var requests) -> {
                AddressClaims.onRequestsNotSent(step, requests);
                LinkFaults.onRequestsNotSent(step, requests);
                ProbeRounds.onRequestsNotSent(step);
            }
            case NodeEvent.CertificatesChecked(var seen, var wall) -> {
                CertificateState certificates =
                        CertificateState.of(step.settings().self(), seen, wall);
                step.markDirtyIf(!step.certificates().equals(certificates));
                step.setCertificates(certificates);
            }
            case NodeEvent.AnnouncementRead(boolean announced, String problem) ->
                RouteAnnouncement.onAnnouncerResult(step, announced, problem);
        }
    }

    private static void onPeerPathProbed(StepContext step, NodeId node, boolean responded) {
        SuspectedSwitches.onProbeResult(step, node, responded);
        PeerPathProbe.onProbeResult(step, node, responded);
    }

    private static void onProposalFinished(StepContext step, Command command, ProposeOutcome outcome) {
        if (Proposals.onFinished(step, command, outcome).isEmpty()) {
            return;
        }
        if (command instanceof Command.CommitGeneration commit) {
            GenerationProposer.onProposalFinished(step, commit, outcome);
        } else if (command instanceof Command.SetService set) {
            ServiceGrants.onProposalFinished(step, set, outcome);
        }
    }

    private static void onNeighbourUpdates(StepContext step, List<NeighbourUpdate> updates, MonotonicTime receivedAt) {
        AddressClaims.onUpdates(step, updates);
        AddressConflicts.onUpdates(step, updates);
        ProbeRounds.onUpdates(step, updates);
        LinkFaults.onUpdates(step, updates, receivedAt);
    }
}
