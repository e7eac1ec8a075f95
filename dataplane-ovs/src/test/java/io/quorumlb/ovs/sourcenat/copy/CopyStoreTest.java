package io.quorumlb.ovs.sourcenat.copy;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackClient;
import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackRequest;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.KernelNatTable;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.Tuples;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNatController;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Stores copies in the kernel's conntrack table, in a network namespace without a switch. */
@Tag("slow")
@ParameterizedClass
@EnumSource(IpFamily.class)
class CopyStoreTest {
    private static final int MEMBER = 71;
    private static final int NOW = 10_000;
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();

    private final IpFamily family;
    private final Namespace namespace = new Namespace("copies");
    private final NatTable table;
    private final NatScope scope;

    CopyStoreTest(IpFamily family) throws DatapathException {
        this.family = family;
        Prerequisites.program("nft");
        // Linux reserves labels and translates only once a rule needs that.
        namespace.run("nft", """
                add table inet test
                add chain inet test out { type nat hook output priority 0; }
                add rule inet test out udp dport 9 ct label set 1 redirect
                """);
        table = new KernelNatTable(
                () -> namespace.call(ConntrackSockets.LOCAL::open), ZONES, FlatNatController.TIMEOUTS::tcp);
        scope = new NatScope(new SourceNatRules(
                TrackingFixture.intent(1, List.of(), List.of()), FlatNatController.TIMEOUTS, new TreeMap<>(), true));
    }

    @AfterEach
    void close() {
        table.close();
        namespace.close();
    }

    @Test
    void storedCopyIsFoundByEitherTupleAndListed() throws DatapathException {
        NatCopy copy = listed(open(4711, 80, 2000, 5));

        store(copy);

        NatConnection found =
                table.byRequest(List.of(copy.request())).getFirst().orElseThrow();
        assertEquals(copy, withSeconds(scope.copy(found, false), copy.seconds()));
        assertTrue(table.byReply(List.of(copy.reply())).getFirst().orElseThrow().hasTuplesOf(found));
        assertEquals(List.of("4711>2000 5"), connections());
    }

    @Test
    void oneClientPortReachesOneMemberThroughTwoListeners() throws DatapathException {
        store(open(4711, 80, 2000, 5), open(4711, 81, 2001, 5), open(4711, 82, 2002, 5));

        assertEquals(List.of("4711>2000 5", "4711>2001 5", "4711>2002 5"), connections());
    }

    @Test
    void freshCopyReplacesTheConnectionsThatHaveItsPorts() throws DatapathException {
        store(open(4711, 80, 2000, 9), open(4712, 80, 2001, 9));

        store(open(4711, 80, 2001, 5));

        assertEquals(List.of("4711>2001 5"), connections());
    }

    @Test
    void newCopiesMeetTheirRivalsAsOlderOnesDo() throws DatapathException {
        store(open(4711, 80, 2000, NOW), open(4712, 80, 2001, NOW), open(4713, 80, 2002, NOW - 9));

        // Rivals for the client port, for the source port, an older one, and none.
        store(
                open(4711, 80, 3000, NOW - 1),
                open(5000, 80, 2001, NOW - 1),
                open(4713, 80, 3002, NOW),
                open(5001, 80, 3003, NOW));

        assertEquals(
                List.of("4711>2000 " + NOW, "4712>2001 " + NOW, "4713>3002 " + NOW, "5001>3003 " + NOW), connections());
    }

    @Test
    void newCopyForAnotherMemberLeavesNoEntryBehindIfItLoses() throws DatapathException {
        store(open(4711, 80, 2000, NOW));
        NatCopy late = open(4711, 80, 3000, NOW - 1);
        Tuple reply = late.reply().from(late.reply().source(), 9090);

        store(new NatCopy(
                late.request(),
                reply,
                MEMBER,
                late.stamp(),
                false,
                false,
                late.sender(),
                late.link(),
                late.seconds(),
                true));

        assertEquals(List.of("4711>2000 " + NOW), connections());
        assertEquals(
                "2",
                namespace
                        .run("sysctl", "-n", "net.netfilter.nf_conntrack_count")
                        .strip());
    }

    @Test
    void freshCopyThatHasWaitedLeavesAConnectionThatWasOpenedMeanwhile() throws DatapathException {
        store(open(4711, 80, 2001, NOW - 8));

        store(open(4711, 80, 2000, NOW - 100));

        assertEquals(List.of("4711>2001 " + (NOW - 8)), connections());
    }

