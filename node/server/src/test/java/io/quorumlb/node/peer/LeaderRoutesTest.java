package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.node.peer.LoopbackPeer.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routing of writes over real connections: n1 writes, n2 leads and n3 can relay. */
@Tag("slow")
class LeaderRoutesTest {
    private static final Duration LIMIT = Await.HANG;
    private static final LinkTimeouts PATIENT = new LinkTimeouts(
            LIMIT, Duration.ofMillis(50), LIMIT.multipliedBy(2), Duration.ofMillis(50), LIMIT.multipliedBy(2), LIMIT);

    private static final ProposeOutcome DONE = new ProposeOutcome.Committed(new Outcome.Done(3, 9));
    private static final ProposeOutcome NOBODY = new ProposeOutcome.NotLeader(Optional.empty());
    private static final ProposeOutcome ASK_N2 = new ProposeOutcome.NotLeader(Optional.of(N2));
    private static final Command.Requested WRITE = new Command.Requested(
            new Origin(
                    new RequestId("deploy-7"),
                    "content",
                    0,
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Optional.empty()),
            new Command.DeletePool("web"));

    private final ScriptedLog own = new ScriptedLog();
    private final LoopbackPeer leader = LoopbackPeer.n2(0);
    private final LoopbackPeer third = LoopbackPeer.n3();
    private final StallingProxy direct = new StallingProxy(leader.address());
    private final PeerLinks links = links(N1, direct.address(), third.address());
    private final PeerLinks linksOfThird = links(N3, leader.address(), third.address());
    private volatile Leadership known = new Leadership.Following(1, N2);
    private final LeaderRoutes routes = new LeaderRoutes(own, links, () -> known, System::nanoTime);

    LeaderRoutesTest() throws IOException {
        own.answer(_ -> ASK_N2);
        leader.log.answer(_ -> DONE);
        third.log.answer(_ -> ASK_N2);
        third.leader = linksOfThird.relayCalls();
        await(links, N2);
        await(links, N3);
        await(linksOfThird, N2);
    }

    @AfterEach
    void close() throws IOException {
        links.close();
        linksOfThird.close();
        direct.close();
        leader.close();
        third.close();
    }

    @Test
    void respondingLeaderIsTheOnlyNodeCalled() throws InterruptedException {
        assertEquals(DONE, propose(LIMIT));
        assertEquals(List.of(), third.log.proposed());
    }

    /** Whoever is overloaded would get every write several times. */
    @Test
    void slowLeaderIsNotCalledThroughOtherNodes() throws InterruptedException {
        leader.log.fallSilent();
        assertInstanceOf(ProposeOutcome.Unknown.class, propose(Duration.ofSeconds(2)));
        assertEquals(1, leader.log.proposed().size());
        assertEquals(List.of(), third.log.proposed());
    }

    /** The link is not given up within the test: nothing but the silence tells. */
    @Test
    void thirdNodeRelaysAroundACutLink() throws InterruptedException {
        direct.shut();
        assertEquals(DONE, propose(LIMIT));
        assertEquals(List.of(new RequestId("deploy-7")), requests(leader));
        assertEquals(List.of(new RequestId("deploy-7")), requests(third));
    }

    @Test
    void aLeaderThatRefusesConnectionsIsReachedOverTheThirdNode() throws IOException, InterruptedException {
        int closed;
        try (LoopbackPeer gone = LoopbackPeer.n2(0)) {
            closed = gone.port();
        }
        var nowhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), closed);
        try (PeerLinks refused = links(N1, nowhere, third.address())) {
            await(refused, N3);
            var detour = new LeaderRoutes(own, refused, () -> known, System::nanoTime);
            assertEquals(DONE, detour.propose(WRITE, System.nanoTime() + LIMIT.toNanos()));
        }
    }

    @Test
    void nodeWithoutALeaderQueriesItsPeers() throws InterruptedException {
        known = new Leadership.Searching(1);
        own.answer(_ -> NOBODY);
        direct.shut();
        assertEquals(DONE, propose(LIMIT));
    }

    @Test
    void aLeaderThatHasLostItsMajorityFindsTheNewOne() throws InterruptedException {
        known = new Leadership.Leading(1);
        own.answer(_ -> new ProposeOutcome.Unknown("lost its majority"));
        assertEquals(DONE, propose(LIMIT));
    }

    @Test
    void outcomeStaysUnknownIfTheOtherNodeCannotRelay() throws InterruptedException {
        direct.shut();
        third.leader = UnreachableLeader.forOthers();
        assertInstanceOf(ProposeOutcome.Unknown.class, propose(Duration.ofSeconds(3)), "the leader may have heard it");
        assertEquals(1, third.log.proposed().size());
    }

    @Test
    void writeIsNeverRelayedBackToItsSender() throws InterruptedException {
        known = new Leadership.Searching(1);
        own.answer(_ -> NOBODY);
        leader.log.answer(_ -> new ProposeOutcome.NotLeader(Optional.of(N1)));
        third.log.answer(_ -> new ProposeOutcome.NotLeader(Optional.of(N1)));
        third.leader = new LeaderCalls(
                (to, _) -> {
                    throw new AssertionError("n3 passes on to " + to);
                },
                UnreachableLeader.forOthers().transferLeadership());
        assertEquals(NOBODY, propose(LIMIT));
    }

    @Test
    void relayedWriteIsNotRelayedAgain() throws InterruptedException {
        known = new Leadership.Searching(1);
        own.answer(_ -> NOBODY);
        leader.log.answer(_ -> new ProposeOutcome.NotLeader(Optional.of(N3)));
        third.log.answer(_ -> ASK_N2);
        assertEquals(NOBODY, propose(LIMIT));
        assertEquals(2, leader.log.proposed().size(), "once by n1, once by n3");
    }

    @Test
    void leadershipTransferUsesAnyAvailableRoute() throws InterruptedException {
        leader.log.lead();
        assertEquals("", routes.transferLeadership(N2, Optional.of(N3), LIMIT));
        direct.shut();
        assertEquals("", routes.transferLeadership(N2, Optional.empty(), LIMIT));
        assertEquals(List.of(Optional.of(N3), Optional.empty()), leader.log.handedOver());
        assertEquals(List.of(), third.log.handedOver());
        third.leader = UnreachableLeader.forOthers();
        String error = routes.transferLeadership(N2, Optional.empty(), LIMIT);
        assertTrue(error.startsWith("leader n2") && error.endsWith("and no other node could relay the request"), error);
    }

    private ProposeOutcome propose(Duration limit) throws InterruptedException {
        return routes.propose(WRITE, System.nanoTime() + limit.toNanos());
    }

    private static List<RequestId> requests(LoopbackPeer peer) {
        return peer.log.proposed().stream()
                .map(command -> ((Command.Requested) command).origin().request())
                .distinct()
                .toList();
    }

    private static PeerLinks links(NodeId self, InetSocketAddress n2, InetSocketAddress n3) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        addresses.put(N2, n2);
        addresses.put(N3, n3);
        return new PeerLinks(
                LoopbackPeer.settings(self),
                addresses,
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                System::nanoTime,
                PATIENT);
    }

    private static void await(PeerLinks links, NodeId peer) {
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (!links.connected().contains(peer)) {
            assertTrue(
                    System.nanoTime() < end,
                    () -> "not connected to " + peer + ", but to " + new TreeSet<>(links.connected()));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
