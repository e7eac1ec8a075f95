package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ReportBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reports the first condition that keeps the cluster from forwarding with one correct table on all nodes. */
final class ConvergenceCheck {
    private static final int PACKETS = 8;
    /** A deletion that was rejected at its deadline is retried after ten minutes. Convergence does not wait for that. */
    private static final Duration FAR = Duration.ofMinutes(5);

    private final World world;
    private final List<SimNode> among;
    private final SortedSet<String> dead;

    /** Checks all nodes, with all members healthy. */
    ConvergenceCheck(World world) {
        this(world, world.nodes(), new TreeSet<>());
    }

    /**
     * Checks a subset of the nodes.
     *
     * @param among the nodes that are up
     * @param dead the names of the members that are down
     */
    ConvergenceCheck(World world, List<SimNode> among, SortedSet<String> dead) {
        this.world = world;
        this.among = among;
        this.dead = dead;
    }

    private boolean all() {
        return among.size() == world.nodes().size();
    }

    /** Returns the unmet conditions; empty if the cluster has converged. */
    List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        ClusterState latest = world.checks.canon.latest();
        if (latest.history().isEmpty()) {
            return List.of("nothing is committed");
        }
        int pool = latest.history().firstKey();
        latest.model().pools().keySet().forEach(id -> gaps.addAll(wrong(latest, id)));
        long farMillis = Duration.ofNanos(world.now()).plus(FAR).toMillis();
        if (latest.timers().nextMillis().orElse(Long.MAX_VALUE) < farMillis) {
            gaps.add("member timers are pending: " + latest.timers());
        }
        boolean mayRise = all() && among.stream().allMatch(node -> node.featureLevel() == FeatureLevel.known());
        if (mayRise && latest.featureLevel() < FeatureLevel.known()) {
            gaps.add("all nodes are upgraded, but the feature level is " + latest.featureLevel());
        }
        latest.model().pools().values().stream()
                .filter(other -> all() && other.upgrade().isPresent())
                // An upgrade waits for an unused guard override, which its generation would void.
                .filter(other -> other.override()
                        .filter(override -> latest.isCurrent(other.id(), override.baseGeneration()))
                        .isEmpty())
                .forEach(other -> gaps.add("a pool upgrade is pending: " + other.upgrade()));
        if (all()) {
            gaps.addAll(GatewayChecks.gaps(latest, world.forwarders()));
            gaps.addAll(world.checks.vips.gaps(latest));
        }
        SortedSet<NodeId> leaders = new TreeSet<>();
        for (SimNode node : among) {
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
        return gaps;
    }

    private List<String> wrong(ClusterState latest, int pool) {
        List<String> wrong = new ArrayList<>();
        Optional<PoolGeneration> generation = latest.generation(pool);
        for (Member member : latest.model().membersOf(pool)) {
            int effective = generation
                    .flatMap(current -> current.member(member.id()))
                    .map(TableMember::effectiveWeight)
                    .orElse(-1);
            int wanted = latest.acceptsTraffic(member) && !dead.contains(member.name())
                    ? world.weights.expected(latest, member)
                    : 0;
            if (effective != wanted) {
                wrong.add("%s has effective weight %d, expected %d".formatted(member.name(), effective, wanted));
            }
            if (dead.contains(member.name())) {
                int host = SimTopology.host(member.key().ipv4().orElseThrow());
                boolean keeps = world.settings.onFailure() == OnFailure.DRAIN
                        && world.hosts.responds(among.getFirst().id, host, world.settings.monitor());
                if (generation
                        .filter(current -> current.keepsConnections(member.id()) == keeps)
                        .isEmpty()) {
                    wrong.add("%s should %s its connections".formatted(member.name(), keeps ? "keep" : "have lost"));
                }
            }
        }
        return wrong;
    }

    private Optional<String> of(SimNode node, ClusterState latest, int pool) {
        if (!node.acting()) {
            return Optional.of("is not running");
        }
        if (node.state().cluster().revision() != latest.revision()) {
            return Optional.of("has revision " + node.state().cluster().revision() + " of " + latest.revision());
        }
        if (all() && !latest.outOfService().isEmpty()) {
            return Optional.of("sees nodes out of service: " + latest.outOfService());
        }
        if (all() && !latest.nodes().maintenance().isEmpty()) {
            return Optional.of("sees nodes in maintenance: " + latest.nodes().maintenance());
        }
        ClusterView view = ClusterViews.of(node.state(), node.now());
        if (all() && !view.converged()) {
            return Optional.of("reports " + view.summary());
        }
        if (node.isWitness()) {
            return Optional.empty();
        }
        boolean withdraws = latest.empty(pool) && world.settings.whenEmpty() instanceof EmptyPolicy.Withdraw;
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
