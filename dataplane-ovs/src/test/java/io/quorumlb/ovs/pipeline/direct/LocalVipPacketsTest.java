package io.quorumlb.ovs.pipeline.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.linux.network.PolicyRouting;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.LocalVip;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.VipRouting;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs real clients on node 1's host, which has the VIP for a proxy. Node 2 has the other proxy, and member 1 a database. */
@Tag("slow")
@Timeout(300)
public class LocalVipPacketsTest {
    private static final int PROXY = 80;
    private static final int DATABASE = 5432;
    private static final int BULK_BYTES = 200_000;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        network.member(1).serve(DATABASE);
        for (FlatNode node : network.nodes()) {
            node.holdVips(Stream.of(IpFamily.values()).map(FlatFixture::vip).toList());
            node.deliverFrom(network.nodes());
            node.host().serve(PROXY);
        }
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static FlatHost host() {
        return network.node(1).host();
    }

    private static void serve(IpFamily family, int owner, int proxy) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        ServedPool proxies = FlatFixture.pool(7, Forwarding.DIRECT, family, PROXY, proxy)
                .with(List.of(new ServedMember(
                        70 + proxy,
                        FlatFixture.node(family, proxy),
                        PROXY,
                        FlatFixture.SEGMENT,
                        Optional.of(FlatFixture.nodeMac(proxy)))));
        for (FlatNode node : network.nodes()) {
            node.install(FlatFixture.intent(
                    node.number(),
                    FlatFixture.ownership(node.number(), owner, 1),
                    List.of(
                            TestIntents.listener(1, 7, vip, Traffic.port(Protocol.TCP, PROXY)),
                            TestIntents.listener(2, 7, vip, Traffic.port(Protocol.UDP, PROXY)),
                            TestIntents.listener(3, 8, vip, Traffic.port(Protocol.TCP, DATABASE))),
                    List.of(proxies, FlatFixture.pool(8, Forwarding.SOURCE_NAT, family, DATABASE, 1))));
        }
        Stream.of(host(), network.router()).forEach(FlatHost::forgetNeighbours);
    }

    private static void route(IpFamily family, LocalVip.Role role) {
        IpAddress router = IpAddress.parse(host().namespace()
                .ip(family == IpFamily.IPV4 ? "-4" : "-6", "route", "show", "default")
                .split(" ", -1)[2]);
        var routing = VipRouting.of(List.of(new LocalVip(
                FlatFixture.vip(family),
                "eth0",
                FlatFixture.node(family, 1),
                Optional.empty(),
                List.of(
                        new LocalVip.Listener(new Traffic.AllPorts(Protocol.TCP), LocalVip.Role.CLIENT),
                        new LocalVip.Listener(Traffic.port(Protocol.TCP, PROXY), role),
                        new LocalVip.Listener(Traffic.port(Protocol.UDP, PROXY), role)),
                List.of("eth0"),
                Optional.of(new LocalVip.NextHop("eth0", router)))));
        assertEquals(routing, host().namespace().call(() -> {
            PolicyRouting.set(routing);
            return PolicyRouting.read();
        }));
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 1, 0", "IPV4, 2, 1", "IPV6, 1, 0", "IPV6, 2, 0"})
    void hostKeepsItsDatabaseSessionsWhenItGetsTheVip(IpFamily family, int owner, int reversePathFilter)
            throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        host().namespace().run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=" + reversePathFilter);
        serve(family, owner, 1);
        var _ = host().namespace().call(() -> {
            LoopbackVips.remove(vip);
            PolicyRouting.set(VipRouting.NONE);
            return vip;
        });
        try {
            Greeting session = host().connect(vip, DATABASE);

            route(family, LocalVip.Role.SERVING);
            network.node(1)
                    .holdVips(Stream.of(IpFamily.values()).map(FlatFixture::vip).toList());
            host().forgetNeighbours();

            assertEquals(FlatHost.OK, host().echo(session, BULK_BYTES));
            assertEquals(network.member(1).name(), host().connect(vip, DATABASE).server());
            assertEquals(host().name(), network.farClient().connect(vip, PROXY).server());
        } finally {
            host().namespace().run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=0");
        }
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 1", "IPV4, 2", "IPV6, 1", "IPV6, 2"})
    void idleHostReachesTheOtherProxyAndNoConnectionMoves(IpFamily family, int owner) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        String other = network.node(2).host().name();
        serve(family, owner, 2);
        route(family, LocalVip.Role.SERVING);
        Greeting local = host().connect(vip, PROXY);

        route(family, LocalVip.Role.IDLE);
        Greeting balanced = host().connect(vip, PROXY);
        assertEquals(List.of(host().name(), other), List.of(local.server(), balanced.server()));
        assertEquals(other, host().datagram(vip, PROXY, 100).server());
        assertEquals(FlatHost.OK, host().echo(local, BULK_BYTES));

        route(family, LocalVip.Role.SERVING);
        assertEquals(FlatHost.OK, host().echo(balanced, BULK_BYTES));
        assertEquals(host().name(), host().connect(vip, PROXY).server());
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 1", "IPV4, 2", "IPV6, 1", "IPV6, 2"})
    void balancedConnectionMayReturnToItsHost(IpFamily family, int owner) throws DatapathException {
        serve(family, owner, 1);
        route(family, LocalVip.Role.IDLE);

        Greeting connection = host().connectFrom(FlatFixture.node(family, 1), FlatFixture.vip(family), PROXY);

        assertEquals(host().name(), connection.server());
        assertEquals(FlatHost.OK, host().echo(connection, BULK_BYTES));
    }

    @ParameterizedTest
    @EnumSource
    void hostFollowsTheVipToItsNextOwner(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        serve(family, 1, 2);
        route(family, LocalVip.Role.IDLE);
        var _ = host().connect(vip, PROXY);

        // For a local address, the kernel ignores announcements during the first second of an entry. Owners repeat
        // them.
        while (!host().namespace()
                .ip("neighbour", "show", vip.toString())
                .contains(FlatFixture.nodeMac(2).toString())) {
            network.node(2).announce(vip);
        }
    }

    @ParameterizedTest
    @EnumSource
    void proxyKeepsItsRemoteClientsWithoutADefaultRoute(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        String ip = family == IpFamily.IPV4 ? "ip -4" : "ip -6";
        serve(family, 2, 1);
        route(family, LocalVip.Role.SERVING);
        Greeting open = network.farClient().connect(vip, PROXY);
        String route = host().namespace().run("sh", "-c", ip + " route show default; " + ip + " route delete default");
        try {
            assertEquals(FlatHost.OK, network.farClient().echo(open, BULK_BYTES));
            assertEquals(host().name(), network.farClient().connect(vip, PROXY).server());
        } finally {
            host().namespace().run("sh", "-c", ip + " route add " + route);
        }
    }
}
