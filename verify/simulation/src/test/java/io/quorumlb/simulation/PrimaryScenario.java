package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.PrimaryChoice;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.leader.Successions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts the pool to a single-primary pool, and changes its primary under any faults and writes. The last primary
 * then keeps its connections through the fault of one node.
 */
final class PrimaryScenario {
    private static final Duration SAMPLE = Duration.ofMillis(20);
    private static final Duration STEADY = Duration.ofSeconds(12);
    private static final int CONNECTIONS_DURING_CHANGES = 40;
    private static final int CONNECTIONS_WHILE_STEADY = 120;

    private final World world;
    private final Operators operators;
    private final Nemesis nemesis;
    private final ConnectionTraffic traffic;
    private final SeededRandom dice;
    private final Map<MacAddress, Integer> membersByTag = new HashMap<>();
    private OptionalInt lastPrimary = OptionalInt.empty();
    private boolean promoting = true;

    PrimaryScenario(World world, Operators operators, Nemesis nemesis, ConnectionTraffic traffic) {
        this.world = world;
        this.operators = operators;
        this.nemesis = nemesis;
        this.traffic = traffic;
        this.dice = new SeededRandom(world.settings.seed()).fork("primaries");
    }

    void run() {
        watch();
        convert();
        if (dice.percent(70)) {
            // Otherwise the faults hit the conversion.
            world.run(Duration.ofSeconds(3));
        }
        traffic.start(CONNECTIONS_DURING_CHANGES, world.settings.faults());
        new PinnedClients(world, traffic.exclusions).start();
        operators.work();
        promote();
        changeLease(dice.fork("lease"));
        nemesis.plan(world.settings.faults());
        world.run(world.settings.faults());
        operators.rest();
        promoting = false;
        nemesis.healAll();
        world.run(Operators.TIMED_MAX);
        requireOnePrimary();
        operators.requireAll();
        keepPrimary();
    }

    private void keepPrimary() {
        if (admittedHost(latest()).isEmpty()) {
            // The operators have left no candidate.
            traffic.finish();
            return;
        }
        awaitRecovery();
        traffic.finish();
        traffic.start(CONNECTIONS_WHILE_STEADY, STEADY);
        Fault fault = new FaultGenerator(world, dice.fork("steady")).ofNode(dice.pick(world.nodes()));
        Duration length = dice.millis(500, 6_000);
        world.run(STEADY.minus(length).minusSeconds(2));
        nemesis.inject(fault, length);
        world.run(Duration.ofSeconds(2));
        requireOnePrimary();
        traffic.finish();
    }

    private void awaitRecovery() {
        long end = world.now() + ConvergenceBound.of(world.settings).toNanos();
        while (!traffic.exclusions.isUndisturbedSince(world.now()) && world.now() < end) {
            world.run(Duration.ofMillis(500));
        }
    }

    /** Returns the host of the committed primary; empty during a fence, and until the guarantee begins. */
    static OptionalInt admittedHost(ClusterState state) {
        return state.model().pool(SimTopology.POOL).flatMap(pool -> state.generation(pool.id())).stream()
                .filter(generation -> generation
                        .primacy()
                        .filter(primacy -> !primacy.unleased())
                        .isPresent())
                .flatMap(generation -> generation.primary().stream())
                .flatMap(id -> state.model().members().find(id).stream())
                .mapToInt(member -> SimTopology.host(member.key().ipv4().orElseThrow()))
                .findFirst();
    }

    private void convert() {
        if (!pool().singlePrimary()) {
            operators.write(
                    dice.pick(world.nodes()),
                    new Command.UpdatePool(SimTopology.POOL, PoolFields.SINGLE_PRIMARY.to(true)),
                    _ -> world.scheduler.after(Duration.ofMillis(500), this::convert));
        }
    }

    private void promote() {
        world.scheduler.after(dice.millis(500, 6_000), () -> {
            List<Member> members = latest().model().presentMembersOf(pool().id());
            if (promoting && !members.isEmpty()) {
                operators.write(
                        dice.pick(world.nodes()),
                        new Command.PromoteMember(
                                SimTopology.POOL, dice.pick(members).name(), latest().generationNumber(pool().id())),
                        _ -> {});
                promote();
            }
        });
    }

