package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.balance.state.BalanceState;
import io.quorumlb.node.core.departure.state.DrainState;
import io.quorumlb.node.core.discovery.state.NameWatch;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.gateway.state.ArpRefreshState;
import io.quorumlb.node.core.gateway.state.GatewayArpState;
import io.quorumlb.node.core.gateway.state.GatewayState;
import io.quorumlb.node.core.gateway.state.VipClaimState;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.state.BlindObserver;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeSchedule;
import io.quorumlb.node.core.health.state.RecheckBudget;
import io.quorumlb.node.core.health.state.ServiceState;
import io.quorumlb.node.core.health.state.Suspicions;
import io.quorumlb.node.core.health.state.WitnessGaps;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.FingerprintState;
import io.quorumlb.node.core.install.state.HandoverWatchState;
import io.quorumlb.node.core.install.state.IntentParts;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.install.state.RevisionState;
import io.quorumlb.node.core.install.state.SourceNatState;
import io.quorumlb.node.core.install.state.SwitchOutage;
import io.quorumlb.node.core.install.state.SwitchSetup;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.leader.state.Fences;
import io.quorumlb.node.core.leader.state.LeaderTaskState;
import io.quorumlb.node.core.leader.state.PlanningState;
import io.quorumlb.node.core.leader.state.StepDowns;
import io.quorumlb.node.core.leader.state.WebhookTasks;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.state.KnownNeighbours;
import io.quorumlb.node.core.network.state.LinkChecks;
import io.quorumlb.node.core.network.state.NetworkState;
import io.quorumlb.node.core.network.state.RedirectState;
import io.quorumlb.node.core.path.state.PathState;
import io.quorumlb.node.core.proposal.state.ProposalState;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.raft.state.ReplicatedClock;
import io.quorumlb.node.core.raft.state.StateDigestState;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.report.state.CertificateState;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.takeover.state.TakeoverState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.StepSchedule;
import io.quorumlb.node.core.vip.state.VipFailoverState;
import io.quorumlb.node.core.vip.state.VipOwnerState;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The working state of one step: the parts of the {@link NodeState} and the effects emitted so far. It lives for one
 * call.
 *
 * <p>Every task may read every part, but writes only its own. Each method that writes has its owners in
 * {@code StateOwners}, which the architecture tests enforce.
 */
public final class StepContext {
    public final MonotonicTime now;

    private NodeSettings settings;
    private StepSchedule schedule;
    private LogState log;
    private IdMap<MemberProbe> probes;
    private ProbeSchedule probeSchedule;
    private Suspicions suspicions;
    private RecheckBudget rechecks;
    private GossipState gossip;
    private ProposalState proposals;
    private SwitchState datapath;
    private NetworkState network;
    private KnownNeighbours neighbours;
    private RouteState announcement;
    private ServiceState service;
    private LeaderTaskState leaderTasks;
    private GatewayState gateways;
    private PlanningState planning;
    private BalanceState balance;
    private FingerprintState fingerprint;
    private CounterState counters;
    private PathState paths;
    private TakeoverState takeover;
    private CertificateState certificates;
    private StateDigestState committed;
    private RecentDefects defects;

    // These are not part of the node state, and end with the step.
    private Duration queueDelay;
    private boolean dirty;
    private boolean reportChanged;
    private boolean inputReceived;
    private boolean continues;
    private final SortedSet<NodeId> updatedPeers = new TreeSet<>();
    private final SortedMap<NodeId, NodeId> missingRecords = new TreeMap<>();
    private final SortedMap<NodeId, SortedMap<NodeId, RecordVersion>> peerRequests = new TreeMap<>();
    private final SortedMap<ProbeSourceKey, Optional<IpAddress>> probeSources = new TreeMap<>();
    private final List<NodeEffect> effects = new ArrayList<>();

    /** The key of a probe source address: members of one segment and address family share it. */
    public record ProbeSourceKey(int segmentId, IpFamily family) implements Comparable<ProbeSourceKey> {
        private static final Comparator<ProbeSourceKey> ORDER =
                Comparator.comparingInt(ProbeSourceKey::segmentId).thenComparing(ProbeSourceKey::family);

