package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.FlatSocket;
import io.quorumlb.testing.SeededTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Real sockets on random hosts, with random ends, odd packets, VIP moves and controller restarts. Afterwards every open
 * socket works, and every node counts the member's sockets. {@code -Dsockets.firstSeed=N} runs other seeds.
 */
public class RandomSocketsPacketsTest extends SocketsFixture {
    private static final int STEPS = 30;
    private static final int OPEN_MIN = 3;
    private static final int TIME_WAIT_MAX = 4096;

    private enum Step {
        OPEN,
        TRANSFER,
        MOVE_VIP,
        STOP_CONTROLLER,
        START_CONTROLLERS,
        HALF_CLOSE,
        CLOSE,
        STRAY_RESET,
        STRAY_RESET_WITHOUT_CONTROLLER,
        STRAY_FIN,
        STRAY_SYN,
        STRAY_ACK
    }

    /** The ways in which one end closes a connection. */
    private enum Closing {
        /** The other end closes too. */
        ORDERLY,
        /** The same, but the FIN is lost until it has been repeated. */
        REPEATED_FIN,
        /** The other end loses all packets, and then vanishes. */
        UNANSWERED_FIN,
        RESET,
        /** The reset is lost before it reaches a node, and the other end closes later. */
        VANISH,
        BOTH_VANISH
    }

    /** A connection that both ends still use, in one direction at least. */
    private static final class Live {
        private final Pair pair;
        private final int opener;

        /** The ends that have sent a FIN. */
        private final Set<End> shut = EnumSet.noneOf(End.class);

        /** Those, and the ends for which a stray FIN has passed. Invariant: one at most. */
        private final Set<End> fins = EnumSet.noneOf(End.class);

        Live(Pair pair, int opener) {
            this.pair = pair;
            this.opener = opener;
        }

        FlatSocket socket(End end) {
            return pair.socket(end);
        }
    }

    private final List<String> history = new ArrayList<>();
    private final List<Live> live = new ArrayList<>();
    private final SortedSet<Integer> stopped = new TreeSet<>();
    private final Random random = new Random();
    private int vipNode = 1;

    /** A connection may have ended without a packet that a controller has seen, so it looks like an idle one. */
    private boolean endedSilently;

    @SeededTest(20)
    void stateFollowsTheSockets(long number) throws DatapathException {
        long seed = Long.getLong("sockets.firstSeed", 0) + number;
        // The first values of neighbouring seeds are alike.
        random.setSeed(new Random(seed).nextLong());
        try {
            run();
        } catch (AssertionError failed) {
            net.nodes().stream()
                    .filter(node -> !stopped.contains(node.number()))
                    .forEach(node -> node.nat()
                            .copies()
                            .forEach(copy -> history.add("node %d has %s".formatted(node.number(), copy))));
            throw new AssertionError(
                    "seed %d: %s after%n%s".formatted(seed, failed.getMessage(), String.join("\n", history)), failed);
        }
    }

    private void run() throws DatapathException {
        family = pick(List.of(IpFamily.values()));
        serveFrom(pick(servers()));
        history.add("%s to %s".formatted(family, member.name()));
        // The test advances only the controllers' clocks, so closed sockets must go sooner.
        member.namespace().run("sysctl", "-qw", "net.ipv4.tcp_fin_timeout=1", "net.ipv4.tcp_orphan_retries=2");
        limitTimeWaitSockets(TIME_WAIT_MAX);
        awaitCounted(0);
        for (int step = 0; step < STEPS; step++) {
            take(live.size() < OPEN_MIN ? Step.OPEN : pick(List.of(Step.values())));
        }
        startControllers();

        awaitCountsOfSockets();
        for (FlatNode node : net.nodes()) {
            moveVip(node.number());
            live.forEach(this::transfer);
        }
        for (Live connection : List.copyOf(live)) {
            close(connection, pick(List.of(End.values())), Closing.ORDERLY);
        }
        awaitCountsOfSockets();
    }

    private void awaitCountsOfSockets() {
        history.add("await %d connections".formatted(live.size()));
        Callable<Boolean> equal = () -> counts().stream().allMatch(count -> count == live.size())
                && memberSockets().size() == live.size();
        Callable<String> state = () -> "the nodes count %s, and the member has %s".formatted(counts(), memberSockets());
        awaitSkipping(
                endedSilently ? TOWARDS_IDLE_TIMEOUT : BETWEEN_CHECKS,
                () -> live.forEach(this::transfer),
                equal,
                state);
    }

