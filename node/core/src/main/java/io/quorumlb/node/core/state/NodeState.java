package io.quorumlb.node.core.state;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.node.core.balance.state.BalanceState;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.gateway.state.GatewayState;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeSchedule;
import io.quorumlb.node.core.health.state.ProbeView;
import io.quorumlb.node.core.health.state.RecheckBudget;
import io.quorumlb.node.core.health.state.ServiceState;
import io.quorumlb.node.core.health.state.Suspicions;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.FingerprintState;
import io.quorumlb.node.core.install.state.Quarantine;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.leader.state.LeaderTaskState;
import io.quorumlb.node.core.leader.state.PlanningState;
import io.quorumlb.node.core.network.state.KnownNeighbours;
import io.quorumlb.node.core.network.state.NeighbourView;
import io.quorumlb.node.core.network.state.NetworkState;
import io.quorumlb.node.core.path.state.PathState;
import io.quorumlb.node.core.proposal.state.ProposalState;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.raft.state.StateDigestState;
import io.quorumlb.node.core.report.state.CertificateState;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.takeover.state.TakeoverState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.StepSchedule;
import io.quorumlb.node.core.time.TokenBucket;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The complete state of a node's core. Immutable, so any thread may read it.
 *
 * @param settings the node's identity and local configuration
 * @param defects the tasks that threw an exception recently
 */
