package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.node.peer.LoopbackPeer.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.wire.GossipMessages;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.testing.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PeerLinksTest {
    private static final Command COMMAND = new Command.DeletePool("web");
    private static final LinkTimeouts TIMES = new LinkTimeouts(
            Duration.ofSeconds(3),
            Duration.ofMillis(50),
            Duration.ofMillis(1500),
            Duration.ofMillis(50),
            Duration.ofMillis(3000),
            Duration.ofMillis(2000));

    /** For answers that come: the first call of a process loads classes, perhaps on a busy machine. */
    private static final LinkTimeouts PATIENT = new LinkTimeouts(
            TIMES.connect(), TIMES.pingInterval(), TIMES.response(), TIMES.backoff(), Await.HANG, Await.HANG);

    private final PeerStatistics statistics = new PeerStatistics(_ -> {});

    @Test
    void messagesArriveUnchangedExceptForTheirAge() throws Exception {
        Heartbeat sent = GossipMessages.beat(N1, 7, 1).agedBy(Duration.ofMillis(40));
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                PeerLinks links = links(peer.address())) {
            links.send(N2, GossipMessages.of(sent));
            Heartbeat heard = peer.awaitHeartbeat();
            assertEquals(sent, heard.agedBy(sent.age().minus(heard.age())));
            assertTrue(heard.age().compareTo(sent.age()) >= 0, "age " + heard.age());
        }
    }

    @Test
    void theLatestMessageWaitsForAPeerThatIsDownAndAges() throws Exception {
        int port;
        try (LoopbackPeer gone = LoopbackPeer.n2(0)) {
            port = gone.port();
        }
        long before = System.nanoTime();
        try (PeerLinks links = links(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 2)));
            long after = System.nanoTime();
            try (LoopbackPeer peer = LoopbackPeer.n2(port)) {
                Heartbeat heard = peer.awaitHeartbeat();
                assertEquals(2, heard.sequence());
                Duration bound = Duration.ofNanos(System.nanoTime() - before).plusMillis(1);
                assertTrue(heard.age().compareTo(bound) <= 0, heard.age() + " of at most " + bound);
                assertTrue(heard.age().isPositive(), "waited from " + after + ", says it did not");
                assertEquals(1, statistics.counters().dropped());
                assertEquals(1, statistics.counters().sent());
                assertEquals(1, peer.statistics.counters().received());
            }
        }
    }

    @Test
    void messageFromALostPeerEndsTheBackoff() throws Exception {
        var never = new LinkTimeouts(
                Await.HANG, TIMES.pingInterval(), Await.HANG, Duration.ofDays(1), TIMES.propose(), TIMES.relay());
        LoopbackPeer first = LoopbackPeer.n2(0);
        try (PeerLinks links = links(never, first.address())) {
            await("connected", () -> links.connected().contains(N2));
            first.close();
            await("lost", () -> links.connected().isEmpty());
            try (LoopbackPeer second = LoopbackPeer.n2(first.port())) {
                links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 3)));
                links.onMessageFrom(N2);
                assertEquals(3, second.awaitHeartbeat().sequence());
            }
        } finally {
            first.close();
        }
    }

    @Test
    void aSlowPeerGetsTheLatestAndTheRestIsDropped() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        int messages = 2000;
        GossipMessage bulk = GossipMessages.large(N3, 500);
        try (LoopbackPeer peer = LoopbackPeer.n2(_ -> awaitUninterruptibly(busy));
                PeerLinks links = links(peer.address())) {
            await("connected", () -> !links.connected().isEmpty());
            for (int sequence = 1; sequence < messages; sequence++) {
                links.send(N2, bulk);
            }
            Heartbeat last = GossipMessages.beat(N1, 7, messages);
            links.send(N2, GossipMessages.of(last));
            PeerCounters counters = statistics.counters();
            assertTrue(counters.dropped() > messages / 2, "dropped " + counters.dropped());
            busy.countDown();
            Heartbeat heard = peer.awaitHeartbeat();
            while (heard.sequence() != messages) {
                heard = peer.awaitHeartbeat();
            }
            assertEquals(N1, heard.owner());
            assertEquals(messages, statistics.counters().sent() + counters.dropped());
        }
    }

    @Test
    void peerReportsOnlyItsOwnCounters() throws Exception {
        Duration limit = Await.HANG;
        var wanted = GetCountersRequest.newBuilder().setPool("web").build();
        LoopbackPeer peer = LoopbackPeer.n2(0);
        try (PeerLinks links = links(peer.address())) {
            await("connected", () -> links.connected().contains(N2));
            NodeCounters counters =
                    links.call(N2, PeerRequest.counters(wanted), limit).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals("n2", counters.getNode());
            assertTrue(counters.getAnswered());
            assertEquals("web", counters.getMembers(0).getPool());
            peer.close();
            await("lost", () -> links.connected().isEmpty());
            NodeCounters none =
                    links.call(N2, PeerRequest.counters(wanted), limit).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals("n2", none.getNode());
            assertFalse(none.getAnswered());
            assertEquals("not connected", none.getReason());
            assertEquals(
                    "no link to the node",
                    links.call(N3, PeerRequest.counters(wanted), limit)
                            .get(Await.HANG.toSeconds(), TimeUnit.SECONDS)
                            .getReason());
        } finally {
            peer.close();
        }
    }

    @Test
    void peerReportsOnlyItsOwnPacketTrace() throws Exception {
        Duration limit = Await.HANG;
        var packet = TracedPacket.newBuilder().setSourceAddress("10.40.0.9").build();
        CountDownLatch busy = new CountDownLatch(1);
        LoopbackPeer peer = LoopbackPeer.n2(0);
        try (PeerLinks links = links(peer.address())) {
            await("connected", () -> links.connected().contains(N2));
            NodeTrace trace =
                    links.call(N2, PeerRequest.trace(packet), limit).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals("n2", trace.getNode());
            assertEquals("10.40.0.9", trace.getMember());
            peer.tracer = _ -> {
                throw new IllegalArgumentException("packet.protocol 0 is outside 1..255");
            };
            String refused = links.call(N2, PeerRequest.trace(packet), limit)
                    .get(Await.HANG.toSeconds(), TimeUnit.SECONDS)
                    .getTrouble();
            assertTrue(refused.startsWith("request failed: "), refused);
            assertEquals(1, refusals(peer, PeerRejectionReason.MALFORMED));
            peer.tracer = _ -> {
                awaitUninterruptibly(busy);
                return NodeTrace.getDefaultInstance();
            };
            NodeTrace late = links.call(N2, PeerRequest.trace(packet), Duration.ofMillis(50))
                    .get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals(List.of("n2", "request timed out"), List.of(late.getNode(), late.getTrouble()));
            busy.countDown();
            peer.close();
            await("lost", () -> links.connected().isEmpty());
            NodeTrace none =
                    links.call(N2, PeerRequest.trace(packet), limit).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals(List.of("n2", "not connected"), List.of(none.getNode(), none.getTrouble()));
            assertEquals(
                    "no link to the node",
                    links.call(N3, PeerRequest.trace(packet), limit)
                            .get(Await.HANG.toSeconds(), TimeUnit.SECONDS)
                            .getTrouble());
        } finally {
            busy.countDown();
            peer.close();
        }
    }

    @Test
    void restartedPeerIsReconnected() throws Exception {
        LoopbackPeer first = LoopbackPeer.n2(0);
        try (PeerLinks links = links(first.address())) {
            await("connected", () -> links.connected().contains(N2));
            first.close();
            await("lost", () -> links.connected().isEmpty());
            assertNotLeader(links);
            try (LoopbackPeer second = LoopbackPeer.n2(first.port())) {
                links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 2)));
                assertEquals(2, second.awaitHeartbeat().sequence());
            }
        } finally {
            first.close();
        }
    }

    @Test
    void brokenPathIsDetectedAndReusedAfterRecovery() throws Exception {
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                StallingProxy valve = new StallingProxy(peer.address());
                PeerLinks links = links(valve.address())) {
            await("connected", () -> links.connected().contains(N2));
            valve.shut();
            // By the link's own questions: the kernel would need minutes.
            await("lost", () -> links.connected().isEmpty());
            valve.open();
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 9)));
            assertEquals(9, peer.awaitHeartbeat().sequence());
        }
    }

    @Test
    void linkIsPingedOnlyWhileThePeersGossipConfirmsNothing() throws Exception {
        var clock = new AtomicLong();
        var clockReads = new AtomicLong();
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                PeerLinks links = new PeerLinks(
                        LoopbackPeer.settings(N1),
                        addresses(peer.address()),
                        _ -> InsecureChannelCredentials.create(),
                        statistics,
                        () -> {
                            clockReads.incrementAndGet();
                            return clock.get();
                        },
                        TIMES)) {
            await("connected", () -> links.connected().contains(N2));
            int pings = peer.pings.get();
            for (int confirmed = 1; confirmed <= 2; confirmed++) {
                statistics.recordReceived(N2, confirmed);
                clock.addAndGet(TIMES.pingInterval().toNanos());
                long reads = clockReads.get();
                await("checked", () -> clockReads.get() >= reads + 3);
            }
            assertEquals(pings, peer.pings.get());

            // The peer's messages arrive, but this node's do not.
            clock.addAndGet(TIMES.confirmationGrace().toNanos());
            statistics.recordReceived(N2, 2);
            await("pinged", () -> peer.pings.get() > pings);
        }
    }

    @Test
    void gossipConfirmsTheMessagesOfThePeer() throws Exception {
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                PeerLinks links = links(peer.address())) {
            var confirmations = new AtomicLong();
            peer.statistics.receipts(N1).onConfirmation(confirmations::incrementAndGet);
            for (boolean received : List.of(false, true, false, true)) {
                long before = confirmations.get();
                if (received) {
                    statistics.recordReceived(N2, 0);
                }
                links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
                peer.awaitHeartbeat();
                assertEquals(received ? 1 : 0, confirmations.get() - before);
            }
        }
    }

    @Test
    void aFrozenPeerIsNotConnected() throws Exception {
        LinkTimeouts hasty = new LinkTimeouts(
                Duration.ofMillis(100),
                TIMES.pingInterval(),
                TIMES.response(),
                TIMES.backoff(),
                TIMES.propose(),
                TIMES.relay());
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PeerLinks links =
                        links(hasty, new InetSocketAddress(InetAddress.getLoopbackAddress(), frozen.getLocalPort()))) {
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
            try (var _ = frozen.accept();
                    var _ = frozen.accept()) {
                // The second connection shows that the first was given up, although the kernel had opened it.
                assertTrue(links.connected().isEmpty());
                assertEquals(0, statistics.counters().sent());
                assertNotLeader(links);
            }
        }
    }

    @Test
    void retryWaitsForASlowHandshake() throws Exception {
        LinkTimeouts timeouts = new LinkTimeouts(
                Duration.ofMillis(100),
                TIMES.pingInterval(),
                Duration.ofMinutes(1),
                TIMES.backoff(),
                TIMES.propose(),
                TIMES.relay());
        try (ServerSocket slow = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PeerLinks _ =
                        links(timeouts, new InetSocketAddress(InetAddress.getLoopbackAddress(), slow.getLocalPort()))) {
            // The link closes its first attempt after the connect timeout, but keeps the second open.
            assertThrows(SocketTimeoutException.class, () -> {
                for (int attempt = 0; attempt < 2; attempt++) {
                    try (Socket connection = slow.accept()) {
                        connection.setSoTimeout(1000);
                        byte[] _ = connection.getInputStream().readAllBytes();
                    }
                }
            });
        }
    }

    @Test
    void peerThatRejectsThisNodeIsNotConnected() throws Exception {
        NodeSettings foreign = LoopbackPeer.settings("other-site", N1, List.of(N1, N2));
        // A link counts as connected once its peer has had this time to refuse it.
        LinkTimeouts patient = new LinkTimeouts(
                TIMES.connect(),
                Duration.ofSeconds(20),
                TIMES.response(),
                TIMES.backoff(),
                TIMES.propose(),
                TIMES.relay());
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                PeerLinks links = new PeerLinks(
                        foreign,
                        addresses(peer.address()),
                        _ -> InsecureChannelCredentials.create(),
                        statistics,
                        System::nanoTime,
                        patient)) {
            await("refused twice", () -> refusals(peer, PeerRejectionReason.OTHER_CLUSTER) >= 2);
            assertTrue(links.connected().isEmpty());
            assertTrue(peer.heardNothing());
        }
    }

    @Test
    void leaderRespondsToAProposal() throws Exception {
        try (LoopbackPeer leader = LoopbackPeer.n2(0);
                PeerLinks links = links(PATIENT, leader.address())) {
            await("connected", () -> links.connected().contains(N2));
            for (ProposeOutcome outcome : List.of(
                    new ProposeOutcome.Committed(new Outcome.Done(3, 9)),
                    new ProposeOutcome.Committed(Rejections.notFound("pool", ObjectRef.pool("web"))),
                    new ProposeOutcome.NotLeader(Optional.empty()),
                    new ProposeOutcome.Unknown("deposed"))) {
                leader.log.answer(_ -> outcome);
                assertEquals(outcome, propose(links));
            }
            leader.log.answer(_ -> new ProposeOutcome.NotLeader(Optional.of(N3)));
            assertNotLeader(links);
            assertEquals(Collections.nCopies(5, COMMAND), leader.log.proposed());
        }
    }

    @Test
    void unresponsiveLeaderLeavesTheOutcomeUnknown() throws Exception {
        try (LoopbackPeer leader = LoopbackPeer.n2(0);
                PeerLinks links = links(leader.address())) {
            await("connected", () -> links.connected().contains(N2));
            leader.log.fallSilent();
            assertInstanceOf(ProposeOutcome.Unknown.class, propose(links));
        }
    }

    @Test
    void proposalToANodeWithoutALinkReturnsNotLeader() throws Exception {
        try (LoopbackPeer peer = LoopbackPeer.n2(0);
                PeerLinks links = links(peer.address())) {
            ProposeOutcome outcome = links.propose(N1, COMMAND).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals(new ProposeOutcome.NotLeader(Optional.empty()), outcome);
        }
    }

    private PeerLinks links(InetSocketAddress n2) {
        return links(TIMES, n2);
    }

    private PeerLinks links(LinkTimeouts times, InetSocketAddress n2) {
        return new PeerLinks(
                LoopbackPeer.settings(N1),
                addresses(n2),
                _ -> InsecureChannelCredentials.create(),
                statistics,
                System::nanoTime,
                times);
    }

    private static SortedMap<NodeId, InetSocketAddress> addresses(InetSocketAddress n2) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        addresses.put(N1, InetSocketAddress.createUnresolved("this-node-is-not-called", 1));
        addresses.put(N2, n2);
        return addresses;
    }

    private static ProposeOutcome propose(PeerLinks links) throws Exception {
        return links.propose(N2, COMMAND).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
    }

    private static void assertNotLeader(PeerLinks links) throws Exception {
        assertEquals(new ProposeOutcome.NotLeader(Optional.empty()), propose(links));
    }

    private static long refusals(LoopbackPeer peer, PeerRejectionReason reason) {
        return new TreeMap<>(peer.statistics.counters().rejected()).getOrDefault(reason, 0L);
    }

    private static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > Await.HANG.toNanos()) {
                throw new AssertionError("not " + what + " within 20 s");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
