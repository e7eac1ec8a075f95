package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.FIN;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Plays one connection from its SYN to its end, and checks {@link Invariant#ESTABLISHED_CONNECTIONS_SURVIVE} for it. */
final class ConnectionScript {

    private static final Duration RETRANSMISSION = Duration.ofSeconds(1);
    private static final Duration MEMBER_DELAY = Duration.ofNanos(500_000);

    /** The time in which a controller passes on a withheld SYN-ACK. */
    private static final Duration PASS_ON_MAX = Duration.ofMillis(10);

    private static final int SYN_ATTEMPTS = 4;
    private static final List<Integer> SIZES = List.of(300, SimPorts.MTU);

    /** The deadline: this many consecutive attempts must not fail without an excuse. */
    private static final int FAILURES_MAX = 3;

    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final long NOT_YET = Long.MAX_VALUE / 2;

    private final World world;
    private final ConnectionTraffic traffic;
    private final ClientConnection connection;
    private final Habit habit;
    private final SeededRandom dice;
    /** True if each packet takes a random route, as with per-packet load balancing or frequent rehashing. */
    private final boolean wanders;

    private final Distance client;
    private final SeededRandom jitter;
    private final int flowHash;
    private final long openedAt;
    private final long endsAt;
    private final boolean firstUseOfPort;
    private Optional<SourceNatConnection> sourceNat = Optional.empty();
    private Optional<RetriedHandshake> retries = Optional.empty();
    private boolean synAcked;
    private long establishedAt = NOT_YET;
    private Optional<BreakExcuses> excuses = Optional.empty();
    private boolean handshakeMoved;
    private boolean outlivedItsSlot;
    private int failures;
    private boolean resetByServer;
    private boolean finishing;
    private boolean over;
    private Runnable latestFrame = () -> {};

    ConnectionScript(
            World world,
            ConnectionTraffic traffic,
            ClientConnection.Tuple tuple,
            Habit habit,
            Duration lifetime,
            SeededRandom dice) {
        this.world = world;
        this.traffic = traffic;
        this.connection = new ClientConnection(world, tuple);
        this.habit = habit;
        this.dice = dice;
        this.client = Distance.ofClient(world, dice);
        this.jitter = dice.fork("jitter");
        this.wanders = dice.percent(40);
        this.flowHash = dice.below(Integer.MAX_VALUE);
        this.firstUseOfPort = !traffic.hasUsed(tuple);
        this.openedAt = world.now();

        this.endsAt = openedAt + lifetime.toNanos();
    }

    void open(int attempt) {
        world.sourceNat.onOpen(connection.requestTuple());
        if (connection.isTcp()) {
            retries = Optional.of(new RetriedHandshake(world, connection, jitter, this::onPassedSynAck));
        }
        sendFirst(attempt);
    }

    private void sendFirst(int attempt) {
        excuses.ifPresent(BreakExcuses::close);
        excuses = Optional.empty();
        connection.restart();
        Fate fate = request(habit == Habit.DATAGRAMS ? ACK : SYN);
        Runnable syn = latestFrame;
        if (!(fate instanceof Fate.Delivered)) {
            retry(attempt, fate, true);
            return;
        }
        Optional<Excuse> outage = new OutageExcuses(world, connection).find(fate, false);
        Duration toMember = roundTrip(false);
        if (connection.isTcp() && toMember.plus(roundTrip(true)).compareTo(RETRANSMISSION) > 0) {
            after(RETRANSMISSION, syn);
        }
        ClientConnection.Socket socket = connection.socket().orElseThrow();
        Optional<RetriedHandshake> contested = retries.filter(_ -> connection.hasSourceNat());
        contested.ifPresent(RetriedHandshake::onAccepting);
        after(MEMBER_DELAY.plus(toMember), () -> {
            if (synAcked) {
                contested.ifPresent(handshake -> handshake.sendLate(socket));
                return;
            }
            Fate response = reply(SYN | ACK);
            if (contested.isPresent() && response instanceof Fate.Dropped) {
                unlessSynAcked(PASS_ON_MAX, () -> retry(attempt, response, false));
            } else if (!(response instanceof Fate.Delivered) || losesSynAck()) {
                retry(attempt, response, false);
            } else {
                if (attempt == 1) {
                    outage.ifPresentOrElse(
                            excuse -> world.coverage.countOutage(excuse, false),
                            () -> world.coverage.count(Measure.DEADLINES));
                }
                onSynAck();
            }
        });
    }

    private boolean losesSynAck() {
        return dice.percent(8);
    }

    private void onPassedSynAck(SimNode node, ClientConnection.Socket socket) {
        if (synAcked || over || finishing) {
            return;
        }
        if (connection.socket().filter(socket::equals).isEmpty() || excuses.isEmpty()) {
            excuses.ifPresent(BreakExcuses::close);
            connection.continueWith(node, socket);
            excuses = Optional.of(new BreakExcuses(world, connection, isUnambiguous()));
            world.sourceNat.onTranslated(node, connection);
        }
        world.coverage.count(Measure.RETRIED_HANDSHAKES);
        onSynAck();
    }

    private void onSynAck() {
        synAcked = true;
        Duration toClient = roundTrip(true);
        retries.ifPresent(RetriedHandshake::onAccepted);
        stopRetries();
        if (connection.hasSourceNat()) {
            sourceNat = Optional.of(new SourceNatConnection(world, this, connection, isUnambiguous()));
            if (connection.isTcp() && toClient.isPositive()) {
                world.coverage.count(Measure.SLOW_HANDSHAKES);
                world.sourceNat.onSynAck(connection, toClient);
            }
        }
        after(dice.millis(1, 100).plus(toClient), this::completeHandshake);
    }

    private void stopRetries() {
        retries.ifPresent(RetriedHandshake::close);
        retries = Optional.empty();
    }

    /** Returns what the distance of one end adds to its next response. */
    private Duration roundTrip(boolean ofClient) {
        return (ofClient ? client : Distance.ofMember(world, connection.host())).roundTrip(jitter);
    }

    /** Lets one end respond to a controller's packet. */
    void respond(boolean asClient, Runnable response) {
        Duration time = roundTrip(asClient);
        if (time.isZero()) {
            response.run();
        } else {
            world.scheduler.after(time, response);
        }
    }

    private void onSent() {
        latestFrame = connection.takeRepetition();
        client.repetition().ifPresent(delay -> world.scheduler.after(delay, latestFrame));
    }

    /**
     * Plans the client's next attempt.
     *
     * @param ofRequest false if the member's response has not arrived
     */
    private void retry(int attempt, Fate fate, boolean ofRequest) {
        if (!(fate instanceof Fate.Delivered)) {
            onFailure(fate).filter(_ -> attempt == 1).ifPresent(excuse -> world.coverage.countOutage(excuse, true));
        }
        if (fate instanceof Fate.Dropped && failures > 0) {
            world.sourceNat.onSynDropped(connection, () -> failures--);
        }
        boolean reset = connection.isRefused(fate);
        boolean translated = connection.hasSourceNat();
        if (ofRequest && translated && (fate instanceof Fate.NoResponse || fate instanceof Fate.Banned)) {
            retries.ifPresent(handshake -> handshake.onFailed(reset));
        }
        unlessSynAcked(RETRANSMISSION, () -> {
            boolean refused = retries.filter(RetriedHandshake::takeRefusal).isPresent() || (reset && !translated);
            if (attempt >= SYN_ATTEMPTS) {
                retries.filter(_ -> !refused).ifPresent(RetriedHandshake::onTimeout);
                endUnestablished();
            } else if (failures > 0 && refused) {
                reconnect(attempt + 1);
            } else {
                sendFirst(attempt + 1);
            }
        });
    }

    private void unlessSynAcked(Duration delay, Runnable step) {
        after(delay, () -> {
            if (!synAcked) {
                step.run();
            }
        });
    }

    /** A client does not retransmit a SYN that the server's host has answered. Its next attempt has another port. */
    private void reconnect(int attempt) {
        endUnestablished();
        ConnectionScript next =
                traffic.addFromNewPort(connection.tuple, habit, Duration.ofNanos(endsAt - openedAt), dice);
        next.failures = failures;
        next.open(attempt);
    }

    /** Checks the deadline after a packet without a response, and returns the excuse if there is one. */
    private Optional<Excuse> onFailure(Fate fate) {
        if (fate instanceof Fate.Lost) {
            // It is only late. Chance must not decide a deadline.
            return Optional.empty();
        }
        Optional<Excuse> excuse =
                new OutageExcuses(world, connection).find(fate, establishedAt != NOT_YET || followsEarlierEntry(fate));
        failures = excuse.isPresent() ? 0 : failures + 1;
        if (failures >= FAILURES_MAX) {
            if (fate instanceof Fate.Banned || fate instanceof Fate.TooLarge) {
                throw violation(
                        Invariant.TRAFFIC_AVOIDS_BAD_PATHS,
                        "fails %d times through %s: %s".formatted(failures, connection.path(), fate));
            }
            // Even a flow that may break must leave a dead server.
            if (establishedAt == NOT_YET || isCovered() || (fate instanceof Fate.NoResponse && !connection.isTcp())) {
                throw violation(
                        Invariant.BEST_NODE_SERVES,
                        "fails %d times through %s: %s".formatted(failures, connection.path(), fate));
            }
            broken("it stalls");
        }
        return excuse;
    }

    private boolean followsEarlierEntry(Fate fate) {
        return fate instanceof Fate.NoResponse && connection.isTracked() && traffic.mayLookOpen(connection.tuple);
    }

    private boolean isUnambiguous() {
        // A listener with a tunnel fallback sends unknown packets there instead of relaying them.
        return firstUseOfPort && connection.hasOneHandshake() && !world.settings.has(Trait.OVERFLOW);
    }

    private void completeHandshake() {
        sourceNat.ifPresent(SourceNatConnection::onHandshake);
        Fate fate = request(ACK);
        if (fate instanceof Fate.Dropped || fate instanceof Fate.Misdelivered) {
            broken("its handshake does not complete");
            return;
        }
        if (!(fate instanceof Fate.Delivered)) {
            endUnestablished();
            return;
        }
        SeededRandom sizes = dice.fork("sizes");
        connection.setSizes(sizes.pick(SIZES), sizes.pick(SIZES));
        // The node of an earlier datagram has a rival flow, which it copies when its fault ends.
        handshakeMoved = habit == Habit.DATAGRAMS
                ? connection.hasSourceNat()
                        && !connection.hasOneHandshake()
                        && !world.faults.isUndisturbedSince(openedAt)
                : !connection.hasSourceNat() && connection.isTracked() && !connection.isAtNodeOfSyn();
        failures = 0;
        excuses.orElseThrow().onHandshake();
        establishedAt = world.now() + ExpectedCopies.COPY_TIME.toNanos();
        // A reused port can still have an entry, whose member the client's affinity no longer names.
        if (firstUseOfPort) {
            traffic.affinity.onEstablished(connection);
        }
        after(dice.millis(1, 50), () -> exchange(habit == Habit.HALF_CLOSED ? FIN | ACK : ACK));
    }

    /** Sends one packet in each direction, and plans the next step. */
    private void exchange(int flags) {
        boolean serverFirst = habit == Habit.SERVER_PUSH || (habit == Habit.HALF_CLOSED && flags == ACK);
        Fate fate = serverFirst ? reply(ACK) : request(flags);
        if (fate instanceof Fate.Delivered) {
            fate = serverFirst ? request(flags) : reply(ACK);
        }

        switch (fate) {
            case Fate.Delivered _ -> {
                failures = 0;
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
            when world.now() >= establishedAt && mustHoldLease() && isCovered() ->
                broken("the switches drop a packet for the primary");
            case Fate.Dropped _, Fate.NoRoute _, Fate.NoResponse _, Fate.Lost _, Fate.TooLarge _, Fate.Banned _ -> {
                var _ = onFailure(fate);
                after(RETRANSMISSION, () -> exchange(flags));
            }
        }
    }

    private Duration pause() {
        Duration longest = Collections.min(
                List.of(SILENCE_MAX, connection.idleTimeout().multipliedBy(9).dividedBy(10)));
        return switch (habit) {
            case SHORT -> dice.millis(10, 1_500);
            case BUSY -> dice.millis(300, 2_500);
            case IDLE -> dice.between(longest.dividedBy(dice.percent(50) ? 10 : 1), longest);
            case SERVER_PUSH, HALF_CLOSED -> dice.millis(1_000, 8_000);
            case DATAGRAMS -> dice.millis(300, 4_000);
        };
    }

    private boolean mustHoldLease() {
        return PrimaryChecks.admittedHost(world.latest()).isPresent() && world.faults.isUndisturbedSince(world.now());
    }

    private boolean isCoveredWhileYoung() {
        return sourceNat.filter(SourceNatConnection::isCoveredWhileYoung).isPresent();
    }

    /** Sends a packet of the client through the node that its route selects. */
    Fate request(int flags) {
        var routes = new SimRoutes(world);
        if (wanders && (world.now() >= establishedAt || isCoveredWhileYoung())) {
            List<SimNode> nodes = routes.towards(connection.tuple.vip());
            return request(nodes.isEmpty() ? Optional.empty() : Optional.of(dice.pick(nodes)), flags);
        }
        return request(routes.towards(connection.tuple.vip(), flowHash), flags);
    }

    private Fate request(Optional<SimNode> via, int flags) {
        boolean first = excuses.isEmpty();
        Fate fate = connection.send(via, flags);
        onSent();
        requireSoundPort();
        via.ifPresent(node -> sourceNat.ifPresent(it -> it.onRequest(node)));
        if (fate instanceof Fate.Delivered) {
            if (first) {
                excuses = Optional.of(new BreakExcuses(world, connection, isUnambiguous()));
            }
            if (world.now() >= establishedAt && !outlivedItsSlot && dice.percent(habit == Habit.IDLE ? 100 : 25)) {
                outlivedItsSlot = connection.hasOutlivedItsSlot(via.orElseThrow());
            }
        }
        if (fate instanceof Fate.Delivered || fate instanceof Fate.NoResponse) {
            traffic.affinity.onRequest(connection, first);
            if (first && connection.hasSourceNat()) {
                world.sourceNat.onTranslated(connection.translator(), connection);
            }
        }
        excuses.ifPresent(it -> it.onPacket(true, fate));
        return fate;
    }

    /** Sends a packet of the member. */
    Fate reply(int flags) {
        resetByServer |= (flags & RST) != 0;
        Fate fate = connection.respond(flags);
        onSent();
        requireSoundPort();
        excuses.orElseThrow().onPacket(false, fate);
        return fate;
    }

    private void requireSoundPort() {
        if (new PathExcuses(world, connection).meetsAvoidableLoss()) {
            throw violation(
                    Invariant.TRAFFIC_AVOIDS_BAD_PATHS,
                    "still passes the lossy port of " + connection.path().getFirst());
        }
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
            case 2 -> closeWith(List.of(() -> reply(RST | ACK)));
            case 3, 4, 5 -> closeWith(List.of(() -> reply(FIN | ACK), this::closeByClient, () -> reply(ACK)));
            default -> closeWith(List.of(this::closeByClient, () -> reply(FIN | ACK), () -> request(ACK)));
        }
    }

    private void closeWith(List<Supplier<Fate>> packets) {
        Fate fate = packets.getFirst().get();
        if (fate instanceof Fate.Misdelivered(String how)) {
            broken(how);
        } else if (!(fate instanceof Fate.Delivered)) {
            endIntact();
        } else if (packets.size() > 1) {
            Duration delay = MEMBER_DELAY.plus(roundTrip(connection.wasReply()));
            world.scheduler.after(delay, () -> closeWith(packets.subList(1, packets.size())));
        } else {
            endIntact();
            sourceNat.ifPresent(SourceNatConnection::onClosed);
            traffic.onPortFree(connection.tuple, dice);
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
        failures = 0;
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
        Fate fate = request(Optional.of(nodes.getFirst()), ACK);
        fate = fate instanceof Fate.Delivered ? reply(ACK) : fate;
        if (fate instanceof Fate.Delivered) {
            finishThrough(nodes.subList(1, nodes.size()));
        } else if (fate instanceof Fate.Misdelivered || ++failures >= FAILURES_MAX || excuse().isPresent()) {
            broken("in a converged cluster: " + fate);
        } else {
            world.scheduler.after(RETRANSMISSION, () -> finishThrough(nodes));
        }
    }

    /** Notes that a node has given this connection's source port to another. */
    void onSourcePortTaken(SimNode node) {
        excuses.orElseThrow().onSourcePortTaken(node);
    }

    /** Returns true if its end may have passed no switch that tracked it. */
    boolean mayLookOpen() {
        return over
                && !connection.hasSourceNat()
                && (habit == Habit.HALF_CLOSED
                        || wanders
                        || (resetByServer && connection.replyNextHop().isEmpty()));
    }

    ClientConnection.Tuple tuple() {
        return connection.tuple;
    }

    boolean isOver() {
        return over;
    }

    /** Returns true if no excuse applies now. */
    boolean isCovered() {
        return excuse().isEmpty();
    }

    /** Returns true if no fault has put it at risk. */
    boolean wasSafe() {
        return excuses.orElseThrow().wasSafe();
    }

    private Optional<Excuse> excuse() {
        return excuses.orElseThrow().find().or(() -> Optional.of(Excuse.NO_COPY).filter(_ -> handshakeMoved));
    }

    private void endIntact() {
        if (world.now() < establishedAt && !isCoveredWhileYoung()) {
            // It could have broken without an excuse, so it has checked nothing.
            endUnestablished();
            return;
        }
        excuse().or(excuses.orElseThrow()::findAny)
                .ifPresentOrElse(
                        excuse -> end(() -> world.coverage.countExcused(excuse, false)), () -> end(this::countChecked));
    }

    private void countChecked() {
        world.coverage.count(Measure.CONNECTIONS);
        if (outlivedItsSlot) {
            world.coverage.count(Measure.OUTLIVED_SLOT);
        }
        if (world.timeline.since(Condition.OfCluster.TROUBLED, establishedAt)) {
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

        if (world.now() < establishedAt && !(isCoveredWhileYoung() && isCovered())) {
            endUnestablished();
            return;
        }
        if (connection.isTcp()
                && SharedOutage.isOnlyFaultSince(world, establishedAt)
                && !excuse().equals(Optional.of(Excuse.IDLE_TIMEOUT))) {
            throw violation(Invariant.SHARED_FAULTS_END_NO_CONNECTION, "breaks: " + how);
        }
        if (world.timeline.holds(Condition.OfCluster.NO_BREAK_EXPECTED)
                && !world.timeline.since(Condition.OfHost.STOPPED.of(connection.host()), openedAt)
                && !world.timeline.between(Condition.OfCluster.FAULT_CHANGES, openedAt, establishedAt)) {
            throw violation(
                    Invariant.ESTABLISHED_CONNECTIONS_SURVIVE, "breaks although the plan expects no break: " + how);
        }
        Excuse excuse =
                excuse().orElseThrow(() -> violation(Invariant.ESTABLISHED_CONNECTIONS_SURVIVE, "breaks: " + how));
        end(() -> world.coverage.countExcused(excuse, true));
    }

    private InvariantViolation violation(Invariant invariant, String what) {
        return new InvariantViolation(
                invariant,
                "%s connection %s to %s, opened at %d ms, %s; last packets: %s"
                        .formatted(
                                establishedAt == NOT_YET ? "new" : habit,
                                connection.tuple,
                                connection.socket().map(String::valueOf).orElse("no member"),
                                world.millis(openedAt),
                                what,
                                connection.history()));
    }

    private void end(Runnable count) {
        if (!over) {
            over = true;
            stopRetries();
            excuses.ifPresent(BreakExcuses::close);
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
