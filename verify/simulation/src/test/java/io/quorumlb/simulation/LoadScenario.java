package io.quorumlb.simulation;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.OpenConnections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Turns least connections and connection limits on and off. A world with connections has their real counts. Any other gets
 * the counts of a load model, which one voter misreads, and ends with {@link Invariant#LOAD_BECOMES_EVEN}.
 */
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
    private Optional<Operators> operators = Optional.empty();
    private Optional<NodeId> faulty = Optional.empty();
    private boolean writing;
    private boolean loaded;
    private int slowMember;

    LoadScenario(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("load");
    }

    static Clients clients() {
        return (world, operators) -> world.loadScenario.start(operators);
    }

    private boolean isModelled() {
        return world.settings.kind() != WorldSettings.Kind.CONNECTIONS;
    }

    private Runnable start(Operators writers) {
        operators = Optional.of(writers);
        writing = true;
        write(settings(BalanceMethod.LEAST_CONNECTIONS, limit()));
        changeSettingsLater();
        if (isModelled()) {
            faulty = Optional.of(dice.pick(world.voters()).id);
            loaded = true;
            advanceModel();
        }
        return () -> {
            writing = false;
            loaded = false;
            faulty = Optional.empty();
        };
    }

    private int limit() {
        return dice.pick(isModelled() ? List.of(0, 60, 120, 200) : List.of(0, 3, 8));
    }

    private static Command settings(BalanceMethod method, int limit) {
        return new Command.UpdatePool(
                SimTopology.POOL, PoolFields.BALANCE.to(method).and(PoolFields.MEMBER_MAX_CONNECTIONS.to(limit)));
    }

    private static Command limitOf(Member member, int limit) {
        return new Command.UpdateMember(SimTopology.POOL, member.name(), MemberFields.MAX_CONNECTIONS.to(limit));
    }

    private void changeSettingsLater() {
        world.scheduler.after(dice.millis(1_000, 8_000), () -> {
            if (writing) {
                write(
                        dice.percent(50) || members().isEmpty()
                                ? settings(dice.pick(List.of(BalanceMethod.values())), limit())
                                : limitOf(dice.pick(members()), limit()));
                changeSettingsLater();
            }
        });
    }

    private void write(Command command) {
        SimNode node = dice.pick(world.voters());
        if (node.running()) {
            operators.orElseThrow().write(node, command, _ -> {});
        }
    }

    private Pool pool() {
        return world.checks.canon.latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private List<Member> members() {
        return world.checks.canon.latest().model().presentMembersOf(pool().id());
    }

    private PoolGeneration current() {
        return world.checks.canon.latest().generation(pool().id()).orElseThrow();
    }

    private void advanceModel() {
        ClusterState state = world.checks.canon.latest();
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
        world.forwarders().stream().filter(SimNode::running).forEach(this::deliverCounts);
        world.scheduler.after(PERIOD, this::advanceModel);
    }

    private void deliverCounts(SimNode node) {
        SortedMap<OpenConnections.Key, OpenConnections.Count> counts = new TreeMap<>();
        open.forEach((member, count) -> counts.put(
                new OpenConnections.Key(member, 1),
                new OpenConnections.Count(faulty.equals(Optional.of(node.id)) ? dice.below(1_000) : count, 0, 0)));
        node.deliver(node.life(), new NodeEvent.ConnectionsCounted(Optional.of(new OpenConnections(counts))));
    }

    /** In a healed cluster, makes one member slow, and requires the load to become even and the adjustments to stop. */
    void finish() {
        if (operators.isEmpty() || !isModelled() || pool().forwarding() != Forwarding.SOURCE_NAT) {
            return;
        }
        require(REST, () -> current().load().equals(LoadWeights.NONE), "an idle pool keeps its adjustment");
        members().forEach(member -> write(limitOf(member, 0)));
        write(settings(BalanceMethod.LEAST_CONNECTIONS, 0));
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
