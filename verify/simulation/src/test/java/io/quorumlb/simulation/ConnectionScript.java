package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.FIN;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Plays one connection from its SYN to its end, and checks {@link Invariant#ESTABLISHED_CONNECTIONS_SURVIVE} for it. */
final class ConnectionScript {
    /** A connection counts as established once its copy has had this time to arrive. */
    static final Duration COPY_TIME = Duration.ofSeconds(1);

    private static final Duration RETRANSMISSION = Duration.ofSeconds(1);
    private static final Duration MEMBER_DELAY = Duration.ofNanos(500_000);
    private static final int SYN_ATTEMPTS = 4;

    /** The number of consecutive retransmissions that running switches may drop. */
    private static final int DROPS_MAX = 30;

    private static final long NOT_YET = Long.MAX_VALUE / 2;

    private final World world;
    private final ConnectionTraffic traffic;
    private final ClientConnection connection;
    private final Habit habit;
    private final SeededRandom dice;
    /** True if each packet takes a random route, as with per-packet load balancing or frequent rehashing. */
    private final boolean wanders;

    private final int flowHash;
    private final long openedAt;
    private final long endsAt;
    private final boolean firstUseOfPort;
    private Optional<SourceNatConnection> sourceNat = Optional.empty();
    private long establishedAt = NOT_YET;
    private long deliveredAt;
    private boolean exceededIdleTimeout;
    private boolean handshakeMoved;
    private boolean outlivedItsSlot;
    private int drops;
    private boolean finishing;
    private boolean over;

    ConnectionScript(
            World world,
            ConnectionTraffic traffic,
            ClientConnection.Tuple tuple,
            Habit habit,
            Duration lifetime,
            SeededRandom dice) {
        this.world = world;
        this.traffic = traffic;
        this.connection = new ClientConnection(world, traffic.exclusions, tuple);
        this.habit = habit;
        this.dice = dice;
        this.wanders = dice.percent(40);
        this.flowHash = dice.below(Integer.MAX_VALUE);
        this.firstUseOfPort = !traffic.hasUsed(tuple);
        this.openedAt = world.now();
        this.deliveredAt = openedAt;
        this.endsAt = openedAt + lifetime.toNanos();
    }

    void open() {
        world.sourceNat.onOpen(connection.requestTuple());
        sendFirst(1);
    }

    private void sendFirst(int attempt) {
        Runnable retransmit = () -> {
            if (attempt < SYN_ATTEMPTS) {
                after(RETRANSMISSION, () -> sendFirst(attempt + 1));
            } else {
                endUnestablished();
            }
        };
        if (!(request(habit == Habit.DATAGRAMS ? ACK : SYN) instanceof Fate.Delivered)) {
            retransmit.run();
            return;
        }
        after(MEMBER_DELAY, () -> {
            // The network loses some SYN-ACKs.
            if (connection.reply(SYN | ACK) instanceof Fate.Delivered && dice.percent(92)) {
                if (connection.hasSourceNat()) {
                    sourceNat = Optional.of(new SourceNatConnection(
                            world, traffic, this, connection, firstUseOfPort && connection.hasOneHandshake()));
                }
                after(dice.millis(1, 100), this::completeHandshake);
            } else {
                retransmit.run();
            }
        });
    }

    private void completeHandshake() {
        sourceNat.ifPresent(SourceNatConnection::onHandshake);
        Fate fate = request(ACK);
        if (fate instanceof Fate.NoRoute) {
            endUnestablished();
            return;
        }
        if (!(fate instanceof Fate.Delivered)) {
            broken("its handshake does not complete");
            return;
        }
        handshakeMoved = habit != Habit.DATAGRAMS
                && !connection.hasSourceNat()
                && connection.isTracked()
                && !connection.isAtNodeOfSyn();
        establishedAt = world.now() + COPY_TIME.toNanos();
        // A reused port can still have an entry, whose member the client's affinity no longer names.
        if (firstUseOfPort) {
            traffic.affinity.onEstablished(connection);
        }
        after(dice.millis(1, 50), () -> exchange(habit == Habit.HALF_CLOSED ? FIN | ACK : ACK));
    }

    /** Sends one packet in each direction, and plans the next step. */
    private void exchange(int flags) {
        boolean serverFirst = habit == Habit.SERVER_PUSH || (habit == Habit.HALF_CLOSED && flags == ACK);
        Fate fate = serverFirst ? connection.reply(ACK) : request(flags);
        if (fate instanceof Fate.Delivered) {
            fate = serverFirst ? request(flags) : connection.reply(ACK);
        }
        drops += fate instanceof Fate.Dropped && !traffic.exclusions.mayLackLease() ? 1 : 0;
        switch (fate) {
            case Fate.Delivered _ -> {
                drops = 0;
                if (world.now() >= endsAt || (habit == Habit.SHORT && sourceNat.isPresent() && flowHash % 2 == 0)) {
                    close();
                } else {
                    after(pause(), () -> exchange(ACK));
                }
            }
            case Fate.Misdelivered(String how) -> broken(how);
            case Fate.Dropped _
            when world.now() < establishedAt && isCoveredWhileYoung() && isCovered() ->
                broken("the switches drop a packet");
            case Fate.Dropped _
            when world.now() >= establishedAt && traffic.exclusions.mustHoldLease() && isCovered() ->
                broken("the switches drop a packet for the primary");
            case Fate.Dropped _ when drops >= DROPS_MAX -> broken("the switches drop all retransmissions");
            case Fate.Dropped _, Fate.NoRoute _ -> after(RETRANSMISSION, () -> exchange(flags));
        }
    }

    private Duration pause() {
        Duration longest = traffic.idleTimeout(connection.tuple).multipliedBy(9).dividedBy(10);
        return switch (habit) {
            case SHORT -> dice.millis(10, 1_500);
            case BUSY -> dice.millis(300, 2_500);
            case IDLE -> dice.between(longest.dividedBy(dice.percent(50) ? 10 : 1), longest);
            case SERVER_PUSH, HALF_CLOSED -> dice.millis(1_000, 8_000);
            case DATAGRAMS -> dice.millis(300, 4_000);
        };
    }

    private boolean isCoveredWhileYoung() {
        return sourceNat.filter(SourceNatConnection::isCoveredWhileYoung).isPresent();
    }

    /** Sends a packet of the client through the node that its route selects. */
    Fate request(int flags) {
        var routes = new SimRoutes(world);
        if (wanders && (world.now() >= establishedAt || isCoveredWhileYoung())) {
            List<SimNode> nodes = routes.towards(connection.tuple.vip());
            return nodes.isEmpty() ? new Fate.NoRoute() : request(dice.pick(nodes), flags);
        }
        return routes.towards(connection.tuple.vip(), flowHash)
                .map(node -> request(node, flags))
                .orElseGet(Fate.NoRoute::new);
    }

    private Fate request(SimNode node, int flags) {
        exceededIdleTimeout |= world.now() - deliveredAt
                > traffic.idleTimeout(connection.tuple).toNanos();
        boolean first = connection.socket().isEmpty();
        Fate fate = connection.request(node, flags);
        sourceNat.ifPresent(it -> it.onRequest(node));
        if (fate instanceof Fate.Delivered) {
            if (world.now() >= establishedAt && !outlivedItsSlot && dice.percent(habit == Habit.IDLE ? 100 : 25)) {
                outlivedItsSlot = connection.hasOutlivedItsSlot(node);
            }
            deliveredAt = world.now();
            traffic.affinity.onRequest(connection, first);
        }
        return fate;
    }

    /** Ends the connection in one of the usual ways. Its last packets are checked too, but not retransmitted. */
    private void close() {
        finishing = true;
        sourceNat.ifPresent(SourceNatConnection::close);
        int ending = habit == Habit.DATAGRAMS ? 0 : dice.below(10);
        switch (ending) {
            // The client vanishes.
            case 0 -> endIntact();
            case 1 -> closeWith(List.of(() -> request(RST | ACK)));
            case 2 -> closeWith(List.of(() -> connection.reply(RST | ACK)));
            case 3, 4, 5 ->
                closeWith(List.of(() -> connection.reply(FIN | ACK), this::closeByClient, () -> connection.reply(ACK)));
            default -> closeWith(List.of(this::closeByClient, () -> connection.reply(FIN | ACK), () -> request(ACK)));
        }
    }

    private void closeWith(List<Supplier<Fate>> packets) {
        Fate fate = packets.getFirst().get();
        if (fate instanceof Fate.Misdelivered(String how)) {
            broken(how);
        } else if (!(fate instanceof Fate.Delivered)) {
            endIntact();
        } else if (packets.size() > 1) {
            world.scheduler.after(MEMBER_DELAY, () -> closeWith(packets.subList(1, packets.size())));
        } else {
            endIntact();
            sourceNat.ifPresent(SourceNatConnection::onClosed);
            traffic.onPortFree(connection.tuple);
        }
    }

    private Fate closeByClient() {
        return request(habit == Habit.HALF_CLOSED ? ACK : FIN | ACK);
    }

    /** Requires a round trip through every node that attracts the VIP, and closes. The cluster must have converged. */
    void finish() {
        if (finishing) {
            return;
        }
        if (over || world.now() < establishedAt) {
            endUnestablished();
            return;
        }
        finishing = true;
        drops = 0;
        finishThrough(new SimRoutes(world).towards(connection.tuple.vip()));
    }

    private void finishThrough(List<SimNode> nodes) {
        if (over) {
            return;
        }
        if (nodes.isEmpty()) {
            close();
            return;
        }
        Fate fate = request(nodes.getFirst(), ACK);
        fate = fate instanceof Fate.Delivered ? connection.reply(ACK) : fate;
        if (fate instanceof Fate.Delivered) {
            finishThrough(nodes.subList(1, nodes.size()));
        } else if (fate instanceof Fate.Misdelivered
                || ++drops >= DROPS_MAX
                || exclusion().isPresent()) {
            broken("in a converged cluster: " + fate);
        } else {
            world.scheduler.after(RETRANSMISSION, () -> finishThrough(nodes));
        }
    }

    ClientConnection.Tuple tuple() {
        return connection.tuple;
    }

    boolean isOver() {
        return over;
    }

    /** Returns true if no exclusion applies so far. */
    boolean isCovered() {
        return exclusion().isEmpty();
    }

    private Optional<Exclusions.Reason> exclusion() {
        ClientConnection.Socket socket = connection.socket().orElseThrow();
        return traffic.exclusions
                .find(openedAt, socket.host(), socket.peer(), habit == Habit.DATAGRAMS, connection.isTracked())
                .or(() -> Optional.of(Exclusions.Reason.IDLE_TIMEOUT).filter(_ -> exceededIdleTimeout))
                .or(() -> Optional.of(Exclusions.Reason.NODE_CUT_OFF).filter(_ -> connection.passedCutOffNode()))
                .or(() -> Optional.of(Exclusions.Reason.UNPROTECTED).filter(_ -> handshakeMoved))
                .or(() -> Optional.of(Exclusions.Reason.POOL_REFILLED)
                        .filter(_ -> habit == Habit.DATAGRAMS
                                && !connection.hasSourceNat()
                                && traffic.exclusions.wasRefilledSince(socket.host(), openedAt)))
                .or(() -> sourceNat
                        .filter(SourceNatConnection::hasLostItsListener)
                        .map(_ -> Exclusions.Reason.CUT_BY_OPERATOR))
                .or(() ->
                        sourceNat.filter(SourceNatConnection::wasUnprotected).map(_ -> Exclusions.Reason.UNPROTECTED));
    }

    private void endIntact() {
        if (world.now() < establishedAt && !isCoveredWhileYoung()) {
            // It could have broken without an excuse, so it has checked nothing.
            endUnestablished();
            return;
        }
        exclusion()
                .ifPresentOrElse(
                        reason -> end(() -> world.coverage.countExcused(reason)), () -> end(this::countChecked));
    }

    private void countChecked() {
        world.coverage.count(Measure.CONNECTIONS);
        if (outlivedItsSlot) {
            world.coverage.count(Measure.OUTLIVED_SLOT);
        }
        if (traffic.exclusions.hadFaultSince(establishedAt)) {
            world.coverage.count(Measure.THROUGH_FAULT);
        }
    }

    private void endUnestablished() {
        end(world.coverage::countNotEstablished);
    }

    /** Ends the connection, which must have an excuse for that. */
    void broken(String how) {
        if (over) {
            return;
        }
        traffic.exclusions.refresh();
        if (world.now() < establishedAt && !(isCoveredWhileYoung() && isCovered())) {
            endUnestablished();
            return;
        }
        Exclusions.Reason reason = exclusion()
                .or(() -> Optional.of(Exclusions.Reason.NODE_CUT_OFF)
                        .filter(_ -> connection
                                .lastNode()
                                .filter(traffic.exclusions::isCutOff)
                                .isPresent()))
                .orElseThrow(() -> new InvariantViolation(
                        Invariant.ESTABLISHED_CONNECTIONS_SURVIVE,
                        "%s connection %s to %s, opened at %d ms, breaks at %d ms: %s; last packets: %s"
                                .formatted(
                                        habit,
                                        connection.tuple,
                                        connection.socket().orElseThrow(),
                                        openedAt / 1_000_000,
                                        world.now() / 1_000_000,
                                        how,
                                        connection.history())));
        world.coverage.countBroken(reason);
        end(() -> world.coverage.countExcused(reason));
    }

    private void end(Runnable count) {
        if (!over) {
            over = true;
            sourceNat.filter(it -> !it.isReset()).ifPresent(SourceNatConnection::close);
            count.run();
        }
    }

    private void after(Duration delay, Runnable step) {
        world.scheduler.after(delay, () -> {
            if (!over && !finishing) {
                step.run();
            }
        });
    }
}
