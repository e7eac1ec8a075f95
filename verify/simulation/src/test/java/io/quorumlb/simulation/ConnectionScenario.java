package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A service with two pools and up to three listeners, whose connections pass through random planned changes and one
 * node fault at a time. At the end the handovers must finish and leave no entries.
 */
final class ConnectionScenario {
    static final String SPARE = "spare";

    private static final String UDP_LISTENER = "web-udp";
    private static final String SECOND_LISTENER = "web-second";
    private static final Duration IDLE_TIMEOUT_MIN = Duration.ofSeconds(10);

    /** The idle timeout, the longest timeout of a closed or UDP entry, and a margin for reports and sweeps. */
    private static final Duration CLEAN_UP_MAX = Duration.ofMinutes(2);

    private final World world;
    private final Operators operators;
    private final SeededRandom dice;
    private final PlannedChanges changes;
    private boolean changing = true;

    ConnectionScenario(World world, Operators operators) {
        this.world = world;
        this.operators = operators;
        this.dice = new SeededRandom(world.settings.seed()).fork("connection scenario");
        this.changes = new PlannedChanges(world, dice.fork("changes"));
    }

    /** Returns the commands that extend the basic configuration. */
    List<Command> configuration() {
        SimTopology topology = world.topology;
        Pool spare = topology.pool(SPARE);
        List<Command> commands = new ArrayList<>(List.of(new Command.CreatePool(
                world.settings.network().hasTunnels() ? spare.withForwarding(Forwarding.TUNNEL) : spare)));
        for (int host = WorldSettings.HOSTS_MAX - 1; host <= WorldSettings.HOSTS_MAX; host++) {
            commands.add(topology.createMember(SPARE, host, 1));
        }
        // A short timeout lets handovers end during the run.
        commands.addAll(setIdleTimeouts(world.settings.faults().dividedBy(dice.pick(List.of(1, 1, 4)))));
        if (dice.percent(20)) {
            commands.add(new Command.UpdatePool(
                    SimTopology.POOL, PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofSeconds(20)))));
        }
        if (dice.percent(60)) {
            commands.add(new Command.CreateListener(
                    SimTopology.POOL,
                    topology.listener(UDP_LISTENER, topology.vip())
                            .withTraffic(Traffic.port(Protocol.UDP, topology.vipPort()))));
        }
        if (dice.percent(40)) {
            commands.add(
                    new Command.CreateListener(SimTopology.POOL, topology.listener(SECOND_LISTENER, topology.vip(1))));
        }
        return commands;
    }

    private static List<Command> setIdleTimeouts(Duration tcp) {
        Duration whole = Duration.ofSeconds(Math.max(tcp.toSeconds(), IDLE_TIMEOUT_MIN.toSeconds()));
        return Stream.of(SimTopology.POOL, SPARE)
                .<Command>flatMap(pool -> Stream.of(
                        new Command.UpdatePool(pool, PoolFields.TCP_IDLE_TIMEOUT.to(whole)),
                        new Command.UpdatePool(pool, PoolFields.UDP_IDLE_TIMEOUT.to(IDLE_TIMEOUT_MIN))))
                .toList();
    }

    /** Writes changes, in bursts and with quiet periods, until {@link #stopChanges}. */
    void startChanges() {
        Duration quiet = world.settings.faults().dividedBy(dice.percent(85) ? 15 : 3);
        world.scheduler.after(dice.between(Duration.ofMillis(50), quiet), () -> {
            if (changing) {
                SimNode node = dice.pick(world.nodes());
                if (node.acting()) {
                    OverflowChecks.check(world, node);
                    operators.write(node, changes.next(), _ -> {});
                }
                operators.overrideHeldChanges();
                startChanges();
            }
        });
    }

    void stopChanges() {
        changing = false;
    }

    /** Returns the commands that give the first listener the settings that the convergence check expects. */
    List<Command> restoreListener() {
        Model model = world.checks.canon.latest().model();
        List<Member> members = model.presentMembersOf(
                model.pool(SimTopology.POOL).orElseThrow().id());
        // A listener cannot move to an empty pool.
        List<Command> fill = members.isEmpty()
                ? List.of(world.topology.createMember(1, 1))
                : List.of(
                        Command.setMemberAdmin(
                                SimTopology.POOL, members.getFirst().name(), AdminState.ENABLED),
                        Command.setMemberWeight(
                                SimTopology.POOL, members.getFirst().name(), 1));
        return Stream.concat(
                        fill.stream(),
                        Stream.of(new Command.SetListener(
                                SimTopology.POOL,
                                world.topology
                                        .listener(SimTopology.LISTENER, world.topology.vip())
                                        .withWhenEmpty(world.settings.whenEmpty()))))
                .toList();
    }

    /** Returns the commands after which nothing is tracked for long. */
    List<Command> quiesce() {
        List<Command> commands = new ArrayList<>(setIdleTimeouts(IDLE_TIMEOUT_MIN));
        commands.add(new Command.UpdatePool(SimTopology.POOL, PoolFields.AFFINITY_TIMEOUT.to(Optional.empty())));
        world.checks.canon.latest().model().listeners().values().stream()
                .map(Listener::name)
                .filter(name -> !name.equals(SimTopology.LISTENER))
                .forEach(name -> commands.add(new Command.DeleteListener(name)));
        return commands;
    }

    /** Returns the command that moves every slot of the first pool. */
    Command drainAll() {
        Model model = world.checks.canon.latest().model();
        return PlannedChanges.setAll(model, model.pool(SimTopology.POOL).orElseThrow(), AdminState.DRAINED);
    }

    /** Runs the world without traffic until no handover is left. */
    void requireHandoversEnd() {
        await(() -> Optional.of(world.checks.canon.latest().handovers())
                .filter(handovers ->
                        !handovers.pools().isEmpty() || !handovers.listeners().isEmpty())
                .map(handovers -> "handovers are still open: " + handovers));
    }

    /** Runs the world without traffic until no entry is left. */
    void requireEmptyTables() {
        await(this::remainingEntry);
    }

    private void await(Supplier<Optional<String>> obstacle) {
        long end = world.now() + CLEAN_UP_MAX.toNanos();
        for (Optional<String> left = obstacle.get(); left.isPresent(); left = obstacle.get()) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.HANDOVERS_END,
                        "after %d s without traffic %s".formatted(CLEAN_UP_MAX.toSeconds(), left.get()));
            }
            world.run(Duration.ofSeconds(1));
        }
    }

    private Optional<String> remainingEntry() {
        return world.nodes().stream()
                .flatMap(
                        node -> node.ovs.entries().stream().map(entry -> "%s still holds %s".formatted(node.id, entry)))
                .findFirst();
    }
}
