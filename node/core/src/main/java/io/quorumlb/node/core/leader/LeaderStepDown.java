package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.DiskPace;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.LogHealth;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.PeerRecord;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Transfers leadership when this node should not lead. That is the case if:
 *
 * <ul>
 *   <li>its committed state or its slot tables differ from the majority's;
 *   <li>it is in maintenance;
 *   <li>its Raft log disk is stalled;
 *   <li>a node that gossips with it receives no Raft log from it;
 *   <li>it lacks fresh observations from a majority and therefore cannot reach health verdicts.
 * </ul>
 */
public final class LeaderStepDown {
    private static final Duration FRESH_MIN = Duration.ofMillis(1500);
    private static final int DEAF_LIMITS = 3;
    private static final Duration HAND_OVER_AGAIN = Duration.ofSeconds(10);

    private LeaderStepDown() {}

    public static void due(StepContext step) {
        if (!(step.log.leadership() instanceof Leadership.Leading)
                || !step.log.caughtUp()
                || !GenerationProposals.looks(step)) {
            return;
        }
        NodeState state = step.state();
        if (step.committed.diverged()) {
            // Any node may take over, also one in maintenance: this one commits nothing any more.
            handOver(step, "leader-diverged", remaining(state, step.now), step.committed.trouble());
            return;
        }
        if (isMaintained(step)) {
            best(state, step.now)
                    .or(() -> remaining(state, step.now))
                    .ifPresent(
                            node -> handOver(step, "leader-leaves", Optional.of(node), "this node is in maintenance"));
            return;
        }
        Optional<DigestAgreement.Refuted> refuted = DigestAgreement.refuted(state);
        if (refuted.isPresent()) {
            refuted.get().better().stream()
                    .filter(node -> ClusterViews.view(state, node, step.now).reachable())
                    .findFirst()
                    .ifPresent(node -> handOver(
                            step,
                            "leader-refuted",
                            Optional.of(node),
                            refuted.get().reason()));
            return;
        }
        if (step.log.health().disk() == DiskPace.STUCK) {
            withFastDisk(state, step.now)
                    .ifPresent(node -> handOver(
                            step,
                            "leader-stuck",
                            Optional.of(node),
                            "a write to its Raft log disk has been pending for 2 s"));
        }
        UnservedNodes.look(step)
                .ifPresent(node -> following(state, step.now)
                        .ifPresent(heir -> handOver(
                                step,
                                "leader-unheard",
                                Optional.of(heir),
                                "node %s receives no Raft log from this leader".formatted(node))));
        listen(step, state);
    }

    /** Returns a reachable voter that receives the Raft log. */
    private static Optional<NodeId> following(NodeState state, MonotonicTime now) {
        return others(state, now)
                .filter(node -> ClusterViews.view(state, node, now)
                        .freshReport()
                        .filter(report -> !UnservedNodes.searches(report))
                        .isPresent())
                .findFirst();
    }

    /** Returns a reachable voter with a healthy disk. A leader that cannot store a snapshot stops applying entries. */
    private static Optional<NodeId> withFastDisk(NodeState state, MonotonicTime now) {
        return others(state, now)
                .filter(node -> ClusterViews.view(state, node, now)
                        .freshReport()
                        .filter(report -> !report.problems().contains(LogHealth.SLOW_DISK))
                        .isPresent())
                .findFirst();
    }

    private static boolean isMaintained(StepContext step) {
        return step.log.cluster().nodes().maintenance(step.settings.self()).isPresent();
    }

    /** Returns any reachable voter that is not in maintenance. */
    private static Optional<NodeId> remaining(NodeState state, MonotonicTime now) {
        return others(state, now).findFirst();
    }

    private static Stream<NodeId> others(NodeState state, MonotonicTime now) {
        return state.settings().voters().stream()
                .filter(node -> !node.equals(state.settings().self())
                        && state.cluster().nodes().maintenance(node).isEmpty()
                        && ClusterViews.view(state, node, now).reachable());
    }

