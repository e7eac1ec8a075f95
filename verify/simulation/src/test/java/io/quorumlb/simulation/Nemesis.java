package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts and ends faults, several at a time and in any order. */
final class Nemesis {
    /** The name under which a result counts these crashes. */
    static final String CRASH_BETWEEN_BUNDLES = "crash-between-bundles";

    private static final Duration FOR_GOOD = Duration.ofHours(1);

    private final World world;
    private final SeededRandom dice;
    private final MaintenanceScenario work;
    private final List<Fault> active = new ArrayList<>();
    private boolean over;

    Nemesis(World world, SeededRandom dice, MaintenanceScenario work) {
        this.world = world;
        this.dice = dice;
        this.work = work;
    }

    /** Plans all faults of a world whose faults begin within the time from now. */
    void plan(Duration faults) {
        var drawn = new FaultGenerator(world, dice);
        switch (world.settings.kind()) {
            case BLIND_OBSERVER -> blindObserver(drawn, faults);
            case BLIND_MAJORITY -> blindMajority(drawn, faults);
            case STALE_MESSAGES -> staleMessages(drawn, faults);
            case ANYTHING, SINGLE_PRIMARY -> anything(drawn, faults);
            case CONNECTIONS -> oneNodeAtATime(drawn, faults);
            case MINORITY_LOST, WRITE_LOAD, LASTING_FAULTS -> throw new IllegalStateException("not planned ahead");
        }
    }

    private void anything(FaultGenerator drawn, Duration faults) {
        long every = dice.between(700, 4_000);
        for (long at = dice.between(0, every); at < faults.toMillis(); at += dice.between(every / 2, every * 3 / 2)) {
            put(Duration.ofMillis(at), drawn.any(), length());
        }
        maintenance(faults);
        shutdowns(faults);
        crashBetweenBundles(drawn);
        if (world.settings.syncMax().isPositive()) {
            for (long count = dice.between(1, 2); count > 0; count--) {
                world.scheduler.after(dice.between(Duration.ZERO, faults), () -> losePowerDuringWrite(drawn));
            }
        }
    }

    /** A split change takes milliseconds, which a crash at a random time rarely hits. */
    private void crashBetweenBundles(FaultGenerator faults) {
        var drawn = new SeededRandom(world.settings.seed()).fork("bundles");
        world.crashesBetweenBundles = node -> {
            boolean crashes = !over && drawn.percent(30);
            if (crashes) {
                world.count(CRASH_BETWEEN_BUNDLES);
                put(Duration.ZERO, faults.kills(node), drawn.millis(200, 5_000));
            }
            return crashes;
        };
    }

    /** A write is unsynced for milliseconds, which a crash at a random time rarely hits. */
    private void losePowerDuringWrite(FaultGenerator drawn) {
        if (world.voters().stream().anyMatch(world.log::hasUnsyncedWrites)) {
            put(
                    dice.between(Duration.ZERO, world.settings.syncMax().dividedBy(2)),
                    drawn.powerLoss(),
                    dice.millis(200, 3_000));
        } else if (!over) {
            world.scheduler.after(Duration.ofMillis(2), () -> losePowerDuringWrite(drawn));
        }
    }

    /** Each node fault begins after the tables have recovered from the one before. Members fail independently. */
    private void oneNodeAtATime(FaultGenerator drawn, Duration faults) {
        var planned = new SeededRandom(world.settings.seed()).fork("shutdowns");
        Duration at = dice.millis(2_000, 8_000);
        while (at.compareTo(faults) < 0) {
            SimNode node = dice.pick(world.nodes());
            Duration length = length();
            if (world.settings.network().startsWith(Forwarding.SOURCE_NAT) && dice.percent(35)) {
                // A queue is dropped after half a minute.
                length = dice.percent(15) ? dice.millis(30_000, 40_000) : length;
                put(at, drawn.ofReplication(node), length);
            } else if (dice.percent(20)) {
                Duration restart = dice.millis(500, 5_000);
                length = length.plus(restart).plus(MaintenanceScenario.LEAVES);
                put(
                        at,
                        drawsShutdowns() && planned.percent(50)
                                ? new Shutdown(world, node, true).asFault()
                                : work.on(node, restart),
                        length);
            } else {
                put(at, drawn.ofNode(node), length);
            }
            at = at.plus(length).plus(Exclusions.RECOVERY).plus(dice.millis(500, 3_000));
        }
        for (long count = dice.between(0, faults.toSeconds() / 30); count > 0; count--) {
            put(
                    dice.between(Duration.ZERO, faults),
                    drawn.dead((int) dice.between(1, world.settings.members())),
                    length());
        }
    }

    /** No planted bug needs a shutdown, and their recorded seeds were found without any. */
    private boolean drawsShutdowns() {
        return world.mischief.planted == PlantedBug.NOTHING;
    }

    private void shutdowns(Duration faults) {
        var drawn = new SeededRandom(world.settings.seed()).fork("shutdowns");
        for (int i = drawsShutdowns() ? drawn.below(3) : 0; i > 0; i--) {
            put(
                    drawn.between(Duration.ZERO, faults),
                    new Shutdown(world, drawn.pick(world.nodes()), drawn.percent(60)).asFault(),
                    drawn.millis(2_000, 12_000));
        }
    }

