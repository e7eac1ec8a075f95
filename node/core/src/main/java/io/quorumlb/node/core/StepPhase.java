package io.quorumlb.node.core;

import io.quorumlb.node.core.balance.LoadBalancing;
import io.quorumlb.node.core.departure.DrainWatch;
import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.discovery.DnsDiscovery;
import io.quorumlb.node.core.forwarding.RouteAnnouncement;
import io.quorumlb.node.core.gateway.GatewayArp;
import io.quorumlb.node.core.gateway.GatewayAssignment;
import io.quorumlb.node.core.gateway.VipClaims;
import io.quorumlb.node.core.gossip.GossipExchange;
import io.quorumlb.node.core.health.ProbeScheduler;
import io.quorumlb.node.core.health.ServiceReadiness;
import io.quorumlb.node.core.install.FlowReconciler;
import io.quorumlb.node.core.install.HandoverWatch;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.install.PrimaryLease;
import io.quorumlb.node.core.install.RevisionVerifier;
import io.quorumlb.node.core.install.TableCompleteness;
import io.quorumlb.node.core.leader.ClusterPortsChoice;
import io.quorumlb.node.core.leader.FeatureLevelUpgrade;
import io.quorumlb.node.core.leader.GenerationProposer;
import io.quorumlb.node.core.leader.LeaderStepDown;
import io.quorumlb.node.core.leader.ListenerMoves;
import io.quorumlb.node.core.leader.MembershipChanges;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.leader.ServiceGrants;
import io.quorumlb.node.core.leader.SlotFunctionChoice;
import io.quorumlb.node.core.leader.Successions;
import io.quorumlb.node.core.leader.TrackingEnds;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.path.EchoRounds;
import io.quorumlb.node.core.path.FreshChecks;
import io.quorumlb.node.core.path.PathScheduler;
import io.quorumlb.node.core.raft.CommittedStateCheck;
import io.quorumlb.node.core.raft.RaftLogFollower;
import io.quorumlb.node.core.raft.ReplicatedClockDriver;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.ranking.SuspectedSwitches;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.EmergencyTables;
import io.quorumlb.node.core.takeover.ProvisionalTakeover;
import io.quorumlb.node.core.takeover.StandaloneMode;
import io.quorumlb.node.core.takeover.Succession;
import io.quorumlb.node.core.vip.AddressConflicts;
import io.quorumlb.node.core.vip.VipFailover;
import io.quorumlb.node.core.vip.VipVerification;
import io.quorumlb.node.core.webhook.StatusEvents;
import io.quorumlb.node.core.webhook.WebhookDelivery;
import java.util.List;
import java.util.function.Consumer;

/**
 * The phases of a step, in execution order. Each phase reads the results of the earlier ones, so an event usually
 * produces its effects within one step.
 */
enum StepPhase {
    /**
     * Gathers the inputs from which all later phases decide. Peer suspicions come before probe scheduling, so that a
     * suspicion triggers fast probes in the same step.
     */
    OBSERVE(
            new Task("peer failure detection", GossipExchange::processSuspicions),
            new Task("read barrier", RaftLogFollower::tick),
            new Task("state digest check", CommittedStateCheck::tick),
            new Task("network polling", NetworkPolling::tick),
            Task.onForwarder("address redirects", AddressRedirects::tick),
            Task.onForwarder("neighbour resolution", NeighbourResolution::tick),
            Task.onForwarder("link checks", LinkFaults::tick),
            new Task("probe scheduling", ProbeScheduler::tick),
            new Task("fresh path checks", FreshChecks::tick),
            Task.onForwarder("path checks", PathScheduler::tick),
            Task.onForwarder("echo rounds", EchoRounds::tick)),

    /**
     * Decides whether this node is fit to serve and to lead. It precedes {@link #PROPOSE}, so that the leader can
     * grant its own request to leave service at once.
     */
    ASSESS(
            new Task("planned stop", PlannedStop::tick),
            new Task("readiness check", ServiceReadiness::tick),
            new Task("leader step-down", LeaderStepDown::tick)),

