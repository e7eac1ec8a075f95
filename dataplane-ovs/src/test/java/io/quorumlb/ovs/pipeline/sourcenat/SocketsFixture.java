package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.FlatSocket;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/**
 * A pool of one member, whose sockets the test operates like the client's. Any host can be either. Replies go to the node
 * whose source address they have.
 */
abstract class SocketsFixture extends ThreeNodeFixture {
    static final Duration BETWEEN_CHECKS = Duration.ofSeconds(160);

    /** Three such steps exceed the silence after which any connection is checked. */
    static final Duration TOWARDS_IDLE_TIMEOUT = Duration.ofMinutes(32);

    private static final int TCP_LISTENER = 1;
    private static int nextMemberPort = 9000;

    final int memberPort = nextMemberPort++;
    private final List<Pair> opened = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set by serveFrom
    FlatHost member;

    @SuppressWarnings("NullAway.Init") // set by serveFrom
    ServedPool served;

    enum End {
        CLIENT,
        MEMBER;

        End other() {
            return this == CLIENT ? MEMBER : CLIENT;
        }
    }

    /** Both ends of a connection, with the port that the client sees. */
    record Pair(FlatSocket client, FlatSocket member, int port) {
        FlatSocket socket(End end) {
            return end == End.CLIENT ? client : member;
        }

        void assertWorks(int bytes) {
            assertEquals(FlatHost.OK, client.transferTo(member, bytes), "to the member of " + port);
            assertEquals(FlatHost.OK, member.transferTo(client, bytes), "to the client of " + port);
        }
    }

    /** Returns the hosts that can be members. */
    static List<FlatHost> servers() {
        return Stream.concat(net.members().stream(), net.nodes().stream().map(FlatNode::host))
                .toList();
    }

    /** Installs the pool on all nodes, and gives the VIP to node 1. */
    void serveFrom(FlatHost host) throws DatapathException {
        serveFrom(host, host);
    }

    /** The same for a member that forwards its port to the host with the sockets. */
    void serveFrom(FlatHost host, FlatHost sockets) throws DatapathException {
        member = sockets;
        sockets.listen(memberPort);
        int number = servers().indexOf(host) % 3 + 1;
        ServedMember plain = pool(number).members().getFirst();
        boolean isNode = !net.members().contains(host);
        IpAddress address = isNode ? FlatFixture.node(family, number) : plain.address();
        Optional<MacAddress> mac = isNode ? Optional.of(FlatFixture.nodeMac(number)) : plain.mac();
        served = pool(1).with(List.of(new ServedMember(MEMBER_1, address, memberPort, FlatFixture.SEGMENT, mac)));
        for (FlatNode node : net.nodes()) {
            install(node);
            neighbours().forEach(other -> other.steer(FlatFixture.gateway(family, node.number()), node.number()));
        }
        moveVip(1);
    }

    /** Also starts the node's controller, if it is stopped. */
    void install(FlatNode node) throws DatapathException {
        node.redirect(new TreeSet<>(List.of(FlatFixture.gateway(family, 1))));
        node.install(TrackingFixture.intent(node.number(), listeners(POOL), List.of(served)));
    }

    void moveVip(int node) {
        neighbours().forEach(host -> host.steer(vip(), node));
    }

    private static Stream<FlatHost> neighbours() {
        return Stream.concat(
                Stream.of(net.client(), net.router(), net.member(1), net.member(2)),
                net.nodes().stream().map(FlatNode::host));
    }

    Pair open(FlatHost client) {
        int port = nextPort++;
        return pair(client, client.connect(vip(), 80, port), port);
    }

    Pair pair(FlatHost client, Greeting greeting, int port) {
        var pair = new Pair(new FlatSocket(client, greeting.id()), member.accepted(greeting), port);
        opened.add(pair);
        return pair;
    }

    Pair openCopied(FlatHost client) {
        Pair pair = open(client);
        awaitEverywhere(pair.port(), copy -> !copy.isClosed());
        return pair;
    }