    private void take(Step step) throws DatapathException {
        int node = 1 + random.nextInt(3);
        End end = pick(List.of(End.values()));
        int sequence = random.nextInt();
        if (step == Step.OPEN) {
            FlatHost client = pick(Stream.concat(Stream.of(net.client(), net.farClient()), servers().stream())
                    .toList());
            live.add(new Live(open(client), vipNode));
            history.add("OPEN %d from %s".formatted(live.getLast().pair.port(), client.name()));
            if (random.nextBoolean() && stopped.isEmpty()) {
                awaitOpenCopies(live.getLast());
            }
            return;
        }
        Live connection = pick(live);
        history.add("%s: node %d, %s of %d".formatted(step, node, end, connection.pair.port()));
        switch (step) {
            case OPEN, TRANSFER -> transfer(connection);
            case MOVE_VIP -> {
                vipNode = node;
                moveVip(node);
            }
            case STOP_CONTROLLER -> {
                stopped.add(node);
                net.node(node).stopController();
            }
            case START_CONTROLLERS -> startControllers();
            case HALF_CLOSE -> {
                if (!connection.fins.contains(end.other()) && connection.shut.add(end)) {
                    connection.fins.add(end);
                    connection.socket(end).shutDown();
                }
            }
            case CLOSE -> close(connection, end, pick(List.of(Closing.values())));
            case STRAY_RESET -> {
                startControllers();
                awaitOpenCopies(connection);
                surviveStrayReset(connection.pair, connection.socket(end), sequence);
            }
            case STRAY_RESET_WITHOUT_CONTROLLER -> {
                startControllers();
                awaitOpenCopies(connection);
                net.node(node).stopController();
                passStray(connection.pair, connection.socket(end), TcpHeader.RST, sequence);
                install(net.node(node));
                awaitOpenCopies(connection);
            }
            case STRAY_FIN -> {
                // With FINs in both directions, only data shows that an idle connection lives.
                if (!connection.fins.contains(end.other())) {
                    connection.fins.add(end);
                    connection.socket(end).sendStray(TcpHeader.FIN | TcpHeader.ACK, sequence);
                }
            }
            case STRAY_SYN -> {
                // A node without the connection would open another.
                if (vipNode != connection.opener) {
                    startControllers();
                    awaitOpenCopies(connection);
                }
                connection
                        .socket(end)
                        .sendStray(end == End.CLIENT ? TcpHeader.SYN : TcpHeader.SYN | TcpHeader.ACK, sequence);
            }
            case STRAY_ACK -> connection.socket(end).sendStray(TcpHeader.ACK, sequence);
        }
    }

    private static void awaitOpenCopies(Live connection) {
        awaitEverywhere(connection.pair.port(), copy -> !copy.isClosed());
    }

    private void transfer(Live connection) {
        for (End end : End.values()) {
            if (!connection.shut.contains(end)) {
                assertEquals(
                        FlatHost.OK,
                        connection.socket(end).transferTo(connection.socket(end.other()), 1 + random.nextInt(50_000)),
                        "from the %s of %d".formatted(end, connection.pair.port()));
            }
        }
    }

    private void close(Live connection, End end, Closing closing) {
        history.add("  %s of %d closes: %s".formatted(end, connection.pair.port(), closing));
        live.remove(connection);
        endedSilently |= closing == Closing.BOTH_VANISH || !connection.shut.isEmpty() || stopped.contains(vipNode);
        if (connection.shut.contains(End.MEMBER)) {
            // A stray reset makes the nodes forget that FIN, so only a probe finds the end. Each probe restarts
            // TIME_WAIT, and on the test's clock the next one comes before that has ended.
            limitTimeWaitSockets(0);
        }
        FlatSocket first = connection.socket(end);
        FlatSocket second = connection.socket(end.other());
        switch (closing) {
            case ORDERLY, REPEATED_FIN, UNANSWERED_FIN -> {
                int lost = second.lost();
                if (closing != Closing.ORDERLY) {
                    second.startLosing();
                }
                first.close();
                if (closing == Closing.REPEATED_FIN) {
                    Conditions.await(() -> connection.shut.contains(end) || second.lost() > lost);
                    second.stopLosing();
                }
                if (closing == Closing.UNANSWERED_FIN) {
                    second.vanish();
                } else {
                    // A simultaneous close would leave both ends in TIME_WAIT, which the test's clock cannot outlast.
                    assertEquals("EOFError", second.read(1));
                    second.close();
                }
            }
            case RESET -> first.reset();
            case VANISH -> {
                first.vanish();
                second.close();
            }
            case BOTH_VANISH -> List.of(first, second).forEach(FlatSocket::vanish);
        }
    }

    private void limitTimeWaitSockets(int sockets) {
        member.namespace().run("sysctl", "-qw", "net.ipv4.tcp_max_tw_buckets=" + sockets);
    }

    private void startControllers() throws DatapathException {
        for (int node : stopped) {
            install(net.node(node));
        }
        stopped.clear();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