    private static void listen(StepContext step, NodeState state) {
        Duration limit = freshFor(state);
        long heard = heard(state, step.now, limit);
        if (heard >= state.settings().majority()) {
            step.duties = step.duties.withDeafSince(Optional.empty());
            return;
        }
        MonotonicTime since = step.duties.deafSince().orElse(step.now);
        step.duties = step.duties.withDeafSince(Optional.of(since));
        if (step.now.since(since).compareTo(limit.multipliedBy(DEAF_LIMITS)) > 0) {
            handOver(step, "leader-deaf", best(state, step.now), hearing(state, heard));
        }
    }

    private static long heard(NodeState state, MonotonicTime now, Duration limit) {
        return 1
                + state.gossip().held().keySet().stream()
                        .filter(node -> state.settings().voters().contains(node) && hears(state, node, now, limit))
                        .count();
    }

    private static String hearing(NodeState state, long heard) {
        return "receives gossip from %d of %d voters (%d required)"
                .formatted(
                        heard,
                        state.settings().voters().size(),
                        state.settings().majority());
    }

    /** Returns a description if this node leads and lacked fresh records from a majority at its last check. */
    public static Optional<String> deafness(NodeState state, MonotonicTime now) {
        boolean deaf = state.log().leadership() instanceof Leadership.Leading
                && state.duties().deafSince().isPresent();
        return deaf ? Optional.of(hearing(state, heard(state, now, freshFor(state)))) : Optional.empty();
    }

    private static void handOver(StepContext step, String code, Optional<NodeId> to, String reason) {
        if (step.now.reached(step.duties.mayHandOverAt())) {
            step.duties = step.duties.handedOver(step.now.plus(HAND_OVER_AGAIN));
            step.say(
                    isMaintained(step) ? Severity.INFO : Severity.WARNING,
                    code,
                    "transferring leadership to %s reason=\"%s\"",
                    to.map(NodeId::value).orElse("any other voter"),
                    reason);
            step.want(new NodeEffect.HandOver(to, reason));
        }
    }

    /** Returns the longest freshness limit of any pool. */
    private static Duration freshFor(NodeState state) {
        return state.cluster().model().pools().values().stream()
                .map(pool -> Verdicts.freshFor(pool.monitor()))
                .max(Duration::compareTo)
                .orElse(FRESH_MIN);
    }

    /** If no members are configured, a fresh record without observations is sufficient. */
    private static boolean hears(NodeState state, NodeId node, MonotonicTime now, Duration limit) {
        PeerRecord held = state.gossip().held().get(node);
        if (held == null
                || held.age(now).filter(age -> age.compareTo(limit) <= 0).isEmpty()) {
            return false;
        }
        return state.cluster().model().members().isEmpty()
                || held.youngest(now).filter(age -> age.compareTo(limit) <= 0).isPresent();
    }

    /**
     * Returns the other voter whose last record had the most fresh observations. A voter that fell silent earlier than
     * the others is skipped: it is paused or dead, could not lead, and would start elections when it resumes.
     */
    private static Optional<NodeId> best(NodeState state, MonotonicTime now) {
        Duration silent = state.gossip().held().entrySet().stream()
                .filter(held -> state.settings().voters().contains(held.getKey()))
                .flatMap(held -> held.getValue().age(now).stream())
                .min(Duration::compareTo)
                .orElse(Duration.ZERO)
                .plus(freshFor(state));
        SortedMap<NodeId, Long> counts = new TreeMap<>();
        state.gossip().held().forEach((node, held) -> {
            long fresh = held.observationsThen().stream()
                    .filter(seen -> fresh(state, seen))
                    .count();
            if (fresh > 0
                    && held.age(now).filter(age -> age.compareTo(silent) <= 0).isPresent()
                    && state.settings().voters().contains(node)
                    && state.cluster().nodes().maintenance(node).isEmpty()) {
                counts.put(node, fresh);
            }
        });
        return counts.entrySet().stream()
                .max(Comparator.<Map.Entry<NodeId, Long>>comparingLong(Map.Entry::getValue)
                        .thenComparing(Map.Entry::getKey, Comparator.reverseOrder()))
                .map(Map.Entry::getKey);
    }

    private static boolean fresh(NodeState state, Observation seen) {
        return state.cluster()
                .model()
                .members()
                .find(seen.memberId())
                .flatMap(member -> state.cluster().model().pools().find(member.poolId()))
                .map(Pool::monitor)
                .filter(monitor -> seen.age().compareTo(Verdicts.freshFor(monitor)) <= 0)
                .isPresent();
    }
}
