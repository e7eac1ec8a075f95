package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VipGroup;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.ranking.NodeHistories;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.VipReport;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.state.VipFailoverState;
import io.quorumlb.node.core.vip.state.VipFailoverState.Unanswered;
import io.quorumlb.node.core.vip.state.VipScan;
import io.quorumlb.node.core.vip.state.VipScan.VipService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Assigns owners to VIPs, on the leader: to new VIPs, and to those for which another node {@linkplain NodeRanking ranks}
 * better than the owner. Every move is a risk, so a VIP {@linkplain VipFailback returns} to a recovered node only if it
 * prefers that node.
 */
public final class VipFailover {
    private static final Duration PERIOD = Duration.ofMillis(50);

    /** The time that an owner has to install and verify a VIP, or to repair it. */
    private static final Duration UNANSWERED_LIMIT = Duration.ofSeconds(3);

    /** The same for a controller that runs, but has verified nothing since its start. */
    private static final Duration STARTUP_LIMIT = Duration.ofSeconds(20);

    /** Limits the rate of Raft entries that forged claims can cause. */
    private static final Duration RENEWAL_DELAY = Duration.ofSeconds(1);

    /** Added to the second after which a node is no longer heard, this moves a VIP before its owner's lease ends. */
    private static final Duration LEASE_LIMIT = Duration.ofSeconds(1);

    private static final NodeFault.Kind UNSERVED = NodeFault.Kind.ofNode(Fitness.GONE);
    private static final ProposalKey KEY = ProposalTopic.VIP_OWNERSHIP.key();

    /** Keeps an entry far below the size limit. The next proposal has the rest. */
    private static final int ASSIGNMENTS_MAX = 10_000;

    private final StepContext step;
    private final ClusterState cluster;
    private final NodeRanking ranking;
    private final boolean hearsMajority;
    private final SortedMap<IpAddress, Unanswered> timers = new TreeMap<>();
    private final SortedMap<IpAddress, NodeId> renewals = new TreeMap<>();
    private final SortedSet<IpAddress> unserved = new TreeSet<>();
    private final SortedSet<String> reasons = new TreeSet<>();

    private VipFailover(StepContext step) {
        this.step = step;
        this.cluster = step.log().cluster();
        this.ranking = NodeRanking.of(step);
        this.hearsMajority = ranking.hearsMajority();
    }

    public static void tick(StepContext step) {
        VipFailoverState state = step.gateways().vipFailover();
        if (!Proposals.leads(step)) {
            if (!state.unanswered().isEmpty() || state.proposedFrom().isPresent()) {
                update(step, VipFailoverState.initial(step.now));
            }
            return;
        }
        if (step.needsChecks()
                || !state.unanswered().isEmpty()
                || Proposals.isInFlight(step, KEY)
                || NodeHistories.dependOnTime(step)) {
            update(step, state.withNextCheck(state.nextCheck().request()));
        }
        if (!step.gateways().vipFailover().nextCheck().isDue(step.now)) {
            return;
        }
        update(step, state.withNextCheck(new CheckTimer(step.now.plus(PERIOD), false)));
        if (!state.proposedFrom().equals(Optional.of(step.log().cluster().ownership()))) {
            // A committed change allows the next proposal at once.
            Proposals.release(step, KEY);
        }
        if (Proposals.mayPropose(step, KEY)) {
            new VipFailover(step).check();
        }
    }

    /** Reports the times of the next check, and those at which a VIP has been unanswered for too long. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        VipFailoverState state = step.gateways().vipFailover();
        state.nextCheck().dueAt().ifPresent(timer);
        for (Unanswered vip : state.unanswered().values()) {
            timer.accept(vip.since().plus(LEASE_LIMIT));
            timer.accept(vip.since().plus(UNANSWERED_LIMIT));
        }
    }

    private void check() {
        DecisionInputs inputs = inputs();
        VipFailoverState before = step.gateways().vipFailover();
        if (before.unanswered().isEmpty() && inputs.isSameAs(before.plannedInputs())) {
            return;
        }
        SortedMap<NodeId, VipService> services = new TreeMap<>();
        ranking.forwarders().forEach(node -> services.put(node, service(node)));
        var committed = DecisionInputs.of(cluster.model().ownedVips(), cluster.ownership());
        var plan = new VipPlan(cluster, ranking);
        var failback = new VipFailback(step, ranking, plan);
        Optional<Command> assignment = planAssignment(
                plan,
                failback,
                before.scan()
                        .filter(last -> last.holdsFor(committed, services))
                        .<Set<IpAddress>>map(VipScan::unserved)
                        .orElseGet(cluster.model().ownedVips()::keySet));
        // A node without a committed link cannot own a VIP, but a failover does not wait for one.
        Optional<Command> command =
                assignment.or(() -> LinkRegistration.change(cluster, ranking).filter(_ -> hearsMajority));
        var next = before.with()
                .scan(Optional.of(new VipScan(committed, services, unserved)))
                .unanswered(timers)
                .plannedInputs(command.isPresent() ? DecisionInputs.NOTHING : inputs);
        command.ifPresent(proposal -> {
            next.proposedFrom(Optional.of(cluster.ownership()));
            Proposals.propose(step, KEY, proposal);
        });
        update(step, next.build());
    }

    private DecisionInputs inputs() {
        List<Object> inputs = new ArrayList<>(
                List.of(step.settings(), cluster, hearsMajority, step.paths().fresh()));
        inputs.addAll(ranking.inputs());
        return new DecisionInputs(inputs);
    }

    /** Returns every input of {@link #ownerRank} that belongs to a node. */
    private VipService service(NodeId node) {
        Rank rank = ranking.confirmedRank(node);
        return new VipService(
                vips(node).verifiedRevision(),
                List.of(
                        rank,
                        // A pool's fault reaches other VIPs when listeners change or fall back.
                        rank.fitness() == Fitness.FIT ? 0 : step.log().appliedIndex(),
                        ranking.lacksLease(node),
                        vips(node).withdrawn(),
                        vips(node).yielded(),
                        ranking.report(node).map(NodeReport::announced),
                        ranking.report(node).map(NodeReport::routes)));
    }

