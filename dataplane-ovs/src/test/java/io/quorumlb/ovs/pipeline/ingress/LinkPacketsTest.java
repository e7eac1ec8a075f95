package io.quorumlb.ovs.pipeline.ingress;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.egress.ClientRouteFlows;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets with VLAN tags, and from behind a second router, to a node on a shared link. */
@Tag("slow")
@Timeout(300)
public class LinkPacketsTest {
    private static final int PORT = 8080;
    /** No host has this MAC address. The tagger passes the frames for it on to the node. */
    private static final MacAddress TAGGER = FlatFixture.mac(99);

    /** Sends a frame with a tag, and prints whether the node's response has one. */
    private static final String ASK = """
            import socket, struct, sys, time
            device, tci, seconds, node, frame = sys.argv[1:]
            frame = bytes.fromhex(frame)
            raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
            raw.setsockopt(263, 8, 1)  # PACKET_AUXDATA
            raw.bind((device, 0))
            raw.send(frame[:12] + struct.pack('!HH', 0x8100, int(tci)) + frame[12:])
            raw.settimeout(float(seconds))
            try:
                while True:
                    got, aux, _, _ = raw.recvmsg(2000, 100)
                    response = got[12:14] == b'\\x08\\x06' and got[21] == 2 or got[12:14] == b'\\x86\\xdd' and got[54] == 136
                    if response and got[:12] == frame[6:12] + bytes.fromhex(node.replace(':', '')):
                        print('tagged' if struct.unpack_from('I', aux[0][2])[0] & 0x10 else 'untagged')
                        break
            except TimeoutError:
                print('none')
            """;

    private static final String TAG_ALL = """
            import socket, sys
            tagger, node = (bytes.fromhex(mac.replace(':', '')) for mac in sys.argv[1:])
            raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
            raw.bind(('eth0', 0))
            print('ready', flush=True)
            while True:
                frame = raw.recv(2000)
                if frame[:6] == tagger:
                    raw.send(node + frame[6:12] + bytes.fromhex('8100a000') + frame[12:])
            """;