    /**
     * Proposes Raft entries on the leader; followers only update the history that they would need as leader. A pool
     * has one proposal in flight, so planning, which handles health and configuration, comes before pool upgrades and
     * handovers. The datapath probe precedes the gateway assignment, which uses its list of silent nodes and updates
     * the ratings for the VIP assignment.
     */
    PROPOSE(
            new Task("member timers", ReplicatedClockDriver::tick),
            new Task("DNS discovery", DnsDiscovery::tick),
            new Task("listener moves", ListenerMoves::tick),
            new Task("fences", Successions::tick),
            new Task("planning", GenerationProposer::tick),
            new Task("pool upgrade", PoolUpgrades::tick),
            new Task("load balancing", LoadBalancing::tick),
            new Task("tracking", TrackingEnds::tick),
            new Task("service grants", ServiceGrants::tick),
            new Task("feature level", FeatureLevelUpgrade::tick),
            new Task("cluster ports", ClusterPortsChoice::tick),
            new Task("membership", MembershipChanges::tick),
            new Task("slot function choice", SlotFunctionChoice::tick),
            new Task("status events", StatusEvents::tick),
            new Task("webhook delivery", WebhookDelivery::tick),
            new Task("datapath probe", PeerPathProbe::tick),
            Task.onForwarder("suspected switches", SuspectedSwitches::tick),
            new Task("gateway assignment", GatewayAssignment::tick),
            new Task("VIP assignment", VipFailover::tick)),

    /**
     * Brings the switch to the committed state. The fingerprint comes first, because no flow is installed until it is
     * accepted. The check of the connection table decides whether the first flows of an empty switch may guess. A planned
     * change that waited only for this switch is proposed last.
     */
    PROGRAM(
            Task.onForwarder("hash fingerprint", HashFingerprint::tick),
            Task.onForwarder("connection table", TableCompleteness::tick),
            new Task("flow installation", FlowReconciler::tick),
            Task.onForwarder("revision verification", RevisionVerifier::tick),
            Task.onForwarder("source NAT rules", NodeSourceNatRules::tick),
            Task.onForwarder("source NAT report", SourceNatProtection::tick),
            new Task("handover watch", HandoverWatch::tick),
            Task.onForwarder("lease", PrimaryLease::tick),
            new Task("prepared changes", GenerationProposer::afterInstall)),

    /**
     * Attracts or diverts traffic. It follows {@link #PROGRAM}, because a node advertises gateways and routes only for
     * verified flows.
     */
    ANNOUNCE(
            Task.onForwarder("VIP verification", VipVerification::tick),
            Task.onForwarder("standalone mode", StandaloneMode::tick),
            Task.onForwarder("provisional takeover", ProvisionalTakeover::tick),
            Task.onForwarder("emergency tables", EmergencyTables::tick),
            Task.onForwarder("gateway announcement", GatewayArp::tick),
            Task.onForwarder("succession", Succession::tick),
            Task.onForwarder("address conflict detection", AddressConflicts::tick),
            Task.onForwarder("VIP claims", VipClaims::tick),
            Task.onForwarder("route announcement", RouteAnnouncement::tick),
            Task.onForwarder("drain watch", DrainWatch::tick)),

    /**
     * Gossips this node's record. It runs last, so that the report reflects every change of the step.
     */
    PUBLISH(new Task("gossip", GossipExchange::tick));

    /**
     * A periodic task. It checks its own timers; {@link StepScheduler} decides how often.
     *
     * @param name identifies the task in defect reports
     */
    private record Task(String name, Consumer<StepContext> work) {
        /** Returns a task that needs a switch, and that a witness therefore skips. */
        static Task onForwarder(String name, Consumer<StepContext> work) {
            return new Task(name, step -> {
                if (!step.settings().isWitness()) {
                    work.accept(step);
                }
            });
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list of static method references.
    private final List<Task> tasks;

    StepPhase(Task... tasks) {
        this.tasks = List.of(tasks);
    }

    /** Runs the phase's tasks in order. A task that throws is rolled back, and the others still run. */
    void run(StepContext step) {
        for (Task task : tasks) {
            Containment.task(step, task.name(), task.work());
        }
    }
}