    @Test
    void lateFinLeavesTheNextConnectionEvenIfThisNodesClockIsAhead() throws DatapathException {
        store(open(4711, 80, 2001, 9));

        store(withFins(open(4711, 80, 2000, 5), false, true));

        assertEquals(List.of("4711>2001 9"), connections());
    }

    @Test
    void listedCopyReplacesOnlyAnOlderConnection() throws DatapathException {
        store(open(4711, 80, 2000, Integer.MAX_VALUE));

        store(listed(open(4711, 80, 2001, Integer.MAX_VALUE - 1)), listed(open(4712, 80, 2000, Integer.MAX_VALUE - 1)));
        assertEquals(List.of("4711>2000 " + Integer.MAX_VALUE), connections());

        store(listed(open(4712, 80, 2000, Integer.MIN_VALUE)));
        assertEquals(List.of("4712>2000 " + Integer.MIN_VALUE), connections());
    }

    @Test
    void finsFromTwoNodesCloseTheConnectionForGood() throws DatapathException {
        NatCopy open = open(4711, 80, 2000, 5);

        store(open, withFins(open, true, false));
        assertTrue(clientSide(open).secondsLeft() > NatTable.CLOSED_SECONDS, "half-closed");
        store(withFins(open, false, true), listed(open), open);

        assertEquals(List.of("4711>2000 5 closed"), connections());
        assertTrue(clientSide(open).secondsLeft() <= NatTable.CLOSED_SECONDS);
    }

    @Test
    void listingReopensAHalfClosedConnectionThatARetransmittedFinHasClosed() throws DatapathException, LinuxException {
        NatCopy halfClosed = withFins(open(4711, 80, 2000, 5), true, false);
        NatConnection young = scope.connection(halfClosed);
        table.create(List.of(young.with(young.client().marked(CARRIED, COPIED))));
        ConntrackTuple request = Tuples.toConntrack(halfClosed.request());
        try (var kernel = new ConntrackClient(() -> namespace.call(ConntrackSockets.LOCAL::open))) {
            kernel.execute(List.of(new ConntrackRequest.Update(
                    ZONES.clientSide(),
                    request,
                    Bits.NONE,
                    Bits.NONE,
                    Bits.NONE,
                    OptionalInt.of(30),
                    Optional.of(TcpState.CLOSED))));

            assertEquals(List.of("4711>2000 5"), connections());

            ConntrackEntry entry = kernel.execute(List.of(new ConntrackRequest.Get(ZONES.clientSide(), request)))
                    .getFirst()
                    .entry()
                    .orElseThrow();
            assertEquals(TcpState.ESTABLISHED, entry.tcp());
            assertTrue(entry.secondsLeft() > NatTable.CLOSED_SECONDS);
        }
    }

    @Test
    void lateEndOfAnEarlierConnectionClosesNothing() throws DatapathException {
        store(open(4711, 80, 2000, 9));

        store(withFins(open(4711, 80, 2000, 5), true, true), withFins(open(4712, 80, 2001, 5), true, true));

        assertEquals(List.of("4711>2000 9"), connections());
    }

    @Test
    void endClosesOnlyTheConnectionOfItsMember() throws DatapathException {
        NatCopy open = open(4711, 80, 2000, 5);
        NatConnection other = scope.connection(open(4712, 80, 2001, 5));
        store(open);
        table.create(List.of(other.with(other.client().marked(MEMBER + 1, MEMBER))));

        store(withFins(open, true, true), withFins(open(4712, 80, 2001, 5), true, true));

        assertEquals(List.of("4711>2000 5 closed", "4712>2001 5"), connections());
    }

    @Test
    void youngConnectionStaysButAHandshakeYields() throws DatapathException {
        NatConnection young = scope.connection(open(4711, 80, 2000, 0));
        NatConnection handshake = scope.connection(open(4712, 80, 2001, 0));
        table.create(List.of(
                young.with(young.client().marked(CARRIED, COPIED)),
                handshake.with(handshake.client().marked(0, COPIED))));

        store(open(4711, 80, 3000, 5), open(4712, 80, 3001, 5));

        assertEquals(List.of("4711>2000 0", "4712>3001 5"), connections());
    }

