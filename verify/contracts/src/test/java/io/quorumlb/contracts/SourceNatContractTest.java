package io.quorumlb.contracts;

import static io.quorumlb.ovs.testbed.FlatFixture.PORT;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.ConntrackLines;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.UserspaceNatTable;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the same packets and packet-outs through source NAT in the simulated switch and in Open vSwitch. It compares
 * the packet-ins and conntrack entries after each, and at the end the flows that they matched. A trace would not do,
 * because it does not consult conntrack.
 */
@Tag("slow")
class SourceNatContractTest {
    private static final CookieOwner OWNER = new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK);
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();
    private static final ConntrackTimeouts TIMEOUTS =
            new ConntrackTimeouts(Duration.ofHours(1), Duration.ofSeconds(30));
    private static final int MEMBER_ID = 71;
    private static final int SOURCE_PORT = 1000;
    private static final int FIN = 0x11;
    private static final int SYN = 0x02;
    private static final int SYN_ACK = 0x12;
    private static final int ACK = 0x10;
    private static final int PSH = 0x08;
    private static final int RST = 0x04;
    private static final MacAddress CLIENT_MAC = FlatFixture.mac(50);
    private static final MacAddress MEMBER_MAC = FlatFixture.mac(21);

    private final SimulatedSwitch model = new SimulatedSwitch(OWNER, List.of(new SwitchPort(PORT, "p1", nodeMac(1))));

    @ParameterizedTest
    @EnumSource
    void bothSwitchesBehaveAlike(IpFamily family, @TempDir Path directory) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        SwitchIntent intent = TrackingFixture.intent(
                1,
                List.of(
                        TestIntents.listener(1, 7, vip, Traffic.port(Protocol.TCP, 80)),
                        TestIntents.listener(2, 7, vip, Traffic.port(Protocol.UDP, 80))),
                List.of(FlatFixture.pool(7, Forwarding.SOURCE_NAT, family, 8080, 1)));
        // With a single source port, both switches allocate the same one.
        List<Flow> flows = TestIntents.withSourcePort(Pipeline.flows(intent), SOURCE_PORT);
        Duration timeout = Duration.ofSeconds(30);
        try (var ovs = new PrivateSwitch(directory);
                var real = new OvsDatapath(
                        new OvsBridge(directory, PrivateSwitch.BRIDGE, timeout, timeout),
                        OWNER,
                        SwitchWatcher.none(),
                        Optional::empty)) {
            ovs.vsctl("del-port", "p1", "--", "del-port", "p2");
            ovs.addDummyPorts(PORT, PORT);
            for (Datapath datapath : List.of(real, model)) {
                datapath.install(FlowDelta.between(datapath.readBack().ownFlows(), flows));
            }
            ovs.appctl("dpctl/ct-disable-tcp-seq-chk");
            var both = new Switches(ovs, new DummyDatapath(ovs, real.sourceNat()), family);

            both.openAndCloseConnections();
            both.exchangeDatagrams();
            both.storeCopies();

            ovs.appctl("revalidator/purge");
            assertEquals(counters(real), counters(model));
            both.interleaveReports();
        }
    }

    /** Leaves out the table that only applies meters, which the simulated switch skips. */
    private static SortedMap<FlowKey, Long> counters(Datapath datapath) throws DatapathException {
        SortedMap<FlowKey, Long> counted = new TreeMap<>();
        datapath.readBack().own().values().stream()
                .filter(flow -> flow.packets() > 0)
                .filter(flow -> flow.flow().key().table() != PipelineTable.CLIENT_LIMIT.id())
                .forEach(flow -> counted.put(flow.flow().key(), flow.packets()));
        return counted;
    }

    /** Both switches, each with the controller's table. */
    private final class Switches {
        private final PrivateSwitch ovs;
        private final NatSwitch real;
        private final NatTable realTable;
        private final NatTable modelTable;
        private final Tuple request;
        private final Tuple reply;
        private final IpAddress peerSource;

        /** Both ends' sequence number. With the last connection's, a handshake would be a late duplicate. */
        private int sequence;

        Switches(PrivateSwitch ovs, NatSwitch real, IpFamily family) throws DatapathException {
            this.ovs = ovs;
            this.real = real;
            realTable = new UserspaceNatTable(real, ZONES, () -> TIMEOUTS, () -> 0);
            modelTable = new UserspaceNatTable(model.sourceNat(), ZONES, () -> TIMEOUTS, () -> 0);
            request = new Tuple(FlatFixture.client(family), FlatFixture.vip(family), Tuple.TCP, 4711, 80);
            reply = new Tuple(
                    FlatFixture.member(family, 1), FlatFixture.gateway(family, 1), Tuple.TCP, 8080, SOURCE_PORT);
            peerSource = FlatFixture.gateway(family, 2);
        }

        void openAndCloseConnections() throws DatapathException {
            assertEquals(Optional.empty(), send(MEMBER_MAC, reply, SYN_ACK));
            Packet relayed = send(CLIENT_MAC, request, ACK).orElseThrow();
            assertEquals(List.of(request, nodeMac(2)), List.of(relayed.tuple(), relayed.destinationMac()));

            open();
            assertEquals(Optional.empty(), send(CLIENT_MAC, request.from(request.source(), 4712), SYN));
            // The client's address changes, and changes back.
            assertEquals(
                    reply.reversed(),
                    send(FlatFixture.mac(51), request, ACK).orElseThrow().tuple());
            assertEquals(
                    FlatFixture.mac(51),
                    send(MEMBER_MAC, reply, ACK).orElseThrow().destinationMac());
            exchange(request, ACK, reply, ACK);
            // The client reuses its port without a close.
            open();
            exchange(request, FIN, reply, ACK);
            exchange(request, ACK, reply, FIN);
            exchange(request, ACK, reply, ACK);
            reopen();
            exchange(request, ACK, reply, RST | ACK);
            reopen();
        }

        /** The inner port of an entry that replaces a closed one depends on the version of Open vSwitch. */
        private void reopen() throws DatapathException {
            ClientSide closed = copy(request, reply, ClientSideLayout.CLOSED).client();
            onBothTables(table -> table.delete(List.of(closed)));
            open();
        }

        private void open() throws DatapathException {
            sequence += 1 << 20;
            exchange(request, SYN, reply, SYN_ACK);
            exchange(request, ACK, reply, ACK);
            assertEquals(
                    Optional.of(reply),
                    modelTable.byRequest(List.of(request)).getFirst().map(NatConnection::reply));
        }

        /**
         * A busy switch receives a handshake's ACK and the first request in one batch. It then reports both packets on the
         * client side before it reports them on the member side. A dummy port has no batches, so this reorders the reports.
         */
        void interleaveReports() throws DatapathException {
            List<IncomingFrame> ack = reportsOfHandshake(ACK);
            List<IncomingFrame> data = reportsOfHandshake(ACK | PSH);
            NatTable table = new UserspaceNatTable(real, ZONES, () -> TIMEOUTS, () -> 0);
            List.of(ack.get(0), data.get(0), ack.get(1), data.get(1)).forEach(table::onReport);
            assertEquals(
                    Optional.of(reply),
                    table.byRequest(List.of(request)).getFirst().map(NatConnection::reply));
        }

        /** Returns the two reports of a connection whose first ACK has the given flags, and deletes it. */
        private List<IncomingFrame> reportsOfHandshake(int flags) throws DatapathException {
            exchange(request, SYN, reply, SYN_ACK);
            DummyPort.receive(ovs, packet(CLIENT_MAC, request, flags));
            List<IncomingFrame> reports = new ArrayList<>();
            Await.until("two reports", () -> {
                real.poll().ifPresent(reports::add);
                return reports.size() == 2;
            });
            onBothTables(table -> table.delete(List.of(copy(request, reply, 0).client())));
            return reports;
        }

        void exchangeDatagrams() throws DatapathException {
            for (int i = 0; i < 2; i++) {
                exchange(udp(request), 0, udp(reply), 0);
            }
        }

        /** The copies are of a peer's connections, and the first replaces one of this switch. */
        void storeCopies() throws DatapathException {
            Tuple peerReply = reply.reversed().from(peerSource, 2000).reversed();
            NatConnection connection = copy(request, peerReply, 0);
            NatConnection flow = copy(udp(request), udp(peerReply), 0);
            onBothTables(table -> table.create(List.of(connection, flow)));
            exchange(request, ACK, peerReply, ACK);
            exchange(udp(request), 0, udp(peerReply), 0);

            ClientSide carried =
                    modelTable.clientSides(List.of(request)).getFirst().orElseThrow();
            onBothTables(table -> table.update(List.of(new NatTable.Change(carried, connection.client()))));
            exchange(request, FIN, peerReply, ACK);

            ClientSide closed =
                    copy(request, peerReply, ClientSideLayout.CLOSED).client();
            onBothTables(table -> table.update(List.of(new NatTable.Change(connection.client(), closed))));
            onBothTables(table -> table.delete(List.of(closed, flow.client())));
            assertEquals(
                    nodeMac(2), send(CLIENT_MAC, request, ACK).orElseThrow().destinationMac());
        }

        private static NatConnection copy(Tuple request, Tuple reply, int bits) {
            int mark = ClientSideLayout.KNOWN | ClientSideLayout.REPORTING | ClientSideLayout.COPIED | bits | MEMBER_ID;
            Tuple translated = reply.reversed().from(request.source(), request.sourcePort());
            return new NatConnection(new ClientSide(request, translated, mark, 99, CLIENT_MAC, PORT, true, 30), reply);
        }

        private static Tuple udp(Tuple tuple) {
            return new Tuple(
                    tuple.source(), tuple.destination(), Tuple.UDP, tuple.sourcePort(), tuple.destinationPort());
        }

        private void onBothTables(TableCall call) throws DatapathException {
            call.run(realTable);
            call.run(modelTable);
            compare();
        }

        private void exchange(Tuple sent, int sentFlags, Tuple returned, int returnedFlags) throws DatapathException {
            Packet forwarded = send(CLIENT_MAC, sent, sentFlags).orElseThrow();
            assertEquals(
                    List.of(returned.reversed(), MEMBER_MAC), List.of(forwarded.tuple(), forwarded.destinationMac()));
            Packet back = send(MEMBER_MAC, returned, returnedFlags).orElseThrow();
            assertEquals(List.of(sent.reversed(), CLIENT_MAC), List.of(back.tuple(), back.destinationMac()));
        }

        private Packet packet(MacAddress sender, Tuple tuple, int flags) {
            IpAddress from = tuple.source();
            IpAddress to = tuple.destination();
            return tuple.protocol() == Tuple.TCP
                    ? Packet.tcp(PORT, sender, nodeMac(1), from, tuple.sourcePort(), to, tuple.destinationPort())
                            .with(new TcpHeader(sequence, sequence, flags))
                    : Packet.udp(PORT, sender, nodeMac(1), from, tuple.sourcePort(), to, tuple.destinationPort());
        }

        /** Sends a packet through both switches, and returns it as it leaves the simulated one. */
        private Optional<Packet> send(MacAddress sender, Tuple tuple, int flags) throws DatapathException {
            Packet packet = packet(sender, tuple, flags);
            DummyPort.receive(ovs, packet);
            Verdict verdict = model.forward(packet);
            compare();
            return verdict instanceof Verdict.Sent sent
                    ? Optional.of(sent.first().packet())
                    : Optional.empty();
        }

        private void compare() throws DatapathException {
            List<String> expected = new ArrayList<>();
            List<String> received = new ArrayList<>();
            drain(model.sourceNat(), modelTable, expected);
            Await.until(
                    () -> "the packet-ins " + expected + " after " + received,
                    () -> drain(real, realTable, received) >= expected.size());
            assertEquals(
                    received.stream().sorted().toList(),
                    expected.stream().sorted().toList());
            assertEquals(entries(real), entries(model.sourceNat()));
        }
    }

    /** The product's own listing cannot address the dummy datapath. */
    private record DummyDatapath(PrivateSwitch ovs, NatSwitch bridge) implements NatSwitch {
        @Override
        public ClientTable clients() {
            return bridge.clients();
        }

        @Override
        public void list(int zone, Consumer<ConntrackEntry> consumer) {
            ovs.appctl("dpctl/dump-conntrack", "-s", "zone=" + zone)
                    .lines()
                    .forEach(line -> ConntrackLines.parse(zone, line).ifPresent(consumer));
        }

        @Override
        public void onPacket(Runnable action) {
            bridge.onPacket(action);
        }

        @Override
        public Optional<IncomingFrame> poll() {
            return bridge.poll();
        }

        @Override
        public long session() {
            return bridge.session();
        }

        @Override
        public long losses() throws DatapathException {
            return bridge.losses();
        }

        @Override
        public void execute(List<? extends PacketInResponse> requests) throws DatapathException {
            bridge.execute(requests);
        }
    }

    @FunctionalInterface
    private interface TableCall {
        void run(NatTable table) throws DatapathException;
    }

    /** Adds the descriptions of the queued packet-ins to a list, and returns its size. */
    private static int drain(NatSwitch bridge, NatTable table, List<String> packets) {
        for (Optional<IncomingFrame> next = bridge.poll(); next.isPresent(); next = bridge.poll()) {
            IncomingFrame packet = next.get();
            List<Object> parts = new ArrayList<>(List.of(
                    packet.cookie(),
                    packet.port(),
                    TransportFrame.parse(packet.frame()),
                    TcpHeader.parse(packet.frame())));
            if (Cookie.isKind(packet.cookie(), Cookie.Kind.REPORT)) {
                table.onReport(packet);
                Stream.of(Field.values())
                        .filter(field -> field.ovsName().startsWith("ct_"))
                        .forEach(field -> parts.add(
                                "%s=%x:%x".formatted(field.ovsName(), packet.high(field), packet.register(field))));
            }
            packets.add(parts.toString());
        }
        return packets.size();
    }

    /** Describes the entries of both zones. A slow host may take some seconds off their timeouts. */
    private static SortedSet<String> entries(NatSwitch bridge) throws DatapathException {
        SortedSet<String> entries = new TreeSet<>();
        for (int zone : List.of(ZONES.clientSide(), ZONES.memberSide())) {
            bridge.list(
                    zone,
                    entry -> entries.add("%d %s %s mark=%x label=%x:%x %s %s"
                            .formatted(
                                    zone,
                                    entry.original(),
                                    entry.reply(),
                                    entry.mark(),
                                    entry.labelHigh(),
                                    entry.labelLow(),
                                    entry.tcp(),
                                    entry.secondsLeft() > 900
                                            ? "open"
                                            : entry.secondsLeft() > 60 ? "half-closed" : "expiring")));
        }
        return entries;
    }
}