    /** Sends a stray segment, and waits until it has passed the switches. That needs no controller. */
    static void passStray(Pair pair, FlatSocket sender, int flags, int sequence) {
        FlatSocket receiver = sender.equals(pair.client()) ? pair.member() : pair.client();
        int lost = receiver.lost();
        receiver.startLosing();
        sender.sendStray(flags, sequence);
        Conditions.await(() -> receiver.lost() > lost);
        receiver.stopLosing();
    }

    /** Sends a stray reset, and waits until all nodes have closed the connection and opened it again. */
    static void surviveStrayReset(Pair pair, FlatSocket sender, int sequence) {
        Optional<Integer> before = net.nodes().stream()
                .flatMap(node -> node.nat().copy(pair.port()).stream())
                .map(NatCopy::stamp)
                .max(Integer::compare);
        sender.sendStray(TcpHeader.RST, sequence);
        awaitEverywhere(
                pair.port(), copy -> !copy.isClosed() && before.stream().allMatch(stamp -> copy.stamp() - stamp > 0));
    }

    /** Returns the number of connections that each node counts; -1 for a node without counts. */
    static List<Long> counts() {
        return net.nodes().stream()
                .map(node -> node.nat()
                        .replicator()
                        .openConnections()
                        .map(open -> open.of(MEMBER_1, TCP_LISTENER))
                        .map(Count::known)
                        .orElse(-1L))
                .toList();
    }

    static void awaitCounted(long connections) {
        Conditions.await(
                () -> counts().stream().allMatch(count -> count == connections),
                () -> "the nodes count %s instead of %d".formatted(counts(), connections));
    }

    static void skip(Duration time) {
        net.nodes().forEach(node -> node.nat().skip(time));
    }

    /** Lets the controllers run their timers as in a silence of at least three minutes. */
    static void staySilent(Duration time) {
        // The phases of a half-closed connection, and the rounds of its check.
        List<Long> steps = new ArrayList<>(List.of(4L, 8L, 151L, 1L, 1L, 1L, 1L, 1L));
        for (long left = time.toSeconds() - 168; left > 0; left -= 650) {
            steps.add(Math.min(left, 650));
        }
        for (long seconds : steps) {
            skip(Duration.ofSeconds(seconds));
            // The pause lets the hosts respond to anything that a controller sends.
            LockSupport.parkNanos(Duration.ofMillis(50L * FlatNetwork.SLOWNESS).toNanos());
        }
    }

    /**
     * Waits for a state that may need a probe, and meanwhile advances the controllers' clocks. The steps are further apart
     * than the rounds of one check.
     */
    static void awaitSkipping(Callable<Boolean> condition, Callable<String> state) {
        awaitSkipping(BETWEEN_CHECKS, () -> {}, condition, state);
    }

    /** The same with steps of any length, and with traffic that keeps some connections in use. */
    static void awaitSkipping(Duration step, Runnable traffic, Callable<Boolean> condition, Callable<String> state) {
        var skipAt = new AtomicLong(System.nanoTime());
        Conditions.await(
                () -> {
                    if (condition.call()) {
                        return true;
                    }
                    if (System.nanoTime() - skipAt.get() >= 0) {
                        skip(step);
                        traffic.run();
                        skipAt.set(System.nanoTime()
                                + Duration.ofSeconds(FlatNetwork.SLOWNESS == 1 ? 3 : 6)
                                        .toNanos());
                    }
                    return false;
                },
                state);
    }

    /** Returns the member's sockets, without those in TIME_WAIT. */
    List<String> memberSockets() {
        return member.namespace()
                .run("ss", "-Htn", "sport = :" + memberPort)
                .lines()
                .toList();
    }

    /** The next test uses the same IDs, so it must start without connections. */
    @AfterEach
    void forgetConnections() {
        for (Pair pair : opened) {
            Stream.of(pair.client(), pair.member())
                    .forEach(socket -> socket.host().result("vanish", socket.id()));
        }
        net.nodes().forEach(FlatNode::stopController);
        net.nodes().forEach(node -> node.ovs().appctl("dpctl/flush-conntrack"));
    }
}