    @Test
    void entryWithoutItsOtherSideIsReplaced() throws DatapathException {
        NatCopy first = open(4711, 80, 2000, 5);
        store(first);
        table.delete(List.of(clientSide(first).translatedTo(first.request())));

        store(open(4712, 80, 2000, 6), open(4711, 80, 2001, 7));

        assertEquals(List.of("4711>2001 7", "4712>2000 6"), connections());
    }

    @Test
    void probedBitLeavesTheRestOfTheLabel() throws DatapathException, LinuxException {
        NatCopy copy = open(4711, 80, 2000, 5);
        store(copy);

        table.awaitResponses(List.of(scope.connection(copy)));

        try (var kernel = new ConntrackClient(() -> namespace.call(ConntrackSockets.LOCAL::open))) {
            ConntrackEntry entry = kernel.execute(
                            List.of(new ConntrackRequest.Get(ZONES.clientSide(), Tuples.toConntrack(copy.request()))))
                    .getFirst()
                    .entry()
                    .orElseThrow();
            assertEquals(ClientSideLayout.LABEL_HIGH_PROBED | copy.sender().value(), entry.labelHigh());
        }
        assertEquals(copy.sender(), clientSide(copy).sender());
        assertEquals(List.of("4711>2000 5"), connections());
    }

    @Test
    void peerThatListsAClosedConnectionAsOpenGetsItsEndAgain() throws DatapathException {
        NatCopy open = open(4711, 80, 2000, 5);
        store(open, withFins(open, true, true));
        List<Tuple> repeated = new ArrayList<>();

        var _ = CopyStore.store(table, scope, NOW, List.of(listed(open)), repeated::add);

        assertEquals(List.of(open.request()), repeated);
    }

    @Test
    void ownWritesRaiseNoEvent() throws DatapathException {
        NatCopy open = open(4711, 80, 2000, 5);
        store(open, withFins(open, true, false));
        List<ClientSide> events = new ArrayList<>();

        assertTrue(table.poll(events::add));

        assertEquals(List.of(), events);
    }

    private void store(NatCopy... copies) throws DatapathException {
        CopyStore.store(table, scope, NOW, List.of(copies), _ -> {});
    }

    private ClientSide clientSide(NatCopy copy) throws DatapathException {
        return table.clientSides(List.of(copy.request())).getFirst().orElseThrow();
    }

    /** Returns the client port, the source port and the stamp of each connection. */
    private List<String> connections() throws DatapathException {
        List<String> found = new ArrayList<>();
        try (NatTable.Listing listing = table.list(0, 0)) {
            while (!listing.isDone()) {
                for (Optional<NatConnection> complete : table.complete(listing.next())) {
                    ClientSide client = complete.orElseThrow().client();
                    found.add("%d>%d %d%s"
                            .formatted(
                                    client.request().sourcePort(),
                                    complete.get().reply().destinationPort(),
                                    client.stamp(),
                                    client.is(CLOSED) ? " closed" : ""));
                }
            }
        }
        return found.stream().sorted().toList();
    }

    private NatCopy open(int clientPort, int vipPort, int sourcePort, int stamp) {
        return new NatCopy(
                new Tuple(FlatFixture.client(family), FlatFixture.vip(family), Tuple.TCP, clientPort, vipPort),
                new Tuple(FlatFixture.member(family, 1), FlatFixture.gateway(family, 2), Tuple.TCP, 8080, sourcePort),
                MEMBER,
                stamp,
                false,
                false,
                FlatFixture.clientMac(),
                FlatFixture.SEGMENT,
                3600,
                true);
    }

    private static NatCopy listed(NatCopy copy) {
        return changed(copy, copy.clientFin(), copy.memberFin(), copy.seconds(), false);
    }

    private static NatCopy withFins(NatCopy copy, boolean client, boolean member) {
        return changed(copy, client, member, copy.seconds(), copy.fresh());
    }

    private static NatCopy withSeconds(NatCopy copy, int seconds) {
        return changed(copy, copy.clientFin(), copy.memberFin(), seconds, copy.fresh());
    }

    private static NatCopy changed(NatCopy copy, boolean clientFin, boolean memberFin, int seconds, boolean fresh) {
        return new NatCopy(
                copy.request(),
                copy.reply(),
                copy.member(),
                copy.stamp(),
                clientFin,
                memberFin,
                copy.sender(),
                copy.link(),
                seconds,
                fresh);
    }
}