    private Optional<Command> planAssignment(VipPlan plan, VipFailback failback, Set<IpAddress> vips) {
        SortedSet<NodeId> lost = new TreeSet<>();
        for (IpAddress vip : vips) {
            Optional<VipOwner> owner = cluster.ownership().owner(vip);
            if (owner.isEmpty()) {
                unserved.add(vip);
                if (hearsMajority && plan.moveAway(vip)) {
                    reasons.add("new VIP");
                }
                continue;
            }
            NodeId node = owner.get().node();
            Rank rank = ownerRank(plan, vip, owner.get());
            if (rank.fitness() != Fitness.FIT) {
                unserved.add(vip);
                if (mayJudge(node) && plan.failOver(vip, rank)) {
                    reasons.add(node + " " + rank.reason());
                    failback.onFailover(vip, node, rank);
                    if (ranking.isGone(node)) {
                        lost.add(node);
                    }
                }
            }
        }
        for (VipGroup group : failback.displaced(vips)) {
            unserved.add(group.vips().getFirst());
            if (hearsMajority) {
                failback.move(group).ifPresent(reasons::add);
            }
        }
        failback.updateCheckRequests();
        SortedMap<IpAddress, NodeId> owners = new TreeMap<>(renewals);
        owners.putAll(plan.moves());
        if (owners.isEmpty()) {
            return Optional.empty();
        }
        List<VipAssignment> assignments = owners.entrySet().stream()
                .limit(ASSIGNMENTS_MAX)
                .map(entry -> new VipAssignment(
                        entry.getKey(),
                        entry.getValue(),
                        OptionalLong.of(cluster.ownership()
                                .owner(entry.getKey())
                                .map(VipOwner::revision)
                                .orElse(0L))))
                .toList();
        String reason = String.join("; ", reasons);
        step.logEvent(
                Severity.INFO,
                "vips-proposed",
                "VIP assignment proposed vips=%d reason=\"%s\"",
                assignments.size(),
                reason);
        return Optional.of(new Command.AssignVips(assignments, lost, reason, 0));
    }

    /**
     * A leader that is cut off takes all others for dead, and its entries could be committed after the partition. Without
     * heartbeats from a majority, the committed failover of the node's gateways confirms that it still leads.
     */
    private boolean mayJudge(NodeId node) {
        return hearsMajority || cluster.isFailedOver(node);
    }

    /** Returns the owner's confirmed rank, lowered if it has failed to serve the VIP for too long. */
    private Rank ownerRank(VipPlan plan, IpAddress vip, VipOwner owner) {
        NodeId node = owner.node();
        Rank rank = ranking.confirmedRank(node, vip);
        if (!plan.hasGateway(node, vip)) {
            return rank.with(UNSERVED, "has no gateway address in the segment");
        }
        boolean serves = vips(node).answers(vip, owner)
                && ranking.report(node).filter(report -> report.announces(vip)).isPresent();
        if (rank.fitness().isWorseThan(Fitness.BLOCKED) || (serves && !ranking.lacksLease(node, vip))) {
            return rank;
        }
        unserved.add(vip);
        if (!mayJudge(node)) {
            return rank;
        }
        if (!serves
                && ranking.forwarders().stream().anyMatch(other -> !other.equals(node) && ranking.holds(other, vip))) {
            return rank.with(UNSERVED, "does not serve a VIP that another node holds");
        }
        if (VipWithdrawal.reason(cluster, vip).isPresent()) {
            return rank;
        }
        // A new owner gets the full time.
        Unanswered timer = Optional.ofNullable(
                        step.gateways().vipFailover().unanswered().get(vip))
                .filter(running -> running.revision() == owner.revision())
                .orElseGet(() -> new Unanswered(owner.revision(), step.now));
        timers.put(vip, timer);
        Duration unanswered = step.now.since(timer.since());
        if (unanswered.compareTo(LEASE_LIMIT) >= 0) {
            rank = ranking.withLease(rank, node, vip);
        }
        long verified = vips(node).verifiedRevision();
        if (ranking.isHeard(node)
                && verified >= owner.revision()
                && vips(node).yielded().contains(vip)) {
            // The claim was forged, or came from the cluster that this one was restored from.
            if (unanswered.compareTo(RENEWAL_DELAY) >= 0) {
                renewals.put(vip, node);
                reasons.add(node + " yielded to a claim that was never committed");
            }
            return rank;
        }
        // A controller that has just started knows nothing yet, while its switch keeps answering.
        Duration limit = verified == 0 ? STARTUP_LIMIT : UNANSWERED_LIMIT;
        return serves || unanswered.compareTo(limit) < 0 ? rank : rank.with(UNSERVED, "does not serve its VIPs");
    }

    private VipReport vips(NodeId node) {
        return ranking.report(node).map(report -> report.gateways().vips()).orElse(VipReport.NONE);
    }

    private static void update(StepContext step, VipFailoverState state) {
        step.setVipFailover(state);
    }
}
