package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.redirect.PlainVeth;
import io.quorumlb.net.Frontend;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.NodePorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests pass a real switch and the lease gate only while a lease runs. */
public class LeasePacketsTest extends ThreeNodeFixture {
    private static final int GATE_PORT = 73;
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final AtomicLong NONCES = new AtomicLong();

    @BeforeAll
    static void addGates() {
        Prerequisites.program("nft");
        for (FlatNode node : net.nodes()) {
            var _ = node.host().namespace().call(() -> {
                new PlainVeth(LeaseUpdate.SWITCH_PORT, LeaseUpdate.GATE)
                        .repair(MacAddress.parse("02:51:55:00:00:02"), 1500);
                return true;
            });
            node.ovs()
                    .vsctl(
                            "add-port",
                            PrivateSwitch.BRIDGE,
                            LeaseUpdate.SWITCH_PORT,
                            "--",
                            "set",
                            "interface",
                            LeaseUpdate.SWITCH_PORT,
                            "ofport_request=" + GATE_PORT);
        }
    }

    @Override
    SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        return super.intent(node, listeners, pools)
                .withLinks(new Links(List.of(), List.of(), Optional.empty(), Optional.of(GATE_PORT), NodePorts.NONE));
    }

    private static void write(int node, LeaseUpdate update) {
        OvsDatapath datapath = net.node(node).datapath();
        var _ = net.node(node).host().namespace().call(() -> {
            datapath.writeLease(update);
            return true;
        });
    }

    private static long startClocks(int node) {
        long nonce = NONCES.incrementAndGet();
        write(node, new LeaseUpdate.Clocks(nonce, new TreeSet<>(List.of(SHORT, LONG))));
        return nonce;
    }

    private List<LeaseUpdate.Grant> grants(int node, Duration length, int port, int member) {
        return Stream.of(Protocol.values())
                .map(protocol -> new Frontend(vip(), protocol, new PortRange(port, port), List.of())
                        .tag(member, pool(1).members().getFirst().address()))
                .map(tag ->
                        new LeaseUpdate.Grant(tag, length, "lbs", net.node(node).mac()))
                .toList();
    }

    private long renew(int node, Duration length) {
        long nonce = startClocks(node);
        write(node, new LeaseUpdate.Grants(nonce, grants(node, length, 80, MEMBER_1)));
        return nonce;
    }

    private static String nft(String... arguments) {
        return net.node(1)
                .host()
                .namespace()
                .run(Stream.concat(Stream.of("nft"), Stream.of(arguments)).toArray(String[]::new));
    }

    private boolean isDropped(int clientPort) {
        return attemptDatagram(clientPort).equals(FlatHost.TIMEOUT);
    }

    @Test
    void anExpiredLeaseStopsKnownAndNewConnectionsUntilItIsRenewed() throws Exception {
        serve(pool(1).asSinglePrimary());
        int flow = nextPort++;
        renew(1, LONG);
        var _ = datagram(flow);
        Connection open = connect(net.client(), 80);

        long last = renew(1, SHORT);
        // The datagrams keep the datapath's cached flow in use.
        Conditions.await(() -> isDropped(flow), () -> "the flow is still forwarded");
        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        assertTrue(
                counted(1, new FlowCounterKey.Dropped(DropCause.NO_LEASE, PipelineTable.INGRESS.id(), POOL, 0)) >= 2);

        write(1, new LeaseUpdate.Grants(last, grants(1, SHORT, 80, MEMBER_1)));
        assertTrue(isDropped(flow), "a late grant");
        long next = startClocks(1);
        assertTrue(isDropped(flow), "a clock without a grant");
        write(1, new LeaseUpdate.Grants(next, grants(1, LONG, 80, MEMBER_1 + 1)));
        assertTrue(isDropped(flow), "a grant for another member");
        write(1, new LeaseUpdate.Grants(next, grants(1, LONG, 81, MEMBER_1)));
        assertTrue(isDropped(flow), "a grant for another listener");

        renew(1, LONG);
        assertEquals(FlatHost.OK, open.echo(100_000));
    }

    @Test
    void aConnectionContinuesThroughAnotherNodeWhileItsRepliesPassOneWithoutALease() throws Exception {
        family = IpFamily.IPV6;
        serve(pool(1).asSinglePrimary());
        renew(1, LONG);
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        write(1, new LeaseUpdate.Grants(startClocks(1), List.of()));
        assertTrue(isDropped(nextPort++));

        renew(2, LONG);
        steer(2, 1);
        assertEquals(FlatHost.OK, open.echo(100));
    }

    @Test
    void neitherADeletedNorAReloadedTableForwardsUntilTheNextRenewal(@TempDir Path directory) throws Exception {
        serve(pool(1).asSinglePrimary());
        int flow = nextPort++;
        renew(1, LONG);
        var _ = datagram(flow);
        Path saved = Files.writeString(directory.resolve("saved"), nft("list", "table", "netdev", LeaseUpdate.TABLE));

        nft("delete", "table", "netdev", LeaseUpdate.TABLE);
        assertTrue(isDropped(flow));
        nft("--file", saved.toString());
        assertTrue(isDropped(flow));
        renew(1, LONG);
        var _ = datagram(flow);

        // The table with which release 1.0.0 blocks listeners.
        nft("delete", "table", "netdev", LeaseUpdate.TABLE);
        nft("table netdev %s { chain to_switch { type filter hook ingress device lbs priority -400; drop; }; }"
                .formatted(LeaseUpdate.TABLE));
        renew(1, LONG);
        var _ = datagram(flow);
    }

    @Test
    void oneRenewalCarriesTheGrantsOfManyListenersAndLengths() throws Exception {
        serve(pool(1).asSinglePrimary());
        List<LeaseUpdate.Grant> all = new ArrayList<>();
        for (int tag = 0; tag < 65_535; tag++) {
            all.add(new LeaseUpdate.Grant(
                    new MacAddress(tag),
                    Duration.ofSeconds(tag % 256),
                    "lbs",
                    net.node(1).mac()));
        }
        all.addAll(grants(1, LONG, 80, MEMBER_1));

        write(1, new LeaseUpdate.Grants(startClocks(1), all));
        assertEquals(FlatHost.OK, connect(net.client(), 80).echo(100));
    }

    @Test
    void aTraceContinuesPastTheGateOnlyWithALease() throws Exception {
        serve(pool(1).asSinglePrimary());
        SwitchIntent intent = intent(1, listeners(POOL), List.of(pool(1).asSinglePrimary()));
        var tuple = new Tuple(IpAddress.parse("198.51.100.7"), vip(), Tuple.TCP, 40_000, 80);

        PacketPath traced = new PacketTracer(net.node(1).bridge()).trace(intent, tuple);
        assertTrue(
                traced.pastLeaseGate(intent, _ -> true).agrees(PacketPath.predicted(intent, tuple)), traced::toString);
        assertTrue(traced.pastLeaseGate(intent, _ -> false).drop().contains("no lease"));
    }
}
