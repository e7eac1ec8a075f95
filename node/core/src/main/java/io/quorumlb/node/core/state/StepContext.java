package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.gateway.state.GatewayState;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeSchedule;
import io.quorumlb.node.core.health.state.RecheckBudget;
import io.quorumlb.node.core.health.state.ServiceState;
import io.quorumlb.node.core.health.state.Suspicions;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.FingerprintState;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.leader.state.LeaderTaskState;
import io.quorumlb.node.core.leader.state.PlanningState;
import io.quorumlb.node.core.network.state.KnownNeighbours;
import io.quorumlb.node.core.network.state.NetworkState;
import io.quorumlb.node.core.proposal.state.ProposalState;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.raft.state.StateDigestState;
import io.quorumlb.node.core.report.state.CertificateState;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.StepSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The mutable working state of one step: the parts of the node state and the effects emitted so far. It lives for one
 * call.
 */
public final class StepContext {
    public NodeSettings settings;
    public final MonotonicTime now;

    /** An upper bound on the time for which the events of this step were queued. */
    public Duration queueDelay;

    public StepSchedule schedule;

    /** True if a task has left work for the next step, which is then due at once. */
    public boolean continues;

    public IdMap<MemberProbe> probes;
    public ProbeSchedule probeSchedule;
    public ProposalState proposals;
    public Suspicions suspicions;
    public RecheckBudget rechecks;
    public LogState log;
    public GossipState gossip;
    public SwitchState datapath;
    public NetworkState network;
    public KnownNeighbours neighbours;
    public RouteState announcement;
    public PlanningState planning;
    public FingerprintState fingerprint;
    public CounterState counters;
    public CertificateState certificates;
    public StateDigestState committed;
    public RecentDefects defects;

    /** True if gossip or a proposal result arrived, which may change the leader's plans. */
    public boolean inputReceived;

    public ServiceState service;
    public LeaderTaskState leaderTasks;
    public GatewayState gateways;

    /** True if the node's report may have changed and must be gossiped at once. */
    public boolean dirty;

    /** The record versions from which peers need entries, by peer and record owner. */
    public final SortedMap<NodeId, SortedMap<NodeId, RecordVersion>> peerRequests = new TreeMap<>();

    /** The peers whose record changed in this step. */
    public final SortedSet<NodeId> updatedPeers = new TreeSet<>();

    /** The records that are behind here, with a peer that has a newer version. */
    public final SortedMap<NodeId, NodeId> missingRecords = new TreeMap<>();

    /** The key of a probe source address: members of one segment and address family share it. */
    public record ProbeSourceKey(int segmentId, IpFamily family) implements Comparable<ProbeSourceKey> {
        private static final Comparator<ProbeSourceKey> ORDER =
                Comparator.comparingInt(ProbeSourceKey::segmentId).thenComparing(ProbeSourceKey::family);

        @Override
        public int compareTo(ProbeSourceKey other) {
            return ORDER.compare(this, other);
        }
    }

    /** The probe source addresses looked up in this step. */
    public final SortedMap<ProbeSourceKey, Optional<IpAddress>> probeSources = new TreeMap<>();

    private final List<NodeEffect> effects = new ArrayList<>();

    public StepContext(NodeState state, MonotonicTime now) {
        this.now = now;
        this.queueDelay = now.since(state.steppedAt());
        this.schedule = state.schedule();
        load(state);
        this.defects = state.defects().at(now);
        this.dirty = defects.byTask().size() != state.defects().byTask().size();
    }

    private void load(NodeState state) {
        this.settings = state.settings();
        this.log = state.log();
        this.probes = state.probes();
        this.probeSchedule = state.probeSchedule();
        this.suspicions = state.suspicions();
        this.rechecks = state.rechecks();
        this.gossip = state.gossip();
        this.proposals = state.proposals();
        this.datapath = state.datapath();
        this.network = state.network();
        this.neighbours = state.neighbours();
        this.announcement = state.announcement();
        this.planning = state.planning();
        this.fingerprint = state.fingerprint();
        this.counters = state.counters();
        this.certificates = state.certificates();
        this.committed = state.committed();
        this.service = state.service();
        this.leaderTasks = state.leaderTasks();
        this.gateways = state.gateways();
    }

    /** Returns true if checks that follow the state should run: it may have changed, or a heartbeat is due. */
    public boolean needsChecks() {
        return dirty || inputReceived || now.reached(gossip.nextHeartbeat());
    }

    /** Replaces the probe state of a member. */
    public void putProbe(int memberId, MemberProbe probe) {
        probes = probes.with(memberId, probe);
    }

    /** Queues the entries after the given version for a peer. */
    public void queueResponse(NodeId peer, RecordVersion from) {
        peerRequests
                .computeIfAbsent(peer, _ -> new TreeMap<>())
                .merge(from.owner(), from, (one, other) -> one.before(other) ? one : other);
    }

    /** Records that a peer has a newer version of the owner's record. */
    public void markMissing(NodeId owner, NodeId source) {
        missingRecords.put(owner, source);
    }

    public void emit(NodeEffect effect) {
        effects.add(effect);
    }

    public void logEvent(Severity severity, String code, String message, Object... values) {
        effects.add(new NodeEffect.LogEvent(severity, code, message.formatted(values)));
    }

    /** Returns the member's health monitor; empty if the member does not exist. */
    public Optional<HealthMonitor> monitor(int memberId) {
        Model model = log.cluster().model();
        return probeSchedule
                .member(model, memberId)
                .flatMap(member -> model.pools().find(member.poolId()))
                .map(pool -> pool.monitor());
    }

    /** Returns an immutable snapshot of the current working state. */
    public NodeState state() {
        return new NodeState(
                settings,
                now,
                schedule,
                log,
                probes,
                probeSchedule,
                suspicions,
                rechecks,
                gossip,
                proposals,
                datapath,
                network,
                neighbours,
                announcement,
                service,
                leaderTasks,
                gateways,
                planning,
                fingerprint,
                counters,
                certificates,
                committed,
                defects);
    }

    /**
     * A point within a step.
     *
     * @param state the state at that point
     * @param effects the number of effects emitted before it
     */
    public record Checkpoint(NodeState state, int effects) {}

    public Checkpoint checkpoint() {
        return new Checkpoint(state(), effects.size());
    }

    /** Reverts state and effects to a checkpoint. Recorded defects stay. */
    public void rollBack(Checkpoint checkpoint) {
        load(checkpoint.state());
        effects.subList(checkpoint.effects(), effects.size()).clear();
    }

    public Step finish() {
        return new Step(state(), effects);
    }
}
