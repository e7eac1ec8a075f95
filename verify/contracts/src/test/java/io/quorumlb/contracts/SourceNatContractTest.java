package io.quorumlb.contracts;

import static io.quorumlb.ovs.testbed.FlatFixture.PORT;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the same packets through source NAT in the simulated switch and in Open vSwitch, and compares the flows that
 * they match. A trace would not do, because it does not consult conntrack.
 */
@Tag("slow")
class SourceNatContractTest {
    private static final CookieOwner OWNER = new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK);
    private static final int SOURCE_PORT = 1000;
    private static final int SYN = 0x02;
    private static final int SYN_ACK = 0x12;
    private static final int ACK = 0x10;
    private static final int RST = 0x04;

    private final SimulatedSwitch model = new SimulatedSwitch(OWNER, List.of(new SwitchPort(PORT, "p1", nodeMac(1))));

    @ParameterizedTest
    @EnumSource
    void bothSwitchesMatchTheSameFlows(IpFamily family, @TempDir Path directory) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        IpAddress client = FlatFixture.client(family);
        IpAddress member = FlatFixture.member(family, 1);
        IpAddress source = FlatFixture.gateway(family, 1);
        MacAddress clientMac = FlatFixture.mac(50);
        MacAddress memberMac = FlatFixture.mac(21);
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
            Packet request = Packet.tcp(PORT, clientMac, nodeMac(1), client, 4711, vip, 80);
            Packet reply = Packet.tcp(PORT, memberMac, nodeMac(1), member, 8080, source, SOURCE_PORT);
            Packet datagram = Packet.udp(PORT, clientMac, nodeMac(1), client, 4711, vip, 80);

            assertEquals(Optional.empty(), send(ovs, reply.with(Field.TCP_FLAGS, SYN_ACK)));
            Packet forwarded = send(ovs, request.with(Field.TCP_FLAGS, SYN)).orElseThrow();
            assertEquals(List.of(source, SOURCE_PORT, member, 8080, memberMac), endpoints(forwarded));
            Packet returned = send(ovs, reply.with(Field.TCP_FLAGS, SYN_ACK)).orElseThrow();
            assertEquals(List.of(vip, 80, client, 4711, clientMac), endpoints(returned));
            assertEquals(
                    endpoints(forwarded),
                    endpoints(send(ovs, request.with(Field.TCP_FLAGS, ACK)).orElseThrow()));
            assertEquals(
                    Optional.empty(),
                    send(ovs, request.with(Field.TCP_SRC, 4712).with(Field.TCP_FLAGS, SYN)));

            assertEquals(
                    endpoints(forwarded),
                    endpoints(send(ovs, request.with(Field.TCP_FLAGS, ACK)).orElseThrow()));
            assertEquals(
                    endpoints(returned),
                    endpoints(send(ovs, reply.with(Field.TCP_FLAGS, RST)).orElseThrow()));

            Packet response = Packet.udp(PORT, memberMac, nodeMac(1), member, 8080, source, SOURCE_PORT);
            for (int i = 0; i < 2; i++) {
                assertEquals(endpoints(forwarded), endpoints(send(ovs, datagram).orElseThrow()));
                assertEquals(endpoints(returned), endpoints(send(ovs, response).orElseThrow()));
            }

            ovs.appctl("revalidator/purge");
            assertEquals(counters(real), counters(model));
        }
    }

    private static SortedMap<FlowKey, Long> counters(Datapath datapath) throws DatapathException {
        SortedMap<FlowKey, Long> counted = new TreeMap<>();
        datapath.readBack().own().values().stream()
                .filter(flow -> flow.packets() > 0)
                .forEach(flow -> counted.put(flow.flow().key(), flow.packets()));
        return counted;
    }

    private static List<Object> endpoints(Packet packet) {
        return List.of(
                packet.source(),
                packet.sourcePort(),
                packet.destination(),
                packet.destinationPort(),
                packet.destinationMac());
    }

    /** Sends a packet through both switches, and returns it as it leaves the simulated one. */
    private Optional<Packet> send(PrivateSwitch ovs, Packet packet) {
        DummyPort.receive(ovs, packet);
        Verdict verdict = model.forward(packet);
        return verdict instanceof Verdict.Sent sent ? Optional.of(sent.first().packet()) : Optional.empty();
    }
}