    /** By dice of its own: all else of a seed stays what it was. */
    private void maintenance(Duration faults) {
        var drawn = new SeededRandom(world.settings.seed()).fork("maintenance");
        for (int i = drawn.below(3); i > 0; i--) {
            put(
                    drawn.between(Duration.ZERO, faults),
                    work.on(drawn.pick(world.nodes()), drawn.millis(500, 5_000)),
                    drawn.millis(5_000, 15_000));
        }
    }

    /**
     * The leader hears nobody while as many as it would need see a member down, and die. Then it sees the member down
     * itself, and hears again, from the others, what the dead had said.
     */
    private void staleMessages(FaultGenerator drawn, Duration faults) {
        NodeId leader = leader();
        List<SimNode> dying = world.voters().stream()
                .filter(node -> !node.id.equals(leader))
                .limit(world.majority() - 1L)
                .toList();
        int host = (int) dice.between(1, world.settings.members());
        Duration found = world.settings
                .monitor()
                .interval()
                .multipliedBy(world.settings.monitor().fall() + 1L);
        Duration dead = Duration.ofMillis(100).plus(found);
        Duration heals = dead.plus(dice.millis(2_700, 3_000));
        put(Duration.ZERO, drawn.deaf(leader), heals);
        for (SimNode node : dying) {
            put(Duration.ofMillis(50), drawn.unreachableFrom(host, node.id), dead.minusMillis(50));
            put(dead, drawn.kills(node), faults);
        }
        put(heals.minus(found), drawn.unreachableFrom(host, leader), faults);
    }

    /** Takes as many nodes as the cluster can do without, for good; returns the others. */
    List<SimNode> loseMinority() {
        var drawn = new FaultGenerator(world, dice);
        List<SimNode> others = new ArrayList<>(world.nodes());
        for (int lost = world.majority(); lost < world.settings.voters(); lost++) {
            SimNode node =
                    dice.pick(others.stream().filter(world.voters()::contains).toList());
            others.remove(node);
            put(dice.millis(0, 500), drawn.loses(node), FOR_GOOD);
        }
        return others;
    }

    /** Lets a host of a member die for good; returns which. */
    int killHost() {
        int host = (int) dice.between(1, world.settings.members());
        put(Duration.ZERO, new FaultGenerator(world, dice).dead(host), FOR_GOOD);
        return host;
    }

    /** Before it sees again, the node must have left traffic, if it was blind for long enough. */
    private void blindObserver(FaultGenerator drawn, Duration faults) {
        SimNode blind = dice.pick(world.nodes());
        put(Duration.ZERO, drawn.blind(List.of(blind.id)), faults);
        if (!blind.isWitness() && faults.compareTo(ConvergenceBound.blindLeaves(world.settings)) > 0) {
            world.scheduler.after(ConvergenceBound.blindLeaves(world.settings), () -> {
                if (world.checks.canon.latest().inService(blind.id)) {
                    throw new InvariantViolation(
                            Invariant.BLIND_OBSERVER_LEAVES,
                            "%s has reached no host for %d ms and is still in service"
                                    .formatted(
                                            blind.id,
                                            ConvergenceBound.blindLeaves(world.settings)
                                                    .toMillis()));
                }
            });
        }
    }

    /** Some go blind at once, others a little later; each sees again when it will. */
    private void blindMajority(FaultGenerator drawn, Duration faults) {
        List<SimNode> nodes = new ArrayList<>(world.voters());
        for (int i = 0; i < world.majority(); i++) {
            SimNode blind = dice.pick(nodes);
            nodes.remove(blind);
            put(
                    dice.millis(0, dice.percent(50) ? 5 : 2_500),
                    drawn.blind(List.of(blind.id)),
                    faults.minus(dice.millis(0, 2_000)));
        }
    }

    private NodeId leader() {
        return world.nodes().stream()
                .filter(node -> node.state().leadership() instanceof Leadership.Leading)
                .map(node -> node.id)
                .findFirst()
                .orElseThrow();
    }

    private Duration length() {
        return dice.percent(60) ? dice.millis(200, 3_000) : dice.millis(3_000, 14_000);
    }

    private void put(Duration from, Fault fault, Duration length) {
        world.scheduler.after(from, () -> {
            if (!over) {
                begin(fault);
                world.scheduler.after(length, () -> end(fault));
            }
        });
    }

    /** Runs the world with a fault for a time, and heals it. */
    void inject(Fault fault, Duration length) {
        begin(fault);
        world.run(length);
        end(fault);
    }

    private void begin(Fault fault) {
        world.note(() -> "FAULT " + fault.name());
        active.add(fault);
        world.checks.reachabilityChanges();
        fault.on().run();
        world.checks.reachabilityChanges();
    }

    private void end(Fault fault) {
        if (active.remove(fault)) {
            world.note(() -> "HEALS " + fault.name());
            fault.off().run();
            world.checks.reachabilityChanges();
        }
    }

    /** Ends what still goes on, in an order of its own; what was to come does not. */
    void healAll() {
        over = true;
        while (!active.isEmpty()) {
            end(dice.pick(active));
        }
    }
}
