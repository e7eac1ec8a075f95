package io.quorumlb.ovs.pipeline.filter;

import static io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest.filtered;
import static io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest.list;
import static io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest.many;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests allow and deny lists with real packets. */
@Tag("slow")
@Timeout(600)
public class SourceFilterPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final FlowCounterKey FILTERED = new FlowCounterKey.Filtered(1);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final FlatNode node = network.node(1);
    private final FlatHost client = network.farClient();

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 1);
        network.member(1).serve(PORT);
        network.member(2).serve(PORT);
        for (IpFamily family : IpFamily.values()) {
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family));
            network.member(2)
                    .namespace()
                    .ip(
                            "route",
                            "add",
                            FlatFixture.farClient(family).toString(),
                            "via",
                            FlatFixture.gateway(family, 1).toString());
        }
        // A shared link passes the replies of a nat pool to the switch only if it redirects their destination.
        network.node(1)
                .redirect(new TreeSet<>(
                        Stream.of(IpFamily.values()).map(FlatFixture::farClient).toList()));
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static SwitchIntent open(Forwarding mode, IpFamily family) {
        IpAddress vip = FlatFixture.vip(family);
        return FlatFixture.intent(
                1,
                List.of(
                        TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.TCP, PORT)),
                        TestIntents.listener(2, POOL, vip, Traffic.port(Protocol.UDP, PORT))),
                List.of(FlatFixture.pool(POOL, mode, family, PORT, mode == Forwarding.NAT ? 2 : 1)));
    }

    private void assertDropped(IpFamily family) {
        long before = node.counted(FILTERED);
        assertEquals(FlatHost.TIMEOUT, client.attempt(FlatFixture.vip(family), PORT));
        Conditions.await(() -> node.counted(FILTERED) > before);
    }

    private void assertTraced(SwitchIntent intent, IpFamily family, String drop) throws DatapathException {
        var tuple = new Tuple(FlatFixture.farClient(family), FlatFixture.vip(family), Tuple.TCP, 4000, PORT);
        PacketPath traced = new PacketTracer(node.bridge()).trace(intent, tuple);
        PacketPath predicted = PacketPath.predicted(intent, tuple);
        assertEquals(drop, predicted.drop());
        assertTrue(predicted.agrees(traced) && traced.drop().endsWith(drop), traced::toString);
    }

    @ParameterizedTest
    @CsvSource({"NAT, IPV4", "NAT, IPV6", "DIRECT, IPV4", "DIRECT, IPV6", "SOURCE_NAT, IPV4", "SOURCE_NAT, IPV6"})
    void listsDecideInEveryMode(Forwarding mode, IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        Optional<PrefixSet> networks = list("10.9.0.0/16", "10.9.0.0/24", "fd00:9::/32");
        node.install(open(mode, family));
        Greeting older = client.connect(vip, PORT);

        SwitchIntent allowed = filtered(open(mode, family), networks, list("10.9.0.50", "fd00:9::50"));
        node.install(allowed);
        assertEquals(FlatHost.OK, client.echo(older, 100));
        client.finish(client.connect(vip, PORT));
        assertEquals(older.server(), client.datagram(vip, PORT, 10).server());
        assertTraced(allowed, family, "");

        SwitchIntent denied = filtered(open(mode, family), networks, list(FlatFixture.farClient(family)));
        node.install(denied);
        assertDropped(family);
        assertEquals(FlatHost.TIMEOUT, client.result("echo", older.id(), 1, 0.3));
        client.reset(older);
        assertTraced(denied, family, "the client is in the deny list");

        SwitchIntent otherFamily =
                filtered(open(mode, family), list(family == IpFamily.IPV4 ? "::/0" : "0.0.0.0/0"), Optional.empty());
        node.install(otherFamily);
        assertDropped(family);
        assertTraced(otherFamily, family, "the client is not in the allow list");
    }

    @Test
    void lostFlowsOfADenyListCloseTheListener() throws DatapathException {
        node.install(filtered(open(Forwarding.DIRECT, IpFamily.IPV4), Optional.empty(), list("192.0.2.0/24")));
        node.ovs().ofctl("del-flows", "table=" + PrefixFlows.TABLE);
        node.ovs().appctl("revalidator/purge");
        assertDropped(IpFamily.IPV4);
    }

    @Test
    void fullListIsReadBackAndRepaired() throws DatapathException {
        SwitchIntent open = open(Forwarding.DIRECT, IpFamily.IPV4);
        SwitchIntent intent = filtered(open, list("10.9.0.51").map(many(9_999)::plus), Optional.empty());
        node.install(intent);
        client.finish(client.connect(FlatFixture.vip(IpFamily.IPV4), PORT));
        assertEquals(FlatHost.TIMEOUT, network.client().attempt(FlatFixture.vip(IpFamily.IPV4), PORT));

        String table = "table=%d,ip,".formatted(PrefixFlows.TABLE);
        node.ovs().ofctl("del-flows", table + "nw_src=10.9.0.51");
        node.ovs().ofctl("mod-flows", table + "nw_src=198.0.0.0/24,actions=drop");
        node.ovs()
                .ofctl(
                        "add-flow",
                        table
                                + "cookie=%#x,priority=100,reg6=1/0xffff,actions=set_field:0x10000/0x10000->reg6"
                                        .formatted(Cookie.of(Cookie.Kind.PREFIX, 0, 1)));
        FlowDelta repair = FlowDelta.between(node.datapath().readBack().own(), Pipeline.flowSet(intent));
        assertEquals(List.of(2, 1), List.of(repair.add().size(), repair.delete().size()));
        node.datapath().install(repair);
        assertEquals(0, node.delta(intent).size());
        node.install(open);
    }
}
