package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.OpenConnections;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Feeds the counts of a load model to a world without connections, and checks {@link Invariant#LOAD_BECOMES_EVEN}. */
final class LoadScenario {
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final int ARRIVALS_PER_PERIOD = 50;
    private static final int LIFETIME_PERIODS = 8;

    /** Hashing alone would leave the slow member at least half above the mean. */
    private static final int SLOWNESS = 3;

    private static final Duration EVEN_WITHIN = Duration.ofSeconds(90);
    private static final Duration REST = Duration.ofSeconds(8);

    private final World world;
    private final SeededRandom dice;
    private final SortedMap<Integer, Integer> open = new TreeMap<>();

    private boolean loaded;
    private int slowMember;

    LoadScenario(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("load");
    }

    private Pool pool() {
        return world.latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private PoolGeneration current() {
        return world.latest().generation(pool().id()).orElseThrow();
    }

    private void advanceModel() {
        ClusterState state = world.latest();
        open.keySet().retainAll(loaded ? state.membersWithConnections(pool().id()) : List.of());
        open.replaceAll((member, count) -> {
            int lifetime = LIFETIME_PERIODS * (member == slowMember ? SLOWNESS : 1);
            int left = count;
            for (int i = 0; i < count; i++) {
                left -= dice.below(lifetime) == 0 ? 1 : 0;
            }
            return left;
        });
        if (loaded && !current().eligible().isEmpty()) {
            var table = current().build();
            for (int i = 0; i < ARRIVALS_PER_PERIOD; i++) {
                open.merge(table.owner(dice.below(table.slots())), 1, Integer::sum);
            }
        }
        world.forwarders().stream()
                .filter(SimNode::running)
                .forEach(node -> deliverCounts(node, open.keySet(), member -> open.getOrDefault(member, 0)));
        world.scheduler.after(PERIOD, this::advanceModel);
    }

    static void deliverCounts(SimNode node, Collection<Integer> members, Function<Integer, Integer> count) {
        SortedMap<OpenConnections.Key, OpenConnections.Count> counts = new TreeMap<>();
        members.forEach(member ->
                counts.put(new OpenConnections.Key(member, 1), new OpenConnections.Count(count.apply(member), 0, 0)));
        node.deliver(node.life(), new NodeEvent.ConnectionsCounted(Optional.of(new OpenConnections(counts))));
    }

    /** Makes one member slow, and requires the load to become even and the adjustments to stop. */
    void run() {
        advanceModel();
        slowMember = current().eligible().stream()
                .mapToInt(TableMember::id)
                .findFirst()
                .orElse(0);
        loaded = true;
        world.run(REST);
        require(EVEN_WITHIN, () -> isEven() && isAtRest(), "the load is uneven, or the adjustments continue");
        loaded = false;
        require(REST, () -> current().load().equals(LoadWeights.NONE), "an idle pool keeps its adjustment");
    }

    private boolean isEven() {
        List<TableMember> eligible = current().eligible();
        double perWeight = eligible.stream()
                        .mapToDouble(member -> open.getOrDefault(member.id(), 0))
                        .sum()
                / eligible.stream().mapToInt(TableMember::effectiveWeight).sum();
        return eligible.stream().allMatch(member -> {
            double target = perWeight * member.effectiveWeight();
            return Math.abs(open.getOrDefault(member.id(), 0) - target)
                    <= Math.max(0.15 * target, 2 * Math.sqrt(target));
        });
    }

    private boolean isAtRest() {
        return world.checks.load.sinceLastAdjustment().compareTo(REST) >= 0;
    }

    private void require(Duration limit, BooleanSupplier condition, String otherwise) {
        long end = world.now() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.LOAD_BECOMES_EVEN,
                        "%s after %d s: connections %s, %s"
                                .formatted(
                                        otherwise,
                                        limit.toSeconds(),
                                        open,
                                        current().load()));
            }
            world.run(PERIOD);
        }
    }
}
