package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.UpgradePlan;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.TableError;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Activates a pool's upgraded table, on the leader, once every node in service has built the same table alongside the
 * current one. Any other change to the pool goes first, and the nodes then rebuild. A node that disagrees is not
 * outvoted, because an upgrade is never urgent.
 */
public final class PoolUpgrades {
    private static final IdFilter<Pool> UPGRADING =
            new IdFilter<>(pool -> pool.upgrade().isPresent());

    private static final Duration PERIOD = Duration.ofSeconds(1);

    private PoolUpgrades() {}

    public static void tick(StepContext step) {
        if (!Proposals.leads(step) || !step.now.reached(step.leaderTasks().nextUpgradeCheck())) {
            return;
        }
        step.setNextUpgradeCheck(step.now.plus(PERIOD));
        for (Pool pool : UPGRADING.values(step.log().cluster().model().pools())) {
            Containment.pool(
                    step,
                    pool.id(),
                    "pool upgrade",
                    () -> tick(step, pool, pool.upgrade().orElseThrow()));
        }
    }

    private static void tick(StepContext step, Pool pool, PoolUpgrade upgrade) {
        long clock = step.log().clock().estimate(step.log().cluster(), step.now);
        if (clock >= upgrade.untilMillis()) {
            Proposals.propose(step, ProposalTopic.UPGRADE_EXPIRY.key(pool.id()), new Command.AdvanceClock(clock));
            return;
        }
        if (Proposals.isInFlight(step, ProposalTopic.GENERATION.key(pool.id())) || !isQuiescent(step, pool)) {
            return;
        }
        NodeState state = step.state();
        List<NodeProgress> nodes = nodes(state, pool, step.now);
        if (nodes.isEmpty() || !nodes.stream().allMatch(NodeProgress::agrees)) {
            return;
        }
        UpgradePlan plan = UpgradePlan.of(
                state.cluster(),
                state.cluster().generation(pool.id()).orElseThrow(),
                upgrade.algorithm(),
                upgrade.slots());
        // Commits only the exact table that all nodes built.
        if (built(state, pool, step.now).values().stream()
                        .allMatch(plan.command().expected()::equals)
                && ChangePreparation.advance(step, pool, plan.command())) {
            GenerationProposer.propose(
                    step, pool, plan.command(), plan.movement().moved(), 0);
        }
    }

    /** A planned change goes first, and an upgrade must not use up a guard override, which lasts one generation. */
    private static boolean isQuiescent(StepContext step, Pool pool) {
        return pool.override()
                        .filter(override -> step.log().cluster().isCurrent(pool.id(), override.baseGeneration()))
                        .isEmpty()
                && !(PoolPlans.plan(step.state(), pool, step.now) instanceof Plan.Commit);
    }

    /**
     * The progress of one in-service node with a pool upgrade.
     *
     * @param node the node
     * @param agrees true if it built the same table as most nodes
     * @param reason a human-readable reason if it does not agree
     */
    public record NodeProgress(NodeId node, boolean agrees, String reason) {}

    /** Returns the upgrade progress of each node in service, by node ID; empty if no upgrade is pending. */
    public static List<NodeProgress> nodes(NodeState state, Pool pool, MonotonicTime now) {
        Optional<PoolGeneration> generation = state.cluster().generation(pool.id());
        if (pool.upgrade().isEmpty() || generation.isEmpty()) {
            return List.of();
        }
        PoolUpgrade upgrade = pool.upgrade().get();
        Optional<String> impossible = generation
                .get()
                .unadjusted()
                .definition(upgrade.algorithm(), upgrade.slots())
                .validate()
                .map(TableError::message);
        SortedMap<NodeId, Digest> built = built(state, pool, now);
        Optional<Digest> most = built.values().stream()
                .max((one, other) -> Integer.compare(
                        Collections.frequency(built.values(), one), Collections.frequency(built.values(), other)));
        List<NodeProgress> nodes = new ArrayList<>();
        for (NodeId node : state.settings().forwarders()) {
            if (state.cluster().inService(node)) {
                Optional<String> reason = impossible.or(() -> blocker(state, pool, node, built, most, now));
                nodes.add(new NodeProgress(node, reason.isEmpty(), reason.orElse("")));
            }
        }
        return List.copyOf(nodes);
    }

    private static Optional<String> blocker(
            NodeState state,
            Pool pool,
            NodeId node,
            SortedMap<NodeId, Digest> built,
            Optional<Digest> most,
            MonotonicTime now) {
        NodeView view = ClusterViews.view(state, node, now);
        if (!view.reachable()) {
            return Optional.of(ClusterViews.describeUnreachable(view));
        }
        Optional<Digest> digest = Optional.ofNullable(built.get(node));
        if (digest.isPresent()) {
            return digest.equals(most)
                    ? Optional.empty()
                    : Optional.of("built a different table: %s, most nodes built %s"
                            .formatted(digest.get(), most.orElseThrow()));
        }
        String detail = ClusterViews.report(view, pool.id())
                .map(report -> report.detail().isEmpty() ? "" : ": " + report.detail())
                .orElse("");
        return Optional.of("has not built the new table yet%s".formatted(detail));
    }

    /** Returns the upgrade digests that the reachable in-service nodes built from the current generation. */
    private static SortedMap<NodeId, Digest> built(NodeState state, Pool pool, MonotonicTime now) {
        long generation = state.cluster().generationNumber(pool.id());
        SortedMap<NodeId, Digest> built = new TreeMap<>();
        for (NodeId node : state.settings().forwarders()) {
            NodeView view = ClusterViews.view(state, node, now);
            if (view.reachable() && state.cluster().inService(node)) {
                ClusterViews.report(view, pool.id())
                        .filter(report -> report.generation() == generation)
                        .flatMap(PoolReport::upgradeDigest)
                        .ifPresent(digest -> built.put(node, digest));
            }
        }
        return built;
    }
}
