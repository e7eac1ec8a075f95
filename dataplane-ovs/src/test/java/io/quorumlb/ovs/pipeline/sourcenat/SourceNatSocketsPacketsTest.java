package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.FlatSocket;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The state of a source NAT connection follows its two sockets, although packets are lost, repeated or stray. */
public class SourceNatSocketsPacketsTest extends SocketsFixture {
    private static final int STRAY_SEQUENCE = 0x1234_5678;

    @ParameterizedTest
    @EnumSource
    void connectionWithinOneNodeSurvivesMovesOfItsVip(IpFamily tested) throws DatapathException {
        family = tested;
        serveFrom(net.node(2).host());
        moveVip(2);
        Pair pair = openCopied(net.node(2).host());

        for (int node : new int[] {1, 3, 2}) {
            moveVip(node);
            pair.assertWorks(5_000_000);
        }
    }

    @Test
    void connectionThatTheMemberHasClosedCountsOnlyWhileItsClientSends() throws DatapathException {
        serveFrom(net.member(1));
        Pair uploading = open(net.client());
        Pair lingering = open(net.client());
        Pair unreachable = openCopied(net.farClient());
        moveVip(2);

        uploading.member().shutDown();
        lingering.member().close();
        unreachable.client().startLosing();
        unreachable.member().close();

        Conditions.await(
                () -> {
                    assertEquals(FlatHost.OK, uploading.client().transferTo(uploading.member(), 10));
                    return counts().equals(List.of(1L, 1L, 1L));
                },
                () -> counts().toString());
        awaitCounted(0);
        assertEquals(FlatHost.OK, uploading.client().transferTo(uploading.member(), 10));
        awaitCounted(1);
    }

    @Test
    void socketThatOutlivesAStrayFinOfTheMemberCountsAgain() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        pair.member().sendStray(TcpHeader.FIN | TcpHeader.ACK, STRAY_SEQUENCE);
        awaitEverywhere(pair.port(), NatCopy::memberFin);

