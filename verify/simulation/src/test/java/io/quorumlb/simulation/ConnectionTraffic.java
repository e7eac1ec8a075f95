package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayList;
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

    /** Below the ports of all other connections. */
    private static final int RECONNECT_PORTS = 2_000;

    private static final int FIRST_CONNECTIONS = 20;
    private static final Duration PERIOD = Duration.ofMillis(250);

    final AffinityChecks affinity;
    private final World world;
    private final SeededRandom random;
    private final List<ConnectionScript> scripts = new ArrayList<>();
    private int opened;
    private int reconnected;
    private boolean opening;

    ConnectionTraffic(World world) {
        this.world = world;
        this.random = new SeededRandom(world.settings.seed()).fork("connections");
        this.affinity = new AffinityChecks(world);
    }

    /** Opens connections until {@link #finish}. Their times and habits do not depend on the plan's steps. */
    void start() {
        world.sourceNat.watch();
        opening = true;
        openNext();
    }

    private void openNext() {
        if (opening) {
            SeededRandom dice = random.fork("connection " + ++opened);
            Listener listener = dice.pick(listeners());
            // The ports are unique and reach every shard of the table.
            open(
                    new ClientConnection.Tuple(
                            protocol(listener),
                            new Ipv4Address(0x0a32_0001 + dice.below(CLIENTS) * 37),
                            10_000 + opened * 7,
                            listener.vip()),
                    dice);
            world.scheduler.after(opened < FIRST_CONNECTIONS ? Duration.ofMillis(10) : PERIOD, this::openNext);
        }
    }

    private void open(ClientConnection.Tuple tuple, SeededRandom dice) {
        if (opening) {
            Habit habit = tuple.protocol() == Protocol.UDP ? Habit.DATAGRAMS : dice.pick(TCP_HABITS);
            open(tuple, habit, habit == Habit.SHORT ? dice.millis(0, 1_500) : dice.millis(2_000, 30_000), dice);
        }
    }

    private void open(ClientConnection.Tuple tuple, Habit habit, Duration lifetime, SeededRandom dice) {
        add(tuple, habit, lifetime, dice).open(1);
    }

    private ConnectionScript add(ClientConnection.Tuple tuple, Habit habit, Duration lifetime, SeededRandom dice) {
        var script = new ConnectionScript(world, this, tuple, habit, lifetime, dice.fork("script " + tuple));
        scripts.add(script);
        return script;
    }

    /** Adds a connection like an earlier one, from an unused port. The caller opens it. */
    ConnectionScript addFromNewPort(ClientConnection.Tuple like, Habit habit, Duration lifetime, SeededRandom dice) {
        int port = RECONNECT_PORTS + ++reconnected;
        return add(new ClientConnection.Tuple(like.protocol(), like.client(), port, like.vip()), habit, lifetime, dice);
    }

    boolean hasUsed(ClientConnection.Tuple tuple) {
        return scripts.stream().anyMatch(script -> script.tuple().equals(tuple));
    }

    boolean mayLookOpen(ClientConnection.Tuple tuple) {
        return scripts.stream().anyMatch(script -> script.tuple().equals(tuple) && script.mayLookOpen());
    }

    /** Opens an idle connection to each TCP listener. */
    void openIdleConnections() {
        for (Listener listener : listeners()) {
            if (protocol(listener) == Protocol.TCP) {
                var tuple =
                        new ClientConnection.Tuple(Protocol.TCP, new Ipv4Address(0x0a33_0001), 9_000, listener.vip());
                open(tuple, Habit.IDLE, Duration.ofHours(1), random);
            }
        }
    }

    /** Sometimes reuses the port of a closed TCP connection, for the same VIP or another. */
    void onPortFree(ClientConnection.Tuple closed, SeededRandom dice) {
        if (dice.percent(35)) {
            Listener listener = dice.pick(listeners().stream()
                    .filter(it -> protocol(it) == Protocol.TCP)
                    .toList());
            world.scheduler.after(
                    dice.millis(5, dice.percent(50) ? 100 : 5_000).plus(Distance.longest(world)),
                    () -> open(
                            new ClientConnection.Tuple(
                                    Protocol.TCP, closed.client(), closed.clientPort(), listener.vip()),
                            dice));
        }
    }

    /** Opens a busy connection to the first VIP from each port that an earlier TCP connection has used for it. */
    void reuseAllPorts() {
        scripts.stream()
                .map(ConnectionScript::tuple)
                .filter(tuple -> tuple.protocol() == Protocol.TCP && tuple.vip().equals(world.topology.vip()))
                .distinct()
                .toList()
                .forEach(tuple -> open(tuple, Habit.BUSY, Duration.ofMinutes(1), random));
    }

    /** Checks and closes the remaining connections. The cluster must have converged. */
    void finish() {
        opening = false;
        scripts.forEach(ConnectionScript::finish);
        while (!scripts.stream().allMatch(ConnectionScript::isOver)) {
            world.run(Duration.ofMillis(100));
        }
    }

    private List<Listener> listeners() {
        return SimTopology.listeners(world.settings).stream()
                .flatMap(name -> world.latest().model().listener(name).stream())
                .toList();
    }

    private static Protocol protocol(Listener listener) {
        return listener.traffic().transport().equals(Optional.of(Protocol.UDP)) ? Protocol.UDP : Protocol.TCP;
    }
}