        @Override
        public int compareTo(ProbeSourceKey other) {
            return ORDER.compare(this, other);
        }
    }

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
        this.balance = state.balance();
        this.fingerprint = state.fingerprint();
        this.counters = state.counters();
        this.paths = state.paths();
        this.takeover = state.takeover();
        this.certificates = state.certificates();
        this.committed = state.committed();
        this.service = state.service();
        this.leaderTasks = state.leaderTasks();
        this.gateways = state.gateways();
    }

    public NodeSettings settings() {
        return settings;
    }

    public void setSettings(NodeSettings next) {
        settings = next;
    }

    public StepSchedule schedule() {
        return schedule;
    }

    public void setSchedule(StepSchedule next) {
        schedule = next;
    }

    public LogState log() {
        return log;
    }

    public void setLog(LogState next) {
        log = next;
    }

    public void setClock(ReplicatedClock next) {
        log = log.with(next);
    }

    public void setNewPools(Deadlines next) {
        log = log.withNewPools(next);
    }

    public IdMap<MemberProbe> probes() {
        return probes;
    }

    public void setProbes(IdMap<MemberProbe> next) {
        probes = next;
    }

    public void putProbe(int memberId, MemberProbe probe) {
        probes = probes.with(memberId, probe);
    }

    public ProbeSchedule probeSchedule() {
        return probeSchedule;
    }

    public void setProbeSchedule(ProbeSchedule next) {
        probeSchedule = next;
    }

    public Suspicions suspicions() {
        return suspicions;
    }

    public void setSuspicions(Suspicions next) {
        suspicions = next;
    }

    public RecheckBudget rechecks() {
        return rechecks;
    }

    public void setRechecks(RecheckBudget next) {
        rechecks = next;
    }

    public GossipState gossip() {
        return gossip;
    }

    public void setGossip(GossipState next) {
        gossip = next;
    }

    public ProposalState proposals() {
        return proposals;
    }

    public void setProposals(ProposalState next) {
        proposals = next;
    }

    public SwitchState datapath() {
        return datapath;
    }

    public void setDatapath(SwitchState next) {
        datapath = next;
    }

    public void setTables(IdMap<BuiltTable> built, IdMap<ServedPool> serving) {
        datapath = datapath.withTables(built, serving);
    }

    public void setIntentParts(IntentParts next) {
        datapath = datapath.withParts(next);
    }

    public void setRevisions(RevisionState next) {
        datapath = datapath.withRevisions(next);
    }

    public void setSwitchOutage(SwitchOutage next) {
        datapath = datapath.withOutage(next);
    }

    public void setSwitchSetup(SwitchSetup next) {
        datapath = datapath.withSetup(next);
    }

    public void setHandoverWatch(HandoverWatchState next) {
        datapath = datapath.withHandovers(next);
    }

    public void setConnectionTable(TableState next) {
        datapath = datapath.withTable(next);
    }

    public void setSourceNat(SourceNatState next) {
        datapath = datapath.withSourceNat(next);
    }

    public void setLease(LeaseState next) {
        assert datapath.lease().phase().leadsTo(next.phase()) : datapath.lease() + " to " + next;
        datapath = datapath.withLease(next);
    }

    public void setUnbuilt(SortedMap<Integer, Defect> next) {
        datapath = datapath.withUnbuilt(next);
    }

    public NetworkState network() {
        return network;
    }

    public void setNetwork(NetworkState next) {
        network = next;
    }

    public void setRedirects(RedirectState next) {
        network = network.with(next);
    }

    public void setLinkChecks(LinkChecks next) {
        network = network.with(next);
    }

    public PathState paths() {
        return paths;
    }

    public void setPaths(PathState next) {
        paths = next;
    }

    public TakeoverState takeover() {
        return takeover;
    }

    public void setTakeover(TakeoverState next) {
        takeover = next;
    }

    /** Returns true if the node installs its last committed state without having caught up with the Raft log. */
    public boolean installsAlone() {
        return takeover.standalone().installs() && !log.caughtUp();
    }

    public KnownNeighbours neighbours() {
        return neighbours;
    }

    public void setNeighbours(KnownNeighbours next) {
        neighbours = next;
    }

    public RouteState announcement() {
        return announcement;
    }

    public void setAnnouncement(RouteState next) {
        announcement = next;
    }

    public ServiceState service() {
        return service;
    }

    public void setService(ServiceState next) {
        service = next;
    }

    public void setBlindObservers(SortedMap<NodeId, BlindObserver> next) {
        service = service.withBlind(next);
    }

    public void setDrain(Optional<DrainState> drain) {
        service = service.withDrain(drain);
    }

    public void setWitnessGaps(WitnessGaps next) {
        service = service.withWitnessGaps(next);
    }

    public LeaderTaskState leaderTasks() {
        return leaderTasks;
    }

    /** Drops what the leader's tasks may keep only within one term. */
    public void resetLeaderTasks() {
        leaderTasks = leaderTasks.afterLeadershipChange();
    }

    public void setNoGossipQuorumSince(Optional<MonotonicTime> next) {
        leaderTasks = leaderTasks.withNoGossipQuorumSince(next);
    }

    public void setStepDowns(StepDowns next) {
        leaderTasks = leaderTasks.withStepDowns(next);
    }

    public void setNextTransferAt(MonotonicTime next) {
        leaderTasks = leaderTasks.withNextTransferAt(next);
    }

    public void setWitnessTransfers(SortedMap<NodeId, LeaderTaskState.Transfer> next) {
        leaderTasks = leaderTasks.withWitnessTransfers(next);
    }

    public void setNoneServingSince(Optional<MonotonicTime> next) {
        leaderTasks = leaderTasks.withNoneServingSince(next);
    }

    public void setNextUpgradeCheck(MonotonicTime next) {
        leaderTasks = leaderTasks.withNextUpgradeCheck(next);
    }

    public void setNextHandoverCheck(MonotonicTime next) {
        leaderTasks = leaderTasks.withNextHandoverCheck(next);
    }

    public void setLearningSince(SortedMap<Long, MonotonicTime> next) {
        leaderTasks = leaderTasks.withLearningSince(next);
    }

    public void setDnsNames(IdMap<NameWatch> next) {
        leaderTasks = leaderTasks.withDnsNames(next);
    }

    public void setListenerMove(Optional<LeaderTaskState.ListenerMove> next) {
        leaderTasks = leaderTasks.withListenerMove(next);
    }

    public void setFences(Fences next) {
        leaderTasks = leaderTasks.withFences(next);
    }

    public void setLeaderless(SortedMap<NodeId, MonotonicTime> since, SortedSet<NodeId> steppedDownFor) {
        leaderTasks = leaderTasks.withLeaderless(since).withSteppedDownFor(steppedDownFor);
    }

    public void setWebhookAttempts(SortedMap<Long, WebhookTasks.Attempt> next) {
        leaderTasks = leaderTasks.withWebhooks(leaderTasks.webhooks().withAttempts(next));
    }

    public void setStatusObservation(MonotonicTime nextAt, SortedMap<String, MonotonicTime> unconfirmed) {
        leaderTasks = leaderTasks.withWebhooks(
                leaderTasks.webhooks().withObserveAt(nextAt).withUnconfirmed(unconfirmed));
    }

    public GatewayState gateways() {
        return gateways;
    }

    public void resetGatewaysAfterPause() {
        gateways = gateways.afterPause(now);
    }

    public void setPeerPaths(SortedMap<NodeId, PeerPathState> next) {
        gateways = gateways.withPaths(next);
    }

    public void setSuspectedSwitches(SortedMap<NodeId, PeerPathState> next) {
        gateways = gateways.withSuspects(next);
    }

    public void setStability(SortedMap<NodeId, NodeStability> next) {
        gateways = gateways.withStability(next);
    }

    public void setNextGatewayCheck(CheckTimer next) {
        gateways = gateways.withNextCheck(next);
    }

    public void setVipClaims(VipClaimState next) {
        gateways = gateways.withClaims(next);
    }

    public void setOwnedVips(VipOwnerState next) {
        gateways = gateways.withVips(next);
    }

    public void setVipFailover(VipFailoverState next) {
        gateways = gateways.withVipFailover(next);
    }

    public void setAdvertisements(
            SortedMap<IpAddress, GatewayArpState> next, DecisionInputs inputs, Optional<MonotonicTime> due) {
        gateways = gateways.with()
                .advertisements(next)
                .advertisedInputs(inputs)
                .nextAdvertisement(due)
                .build();
    }

    public void setArpRefresh(ArpRefreshState next) {
        gateways = gateways.withRefresh(next);
    }

    public void clearAdvertisements() {
        gateways = gateways.withoutAdvertisements();
    }

    public PlanningState planning() {
        return planning;
    }

    public void setPlanning(PlanningState next) {
        planning = next;
    }

    public BalanceState balance() {
        return balance;
    }

    public void setBalance(BalanceState next) {
        balance = next;
    }

    public FingerprintState fingerprint() {
        return fingerprint;
    }

    public void setFingerprint(FingerprintState next) {
        fingerprint = next;
    }

    public CounterState counters() {
        return counters;
    }

    public void setCounters(CounterState next) {
        counters = next;
    }

    public CertificateState certificates() {
        return certificates;
    }

    public void setCertificates(CertificateState next) {
        certificates = next;
    }

    public StateDigestState committed() {
        return committed;
    }

    public void setCommitted(StateDigestState next) {
        committed = next;
    }

    public RecentDefects defects() {
        return defects;
    }

    public void setDefects(RecentDefects next) {
        defects = next;
    }

    /** Returns true if checks that follow the state should run: it may have changed, or a heartbeat is due. */
    public boolean needsChecks() {
        return dirty || inputReceived || now.reached(gossip.nextHeartbeat());
    }

    /** Returns true if the node's report may have changed and must be gossiped at once. */
    public boolean dirty() {
        return dirty;
    }

    public void markDirty() {
        dirty = true;
    }

    public void markDirtyIf(boolean changed) {
        dirty |= changed;
    }

    /** Returns true if the report must be gossiped at once, although nothing has changed that makes the node active. */
    public boolean reportChanged() {
        return reportChanged;
    }

    public void markReportChanged() {
        reportChanged = true;
    }

    /** Returns true if gossip or a proposal result arrived, which may change the leader's plans. */
    public boolean inputReceived() {
        return inputReceived;
    }

    public void markInputReceived() {
        inputReceived = true;
    }

    /** Returns true if a task has left work for the next step, which is then due at once. */
    public boolean continues() {
        return continues;
    }

    public void continueAtOnce() {
        continues = true;
    }

    /** Returns an upper bound on the time for which the events of this step were queued. */
    public Duration queueDelay() {
        return queueDelay;
    }

    public void shortenQueueDelay(Duration by) {
        queueDelay = queueDelay.minus(by);
    }

    /** Returns the peers whose record changed in this step. */
    public SortedSet<NodeId> updatedPeers() {
        return Collections.unmodifiableSortedSet(updatedPeers);
    }

    public void markPeerUpdated(NodeId peer) {
        updatedPeers.add(peer);
    }

    /** Returns the records that are behind here, with a peer that has a newer version. */
    public SortedMap<NodeId, NodeId> missingRecords() {
        return Collections.unmodifiableSortedMap(missingRecords);
    }

    /** Returns the record versions from which peers need entries, by peer and record owner. */
    public SortedMap<NodeId, SortedMap<NodeId, RecordVersion>> peerRequests() {
        return Collections.unmodifiableSortedMap(peerRequests);
    }

    /** Returns a probe source address, which is looked up once per step. */
    public Optional<IpAddress> probeSource(ProbeSourceKey key, Function<ProbeSourceKey, Optional<IpAddress>> lookUp) {
        return probeSources.computeIfAbsent(key, lookUp);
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
                balance,
                fingerprint,
                counters,
                paths,
                takeover,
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