    private static final int PRIORITY_5 = 0xa000;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork net;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        net = new FlatNetwork(directory, 1);
        net.member(1).serve(PORT);
        net.client().namespace().run("ethtool", "-K", "eth0", "tx", "off");
    }

    @AfterAll
    static void stop() {
        net.close();
    }

    private static SwitchIntent install(IpAddress vip, Links links) throws DatapathException {
        SwitchIntent intent = TrackingFixture.intent(
                        1,
                        List.of(
                                TestIntents.listener(1, 7, vip, Traffic.port(Protocol.TCP, 80)),
                                TestIntents.listener(2, 7, vip, Traffic.port(Protocol.UDP, 80))),
                        List.of(FlatFixture.pool(7, Forwarding.SOURCE_NAT, vip.family(), PORT, 1)))
                .withLinks(links);
        net.node(1).install(intent);
        return intent;
    }

    private static String resolve(FlatHost from, String device, IpAddress vip, int tci, String seconds) {
        byte[] frame = new NeighbourRequest("", FlatFixture.clientMac(), FlatFixture.client(vip.family()), vip).frame();
        return from.namespace()
                .run(
                        "/usr/bin/python3",
                        "-c",
                        ASK,
                        device,
                        "" + tci,
                        seconds,
                        FlatFixture.nodeMac(1).toString(),
                        HexFormat.of().formatHex(frame))
                .strip();
    }

    @ParameterizedTest
    @EnumSource
    void priorityTaggedFramesAreServed(IpFamily family) throws DatapathException, IOException {
        IpAddress vip = FlatFixture.vip(family, 0);
        var _ = install(vip, Links.NONE);
        assertEquals("untagged", resolve(net.client(), "eth0", vip, PRIORITY_5, "20"));

        Namespace client = net.client().namespace();
        client.ip("neigh", "replace", vip.toString(), "lladdr", TAGGER.toString(), "dev", "eth0");
        Process tagger = new ProcessBuilder(client.inside(
                        "/usr/bin/python3",
                        "-c",
                        TAG_ALL,
                        TAGGER.toString(),
                        FlatFixture.nodeMac(1).toString()))
                .start();
        try {
            assertEquals("ready", tagger.inputReader().readLine());
            assertEquals(FlatHost.OK, net.client().echo(net.client().connect(vip, 80), 10_000));
            assertEquals("member1", net.client().datagram(vip, 80, 100).server());
        } finally {
            tagger.destroy();
        }
    }

    @ParameterizedTest
    @EnumSource
    void framesOfRealVlansAreNotServed(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family, 1);
        var _ = install(vip, Links.NONE);
        // A frame sent into the veth arrives as on a dedicated link.
        assertEquals("none", resolve(net.node(1).host(), "lbh", vip, PRIORITY_5 | 7, "0.4"));

        // Without its flow for other VLANs, the switch answers whatever the tc filters pass.
        net.node(1)
                .ovs()
                .ofctl(
                        "del-flows",
                        "--strict",
                        "table=0,priority=2000,in_port=%d,vlan_tci=0x1000/0x1000".formatted(FlatFixture.PORT));
        assertNotEquals("none", resolve(net.node(1).host(), "lbh", vip, PRIORITY_5 | 7, "20"));
        assertEquals("none", resolve(net.client(), "eth0", vip, PRIORITY_5 | 7, "0.4"));
    }

    private static ClientRoute route(IpFamily family, int network, int hostBits, Optional<MacAddress> router) {
        int bits = family == IpFamily.IPV4 ? 32 : 128;
        return new ClientRoute(
                FlatFixture.PORT,
                new InterfacePrefix(FlatFixture.address(family, network, 0), bits - hostBits),
                router);
    }

    @ParameterizedTest
    @EnumSource
    void sourceNatRepliesThroughTheSecondRouter(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family, 2);
        // The client's host is the second router, and the client is an address behind it.
        String behind = FlatFixture.address(family, 77, 5).toString();
        Namespace router = net.client().namespace();
        router.ip("address", "add", behind, "dev", "lo", "nodad");
        router.ip("route", "add", vip.toString(), "dev", "eth0", "src", behind);
        net.client().steer(vip, 1);
        var _ = install(vip, Links.NONE);
        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip, 80));

        for (Optional<MacAddress> mac : List.of(Optional.of(FlatFixture.clientMac()), Optional.<MacAddress>empty())) {
            var _ = install(vip, new Links(List.of(), List.of(route(family, 77, 8, mac))));
            assertEquals(FlatHost.OK, net.client().echo(net.client().connect(vip, 80), 10_000));
            assertEquals("member1", net.client().datagram(vip, 80, 100).server());
            assertEquals("member1", net.farClient().connect(vip, 80).server());
        }
    }

    @ParameterizedTest
    @EnumSource
    void natRepliesTakeTheLongestPrefix(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family, 3);
        SwitchIntent intent = install(
                vip,
                new Links(
                        List.of(),
                        List.of(
                                route(family, 77, 2, Optional.empty()),
                                route(family, 77, 4, Optional.of(FlatFixture.mac(4))),
                                route(family, 77, 16, Optional.of(FlatFixture.mac(16))))));
        Map<IpAddress, MacAddress> expected = Map.of(
                FlatFixture.address(family, 77, 1), FlatFixture.mac(1),
                FlatFixture.address(family, 77, 9), FlatFixture.mac(4),
                FlatFixture.address(family, 77, 99), FlatFixture.mac(16),
                FlatFixture.address(family, 78, 1), FlatFixture.mac(1));
        expected.forEach((client, router) -> {
            String reply = (family == IpFamily.IPV4 ? "ip,nw_ttl=9,nw_dst=" : "ipv6,nw_ttl=9,ipv6_dst=") + client;
            String trace = net.node(1)
                    .ovs()
                    .appctl("ofproto/trace-packet-out", PrivateSwitch.BRIDGE, "in_port=1," + reply, "resubmit(,25)");
            assertTrue(trace.contains(router + "->eth_dst"), trace);
            assertEquals(
                    router,
                    ClientRouteFlows.natHop(intent, vip, client).orElseThrow().mac());
        });
        assertEquals(intent.nextHops(), ReadBack.nextHopMacs(Pipeline.flows(intent)));
    }
}
