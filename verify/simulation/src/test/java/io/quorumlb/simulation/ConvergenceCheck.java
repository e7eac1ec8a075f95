package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ReportBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reports the first condition that keeps the cluster from forwarding with one correct table on all nodes. */
final class ConvergenceCheck {
    private static final int PACKETS = 8;
    private static final Duration STAYS = Duration.ofMillis(1500);
    /** A deletion that was rejected at its deadline is retried after ten minutes. Convergence does not wait for that. */
    private static final Duration FAR = Duration.ofMinutes(5);

    private final World world;

    ConvergenceCheck(World world) {
        this.world = world;
    }

    /** Runs the world until it has converged, and returns the time that this took. */
    Duration await(Duration limit) {
        long start = world.now();
        world.await(Invariant.CONVERGES_WITHIN_BOUND, limit, () -> {
            world.operators.overrideHeldChanges();
            world.operators.skipHoldDowns();
            return Optional.of(String.join("; ", gaps())).filter(gaps -> !gaps.isEmpty());
        });
        world.note(() -> "converged");
        return Duration.ofNanos(world.now() - start);
    }

    /** Also requires that it stays converged, for every packet. A write from the time of the faults may still arrive. */
    Duration awaitStable() {
        Duration bound = ConvergenceBound.of(world.settings);
        long start = world.now();
        world.await(Invariant.CONVERGES_WITHIN_BOUND, bound, () -> {
            var _ = await(bound.minusNanos(world.now() - start));
            world.run(STAYS);
            return Stream.concat(
                            gaps().stream(),
                            world.forwarders().stream()
                                    .flatMap(node -> world.checks.switches.astray(node, 0, PacketCorpus.SIZE).stream()))
                    .findFirst();
        });
        return Duration.ofNanos(world.now() - start).minus(STAYS);
    }

    /** Returns the unmet conditions; empty if the cluster has converged. */
    List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        ClusterState latest = world.latest();
        if (latest.history().isEmpty()) {
            return List.of("nothing is committed");
        }
        int pool = latest.history().firstKey();
        latest.model().pools().keySet().forEach(id -> gaps.addAll(wrong(latest, id)));
        long farMillis = Duration.ofNanos(world.now()).plus(FAR).toMillis();
        if (latest.timers().nextMillis().orElse(Long.MAX_VALUE) < farMillis) {
            gaps.add("member timers are pending: " + latest.timers());
        }
        boolean mayRise = world.nodes().stream().allMatch(node -> node.featureLevel() == FeatureLevel.known());
        if (mayRise && latest.featureLevel() < FeatureLevel.known()) {
            gaps.add("all nodes are upgraded, but the feature level is " + latest.featureLevel());
        }
        latest.model().pools().values().stream()
                .filter(other -> other.upgrade().isPresent())
                // An upgrade waits for an unused guard override, which its generation would void.
                .filter(other -> other.override()
                        .filter(override -> latest.isCurrent(other.id(), override.baseGeneration()))
                        .isEmpty())
                .forEach(other -> gaps.add("a pool upgrade is pending: " + other.upgrade()));
        gaps.addAll(GatewayChecks.gaps(latest, world.forwarders()));
        gaps.addAll(world.checks.vips.gaps(latest));
        if (world.changesMembership) {
            gaps.add("a node has not joined again: " + latest.nodes().members());
        }
        SortedSet<NodeId> leaders = new TreeSet<>();
        for (SimNode node : world.nodes()) {
            of(node, latest, pool).ifPresent(gap -> gaps.add(node.id + " " + gap));
            switch (node.state().leadership()) {
                case Leadership.Leading _ -> leaders.add(node.id);
                case Leadership.Following(long _, NodeId leader) -> leaders.add(leader);
                case Leadership.Searching _ -> gaps.add(node.id + " knows no leader");
            }
        }
        if (leaders.size() > 1) {
            gaps.add("leaders " + leaders);
        }
        return Collections.unmodifiableList(gaps);
    }

    private List<String> wrong(ClusterState latest, int pool) {
        if (latest.model().isSinglePrimary(pool)) {
            return PrimaryChecks.gap(world).stream().toList();
        }
        List<String> wrong = new ArrayList<>();
        Optional<PoolGeneration> generation = latest.generation(pool);
        for (Member member : latest.model().membersOf(pool)) {
            int effective = generation
                    .flatMap(current -> current.member(member.id()))
                    .map(TableMember::effectiveWeight)
                    .orElse(-1);
            int wanted = latest.acceptsTraffic(member) ? world.weights.expected(latest, member) : 0;
            if (effective != wanted) {
                wrong.add("%s has effective weight %d, expected %d".formatted(member.name(), effective, wanted));
            }
        }
        return Collections.unmodifiableList(wrong);
    }

    private Optional<String> of(SimNode node, ClusterState latest, int pool) {
        if (!node.acting()) {
            return Optional.of("is not running");
        }
        if (node.state().cluster().revision() != latest.revision()) {
            return Optional.of("has revision " + node.state().cluster().revision() + " of " + latest.revision());
        }
        if (!latest.outOfService().isEmpty()) {
            return Optional.of("sees nodes out of service: " + latest.outOfService());
        }
        if (!latest.nodes().maintenance().isEmpty()) {
            return Optional.of("sees nodes in maintenance: " + latest.nodes().maintenance());
        }
        ClusterView view = ClusterViews.of(node.state(), node.now());
        if (!view.converged()) {
            return Optional.of("reports " + view.summary());
        }
        if (node.isWitness()) {
            return Optional.empty();
        }
        boolean withdraws = latest.empty(pool) && world.settings.has(Trait.WITHDRAW);
        boolean bgp = node.state().settings().bgp();
        if (bgp
                && withdraws
                && latest.model().listeners().size() == 1
                && latest.model().loadBalancers().isEmpty()
                && node.announced()) {
            return Optional.of("announces its VIP although the pool is empty");
        }
        if (bgp && !withdraws && !node.announced()) {
            return Optional.of("is not announced: "
                    + ReportBuilder.report(node.state(), node.now()).notAnnouncedReason());
        }
        if (node.bird.isBackup(world.topology.vip())) {
            return Optional.of("announces its VIP as a backup");
        }
        if (node.ovs.holdsRemovedSlots()) {
            return Optional.of("keeps the slots of a removed set");
        }
        boolean holds = world.checks
                .canon
                .generation(pool, latest.generationNumber(pool))
                .filter(committed -> SlotOwners.holds(node.ovs.owners(), pool, committed.owners()))
                .isPresent();
        return holds
                ? SwitchChecks.deletedListenerFlow(
                                node.ovs.flows(), latest.model().listeners().keySet())
                        .or(() -> world.checks.switches.astray(node, 0, PACKETS))
                        .or(() -> FilterChecks.mismatch(world, node))
                        .or(() -> FragmentChecks.mismatch(world, node))
                : Optional.of("has an outdated or wrong slot table");
    }
}