        awaitSkipping(() -> counts().equals(List.of(0L, 0L, 0L)), () -> counts().toString());
        pair.assertWorks(100);
        awaitCounted(1);
        moveVip(3);
        pair.assertWorks(100);
    }

    @Test
    void dataReopensAConnectionThatStrayFinsHaveClosed() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        pair.client().sendStray(TcpHeader.FIN | TcpHeader.ACK, STRAY_SEQUENCE);
        pair.member().sendStray(TcpHeader.FIN | TcpHeader.ACK, STRAY_SEQUENCE);
        awaitCounted(0);

        pair.assertWorks(100);

        awaitCounted(1);
    }

    /** The entries of a closed connection expire while the controller is away. Only node 1 knows that it had them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void endsThatAControllerHasMissedLeaveTheCounts(int away) throws DatapathException {
        serveFrom(net.member(1));
        Pair kept = open(net.client());
        Pair finished = open(net.client());
        Pair reset = openCopied(net.farClient());
        moveVip(away);
        FlatNode node = net.node(away);
        node.stopController();
        finished.client().close();
        assertEquals("EOFError", finished.member().read(1));
        finished.member().close();
        reset.client().reset();
        Conditions.await(
                () -> memberSockets().size() == 1, () -> memberSockets().toString());
        node.ovs().appctl("dpctl/flush-conntrack");

        install(node);

        if (away != 1) {
            awaitOnly(kept);
        }
        awaitCounted(1);
        kept.assertWorks(100);
    }

    private static void awaitOnly(Pair kept) {
        awaitSkipping(
                TOWARDS_IDLE_TIMEOUT,
                () -> kept.assertWorks(100),
                () -> counts().equals(List.of(1L, 1L, 1L)),
                () -> counts().toString());
    }

    @Test
    void socketsThatVanishLeaveTheCounts() throws DatapathException {
        serveFrom(net.member(1));
        Pair kept = open(net.client());
        Pair rebooted = open(net.client());
        Pair abandoned = openCopied(net.farClient());
        awaitCounted(3);

        rebooted.member().vanish();
        List.of(abandoned.client(), abandoned.member()).forEach(FlatSocket::vanish);

        awaitOnly(kept);
        assertEquals(1, memberSockets().size());
        kept.assertWorks(100);
    }

    @ParameterizedTest
    @CsvSource({"IPV4, true, 1", "IPV6, true, 2", "IPV4, false, 2"})
    void idleConnectionSurvivesAStrayReset(IpFamily tested, boolean fromClient, int node) throws DatapathException {
        family = tested;
        serveFrom(net.member(1));
        Pair pair = openCopied(net.farClient());
        moveVip(node);

        surviveStrayReset(pair, fromClient ? pair.client() : pair.member(), STRAY_SEQUENCE);

        awaitCounted(1);
        moveVip(3);
        pair.assertWorks(100);
    }

    /** Node 1 has the source address. The flush stands for a long absence, in which the closed entries expire. */
    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 1, true", "2, 1, false", "2, 1, true", "2, 2, false", "2, 2, true"})
    void idleConnectionSurvivesAStrayResetWhileAControllerIsDown(int vipNode, int away, boolean expired)
            throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        moveVip(vipNode);
        net.node(away).stopController();
        passStray(pair, pair.client(), TcpHeader.RST, STRAY_SEQUENCE);
        if (vipNode != away) {
            net.node(3).nat().await(pair.port(), NatCopy::isClosed);
        }
        if (expired) {
            net.node(vipNode).ovs().appctl("dpctl/flush-conntrack");
        }
        install(net.node(away));
        awaitRecovered(pair);
    }

    /** The member ignores every second probe. With the default limit it ignores one that closely follows a delayed one. */
    @Test
    void checkOfAStrayResetSurvivesUnansweredProbes() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        member.namespace().run("sysctl", "-qw", "net.ipv4.tcp_invalid_ratelimit=1200");
        try {
            surviveStrayReset(pair, pair.member(), STRAY_SEQUENCE);
        } finally {
            member.namespace().run("sysctl", "-qw", "net.ipv4.tcp_invalid_ratelimit=500");
        }

        awaitRecovered(pair);
    }

    @Test
    void checkOfAStrayResetSurvivesARestartOfItsController() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        moveVip(2);
        // The first controller cannot finish its check, however slowly it stops.
        pair.member().startLosing();
        pair.client().sendStray(TcpHeader.RST, STRAY_SEQUENCE);
        net.node(1).nat().await(pair.port(), NatCopy::isClosed);
        net.node(1).stopController();
        pair.member().stopLosing();
        install(net.node(1));
        awaitRecovered(pair);
    }

    /** The kernel would expire the entries after 10 s, which a start on the emulated machine can take. */
    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void startingControllerChecksAStrayResetOfAConnectionWithoutACopy() throws DatapathException {
        serveFrom(net.member(1));
        net.node(1).stopController();
        Pair pair = open(net.client());
        passStray(pair, pair.client(), TcpHeader.RST, STRAY_SEQUENCE);
        install(net.node(1));
        awaitRecovered(pair);
    }

    /** The connection is idle until all nodes have it again, because data would reopen it. */
    private void awaitRecovered(Pair pair) {
        awaitEverywhere(pair.port(), copy -> !copy.isClosed());
        awaitCounted(1);
        moveVip(3);
        pair.assertWorks(100);
    }

    @Test
    void youngConnectionSurvivesAStrayReset() throws DatapathException {
        serveFrom(net.member(1));
        awaitCounted(0);
        Pair pair = open(net.client());

        pair.client().sendStray(TcpHeader.RST, STRAY_SEQUENCE);

        awaitEverywhere(pair.port(), copy -> !copy.isClosed());
        awaitCounted(1);
    }

    @Test
    void memberThatHasMissedAResetGetsAnother() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());

        pair.client().sendStray(TcpHeader.RST, STRAY_SEQUENCE);
        pair.client().vanish();

        Conditions.await(() -> memberSockets().isEmpty(), () -> memberSockets().toString());
        awaitCounted(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startingControllerFindsAnIdleConnectionAfterADuplicateSyn(boolean halfClosed) throws DatapathException {
        serveFrom(net.member(1));
        net.node(1).stopController();
        Pair pair = open(net.client());
        if (halfClosed) {
            pair.client().shutDown();
            assertEquals("EOFError", pair.member().read(1));
        }
        // A later ACK of the client would report the connection again.
        Conditions.await(() -> memberSockets().getFirst().matches("\\S+\\s+\\d+\\s+0\\s.*"));
        passStray(pair, pair.client(), TcpHeader.SYN, STRAY_SEQUENCE);
        install(net.node(1));
        awaitCounted(1);
    }

    @ParameterizedTest
    @CsvSource({"IPV4, MEMBER", "IPV6, CLIENT"})
    void duplicateSynBetweenTheFinsLeavesNoCount(IpFamily tested, End first) throws DatapathException {
        family = tested;
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        pair.assertWorks(100);
        pair.socket(first).shutDown();
        assertEquals("EOFError", pair.socket(first.other()).read(1));
        pair.socket(first).awaitAcknowledged();

        passStray(pair, pair.client(), TcpHeader.SYN, STRAY_SEQUENCE);
        pair.socket(first.other()).close();

        assertEquals("EOFError", pair.socket(first).read(1));
        var _ = openCopied(net.client());
        awaitCounted(1);
    }

    @Test
    void duplicateSynLeavesTheStampSoThatThePeersLearnTheEnd() throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        int stamp = net.node(1).nat().await(pair.port(), _ -> true).stamp();

        pair.client().sendStray(TcpHeader.SYN, STRAY_SEQUENCE);
        pair.assertWorks(100);
        pair.client().reset();

        awaitEverywhere(pair.port(), copy -> copy.isClosed() && copy.stamp() == stamp);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsThatWereUnreachableAreResetLater(boolean restart) throws DatapathException {
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        List<FlatSocket> ends = List.of(pair.client(), pair.member());
        ends.forEach(FlatSocket::startLosing);
        served = TrackingFixture.losing(served, List.of(MEMBER_1), List.of(MEMBER_1));
        for (FlatNode node : net.nodes()) {
            install(node);
        }
        awaitClosed(pair.port());
        // Each node probes the client three times before the reminders begin.
        Conditions.await(() -> pair.client().lost() >= 3 * net.nodes().size());
        if (restart) {
            net.node(1).stopController();
            install(net.node(1));
        }

        ends.forEach(FlatSocket::stopLosing);

        ends.forEach(end -> assertEquals(RESET, end.read(1)));
    }
}
