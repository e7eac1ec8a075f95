package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The clients of a world. They open connections to all listeners. */
final class ConnectionTraffic {
    private static final int CLIENTS = 40;
    private static final List<Habit> TCP_HABITS = List.of(
            Habit.SHORT,
            Habit.SHORT,
            Habit.BUSY,
            Habit.BUSY,
            Habit.IDLE,
            Habit.IDLE,
            Habit.SERVER_PUSH,
            Habit.HALF_CLOSED);

    final Exclusions exclusions;
    final AffinityChecks affinity;
    private final World world;
    private final SeededRandom dice;
    private final List<ConnectionScript> scripts = new ArrayList<>();
    private Duration lifetimeMax = Duration.ZERO;
    private boolean watching;
    private boolean opening;

    ConnectionTraffic(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("connections");
        this.exclusions = new Exclusions(world);
        this.affinity = new AffinityChecks(world, this);
    }

    /** Opens about the given number of connections: a fifth at once, and the rest within the period. */
    void start(int connections, Duration period) {
        if (!watching) {
            watching = true;
            exclusions.watch();
            world.sourceNat.watch(exclusions);
        }
        opening = true;
        lifetimeMax = period;
        for (int i = 0; i < connections; i++) {
            Duration latest = i < connections / 5 ? Duration.ofMillis(200) : period;
            world.scheduler.after(dice.between(Duration.ZERO, latest), this::openAny);
        }
    }

    private void openAny() {
        Listener listener = dice.pick(listeners());
        // The ports are unique and reach every shard of the table.
        int port = 10_000 + scripts.size() * 7;
        open(new ClientConnection.Tuple(
                protocol(listener), new Ipv4Address(0x0a32_0001 + dice.below(CLIENTS) * 37), port, listener.vip()));
    }

    private void open(ClientConnection.Tuple tuple) {
        if (!opening) {
            return;
        }
        Habit habit = tuple.protocol() == Protocol.UDP ? Habit.DATAGRAMS : dice.pick(TCP_HABITS);
        Duration longest = lifetimeMax.multipliedBy(habit == Habit.IDLE ? 2 : 1);
        Duration lifetime = habit == Habit.SHORT ? dice.millis(0, 1_500) : dice.between(Duration.ofSeconds(2), longest);
        open(tuple, habit, lifetime);
    }

    private void open(ClientConnection.Tuple tuple, Habit habit, Duration lifetime) {
        var script = new ConnectionScript(world, this, tuple, habit, lifetime, dice.fork("script " + scripts.size()));
        scripts.add(script);
        script.open();
    }

    boolean hasUsed(ClientConnection.Tuple tuple) {
        return scripts.stream().anyMatch(script -> script.tuple().equals(tuple));
    }

    /** Opens an idle connection to each TCP listener. */
    void openIdleConnections() {
        for (Listener listener : listeners()) {
            if (protocol(listener) == Protocol.TCP) {
                var tuple =
                        new ClientConnection.Tuple(Protocol.TCP, new Ipv4Address(0x0a33_0001), 9_000, listener.vip());
                open(tuple, Habit.IDLE, Duration.ofHours(1));
            }
        }
    }

    /** Sometimes reuses the port of a closed TCP connection, for the same VIP or another. */
    void onPortFree(ClientConnection.Tuple closed) {
        if (dice.percent(35)) {
            Listener listener = dice.pick(listeners().stream()
                    .filter(it -> protocol(it) == Protocol.TCP)
                    .toList());
            world.scheduler.after(
                    dice.millis(5, dice.percent(50) ? 100 : 5_000),
                    () -> open(new ClientConnection.Tuple(
                            Protocol.TCP, closed.client(), closed.clientPort(), listener.vip())));
        }
    }

    /** Opens a busy connection to the first VIP from each port that an earlier TCP connection has used for it. */
    void reuseAllPorts() {
        scripts.stream()
                .map(ConnectionScript::tuple)
                .filter(tuple -> tuple.protocol() == Protocol.TCP && tuple.vip().equals(world.topology.vip()))
                .distinct()
                .toList()
                .forEach(tuple -> open(tuple, Habit.BUSY, Duration.ofMinutes(1)));
    }

    /** Checks and closes the remaining connections. The cluster must have converged. */
    void finish() {
        opening = false;
        scripts.forEach(ConnectionScript::finish);
        while (!scripts.stream().allMatch(ConnectionScript::isOver)) {
            world.run(Duration.ofSeconds(1));
        }
    }

    /** Returns the shortest idle timeout that any pool has for the protocol. */
    Duration idleTimeout(ClientConnection.Tuple tuple) {
        return world.checks.canon.latest().model().pools().values().stream()
                .map(tuple.protocol() == Protocol.TCP ? Pool::tcpIdleTimeout : Pool::udpIdleTimeout)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private List<Listener> listeners() {
        return List.copyOf(world.checks.canon.latest().model().listeners().values());
    }

    private static Protocol protocol(Listener listener) {
        return listener.traffic().transport().equals(Optional.of(Protocol.UDP)) ? Protocol.UDP : Protocol.TCP;
    }
}