    private void changeLease(SeededRandom random) {
        world.scheduler.after(random.millis(1_000, 8_000), () -> {
            if (promoting) {
                Duration length = Duration.ofSeconds(random.pick(List.of(3, 4, 9)));
                operators.write(
                        random.pick(world.nodes()),
                        new Command.UpdatePool(SimTopology.POOL, PoolFields.LEASE.to(length)),
                        _ -> {});
                changeLease(random);
            }
        });
    }

    /** The gates alone must exclude a second primary, because a switch may apply cached or restored flows. */
    private void requireLeasesOfOneMember() {
        List<Integer> members = world.forwarders().stream()
                .flatMap(node -> node.ovs.leasedTags().stream())
                .flatMap(tag -> Stream.ofNullable(membersByTag.get(tag)))
                .distinct()
                .toList();
        if (members.size() > 1) {
            throw new InvariantViolation(Invariant.NEVER_TWO_PRIMARIES, "the gates have leases for members " + members);
        }
    }

    private void recordTags() {
        Model model = latest().model();
        latest().generation(pool().id()).stream()
                .flatMap(generation -> generation.eligible().stream())
                .forEach(member -> model.listenersReaching(pool().id()).stream()
                        .flatMap(listener -> Frontends.of(model, listener).stream())
                        .forEach(frontend -> membersByTag.put(
                                frontend.tag(member.id(), member.key().address()), member.id())));
    }

    /** The guarantee begins once every node has installed the conversion. */
    private void watch() {
        world.scheduler.after(SAMPLE, () -> {
            if (primacy().filter(primacy -> !primacy.unleased()).isPresent()) {
                requireAtMostOnePrimary(world);
                recordTags();
                requireLeasesOfOneMember();
            }
            OptionalInt primary = admittedHost(latest());
            if (primary.isPresent()) {
                if (lastPrimary.isPresent() && !primary.equals(lastPrimary)) {
                    world.coverage.count(Measure.PRIMARY_CHANGES);
                }
                lastPrimary = primary;
            }
            watch();
        });
    }

    static void requireAtMostOnePrimary(World world) {
        SortedMap<NodeId, IpAddress> receivers = receivers(world);
        if (receivers.values().stream().distinct().count() > 1) {
            throw new InvariantViolation(Invariant.NEVER_TWO_PRIMARIES, "the switches forward to " + receivers);
        }
    }

    /** Every switch counts, whether or not it attracts clients. */
    private static SortedMap<NodeId, IpAddress> receivers(World world) {
        SortedMap<NodeId, IpAddress> receivers = new TreeMap<>();
        world.forwarders().stream()
                .filter(node -> node.ovs.forwards() && !node.ovs.isAltered())
                .forEach(node ->
                        node.ovs.corpus.fate(0).member().ifPresent(member -> receivers.put(node.id, member.address())));
        return receivers;
    }

    private void requireOnePrimary() {
        Duration bound = ConvergenceBound.of(world.settings)
                .plus(FormerLeases.longest(latest(), pool()))
                .plus(Successions.MARGIN);
        long end = world.now() + bound.toNanos();
        while (!isServed()) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.CONVERGES_WITHIN_BOUND,
                        "after %d ms the switches forward to %s with %s"
                                .formatted(bound.toMillis(), receivers(world), primacy()));
            }
            world.run(Duration.ofMillis(100));
            operators.overrideHeldChanges();
        }
    }

    private boolean isServed() {
        boolean hasCandidate = latest().model().presentMembersOf(pool().id()).stream()
                .anyMatch(member -> PrimaryChoice.isCandidate(latest(), member));
        return primacy().filter(primacy -> !primacy.unleased()).isPresent()
                && receivers(world).size() == (hasCandidate ? world.forwarders().size() : 0);
    }

    private Optional<Primacy> primacy() {
        return latest().generation(pool().id()).flatMap(PoolGeneration::primacy);
    }

    private Pool pool() {
        return latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private ClusterState latest() {
        return world.checks.canon.latest();
    }
}