public record NodeState(
        NodeSettings settings,
        MonotonicTime steppedAt,
        StepSchedule schedule,
        LogState log,
        IdMap<MemberProbe> probes,
        ProbeSchedule probeSchedule,
        Suspicions suspicions,
        RecheckBudget rechecks,
        GossipState gossip,
        ProposalState proposals,
        SwitchState datapath,
        NetworkState network,
        KnownNeighbours neighbours,
        RouteState announcement,
        ServiceState service,
        LeaderTaskState leaderTasks,
        GatewayState gateways,
        PlanningState planning,
        BalanceState balance,
        FingerprintState fingerprint,
        CounterState counters,
        PathState paths,
        TakeoverState takeover,
        CertificateState certificates,
        StateDigestState committed,
        RecentDefects defects) {

    /** Returns the state of a node that has just started. */
    public static NodeState initial(NodeSettings settings, MonotonicTime now) {
        return initial(settings, ClusterState.empty(), now);
    }

    /** Returns the state of a node that knows nothing but the given committed state. */
    public static NodeState initial(NodeSettings settings, ClusterState cluster, MonotonicTime now) {
        return new NodeState(
                settings,
                now,
                StepSchedule.initial(now),
                LogState.initial(now).with(0, cluster),
                IdMap.empty(),
                ProbeSchedule.NONE,
                Suspicions.NONE,
                new RecheckBudget(new TokenBucket(now), 0),
                GossipState.initial(settings.incarnation(), now),
                ProposalState.NONE,
                SwitchState.initial(now),
                NetworkState.initial(now),
                KnownNeighbours.none(now),
                RouteState.initial(now),
                ServiceState.initial(now),
                LeaderTaskState.initial(now),
                GatewayState.initial(now),
                PlanningState.initial(now),
                BalanceState.initial(now),
                FingerprintState.initial(now),
                CounterState.none(),
                PathState.initial(),
                TakeoverState.initial(now),
                CertificateState.NONE,
                StateDigestState.initial(now),
                RecentDefects.NONE);
    }

    /** Returns the committed state as far as this node has applied it. */
    public ClusterState cluster() {
        return log.cluster();
    }

    /** Returns the last applied Raft index. */
    public long appliedIndex() {
        return log.appliedIndex();
    }

    /** Returns this node's view of the Raft leadership. */
    public Leadership leadership() {
        return log.leadership();
    }

    /** Returns the leader; empty if this node knows none. */
    public Optional<NodeId> leader() {
        return switch (leadership()) {
            case Leadership.Leading _ -> Optional.of(settings.self());
            case Leadership.Following(long _, NodeId leader) -> Optional.of(leader);
            case Leadership.Searching _ -> Optional.empty();
        };
    }

    /**
     * Returns true if the node may receive traffic: it announces its VIPs and is not withdrawing them, can forward an
     * owned VIP, or has nothing to announce. A witness is ready once it has caught up with the Raft log.
     */
    public boolean ready() {
        if (!log.health().failure().isEmpty()) {
            return false;
        }
        if (settings.isWitness()) {
            return log.caughtUp();
        }
        boolean nothingToAnnounce = datapath.verified()
                .filter(intent -> intent.listeners().isEmpty())
                .isPresent();
        boolean announced = announcement.desired() == RouteState.Desired.ANNOUNCE && announcement.exportsRoutes();
        boolean forwardsOwned = !announcement.owned().isEmpty()
                && (!takeover.standalone().installs() || !takeover.held().isEmpty())
                && cluster().nodes().maintenance(settings.self()).isEmpty();
        return nothingToAnnounce
                || announced
                || forwardsOwned
                || (datapath.verified().isPresent()
                        && cluster().inService(settings.self())
                        && RouteState.allWithdrawn(cluster()));
    }

    /** Returns the reason why the node is not {@link #ready()}; empty if it is. */
    public String notReadyReason() {
        if (!log.health().failure().isEmpty()) {
            return log.health().failure();
        }
        if (settings.isWitness() && !ready()) {
            return "has not caught up with the Raft log yet";
        }
        return ready()
                ? ""
                : datapath.dump().failure().isEmpty()
                        ? announcement.notAnnouncedReason()
                        : datapath.dump().failure();
    }

    /** Returns the number of extra probes that the rate limit skipped since the process started. */
    public long rechecksSkipped() {
        return rechecks.skipped();
    }

    /** Returns the node's neighbours, by interface and address. */
    public List<NeighbourView> neighbours(MonotonicTime now) {
        List<NeighbourView> views = new ArrayList<>();
        neighbours.byKey().forEach((key, known) -> views.add(NeighbourView.of(key, known, now)));
        return Collections.unmodifiableList(views);
    }

    /** Returns the number of neighbour MAC address changes since the process started. */
    public long neighbourChanges() {
        return neighbours.changes();
    }

    /** Returns the member's flap penalty as tracked by this node. */
    public FlapPenalty penalty(Member member, MonotonicTime now) {
        return cluster()
                .model()
                .pools()
                .find(member.poolId())
                .map(pool -> planning.member(member.id(), now)
                        .penalty(now, pool.guards().flapping()))
                .orElse(FlapPenalty.NONE);
    }

    /**
     * Returns this node's estimate of the replicated clock, in milliseconds since the epoch; 0 before the first write.
     */
    public long replicatedTime(MonotonicTime now) {
        return log.clock().estimate(cluster(), now);
    }

    /** Returns this node's probe results for a member; empty if it does not probe the member. */
    public Optional<ProbeView> probeView(int memberId, MonotonicTime now) {
        return Optional.ofNullable(probes.get(memberId)).map(probe -> ProbeView.of(probe, now));
    }

    /** Returns the time since this node applied a generation; empty if that was before the process started. */
    public Optional<Duration> appliedAgo(int poolId, long generation, MonotonicTime now) {
        return Optional.ofNullable(planning.pool(poolId).appliedAt().get(generation))
                .map(now::since);
    }

    /** Returns the member's health monitor; empty if the member does not exist. */
    public Optional<HealthMonitor> monitor(int memberId) {
        return probeSchedule
                .member(cluster().model(), memberId)
                .flatMap(member -> cluster().model().pools().find(member.poolId()))
                .map(Pool::monitor);
    }

    /** Returns the desired state with which the switch was last compared; empty before the first flow dump. */
    public Optional<SwitchIntent> intent() {
        return datapath.compared().or(datapath::verified);
    }

    /** Returns all contained defects: the quarantined pools and listeners, and the tasks that failed recently. */
    public List<Defect> defectsInEffect() {
        Quarantine quarantine = datapath.quarantine();
        return Stream.concat(
                        quarantine.defects().stream().map(defect -> defect.withUnserved(quarantine.unserved())),
                        defects.all().stream())
                .toList();
    }
}
