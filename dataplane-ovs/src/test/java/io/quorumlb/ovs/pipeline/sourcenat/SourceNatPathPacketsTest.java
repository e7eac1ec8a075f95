package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.neighbour.NeighbourResolver;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replies follow a change of their path, also on a node that has only a copy. No router is configured. */
public class SourceNatPathPacketsTest extends ThreeNodeFixture {
    private static final MacAddress MOVED = MacAddress.parse("02:00:00:00:77:01");

    private final List<Runnable> cleanups = new ArrayList<>();

    @AfterEach
    void cleanUp() {
        cleanups.forEach(Runnable::run);
    }

    @Override
    SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        return FlatFixture.withSegment(
                        super.intent(node, listeners, pools), segment -> segment.withRouter(new TreeMap<>()))
                .withNextHops(new TreeMap<>());
    }

    /** Passes a node's announcements to its controller, once it has seen the present MAC address of a host. */
    private void listen(FlatNode node, IpAddress host) {
        var seen = new AtomicBoolean();
        NeighbourResolver resolver = node.host()
                .namespace()
                .call(() -> NeighbourResolver.start(
                        List.of("eth0"),
                        _ -> seen.set(true),
                        move -> node.nat().replicator().onNeighbourMoved(move.address(), move.mac(), move.previous()),
                        _ -> {}));
        cleanups.add(resolver::close);
        var request = new NeighbourRequest("eth0", node.mac(), FlatFixture.node(family, node.number()), host);
        Conditions.await(() -> resolver.sendRequests(List.of(request)).isEmpty() && seen.get());
    }

    /** Gives a host another MAC address, which its kernel announces. */
    private void move(FlatHost host, MacAddress original) {
        host.namespace().run("sysctl", "-qw", "net.ipv4.conf.eth0.arp_notify=1", "net.ipv6.conf.eth0.ndisc_notify=1");
        host.namespace().ip("link", "set", "dev", "eth0", "address", MOVED.toString());
        cleanups.add(() -> host.namespace().ip("link", "set", "dev", "eth0", "address", original.toString()));
    }

    /** The member sends through node 2 first, so that no request can teach any node the new address. */
    private void assertMemberReaches(Connection moved, Connection unmoved, MacAddress unchanged) {
        steer(1, 2);
        assertEquals(FlatHost.OK, moved.serverSpeaks());
        assertEquals(
                unchanged, net.node(2).nat().await(unmoved.port(), _ -> true).sender());
        steer(1, 1);
        assertEquals(FlatHost.OK, moved.serverSpeaks());
    }

    @ParameterizedTest
    @EnumSource
    void idleClientIsReachedAtTheMacAddressThatItAnnounces(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection far = connect(net.farClient(), 80);
        Connection near = connect(net.client(), 80);
        awaitCopied(near);
        net.nodes().forEach(node -> listen(node, FlatFixture.client(family)));
        move(net.client(), FlatFixture.clientMac());
        assertMemberReaches(near, far, FlatFixture.mac(1));
    }

    @Test
    void lastResponseReachesAClientWhoseNewMacAddressIsLearnedAfterBothFins() throws DatapathException {
        family = IpFamily.IPV4;
        serve(pool(1));
        Connection near = connect(net.client(), 80);
        awaitCopied(near);
        assertEquals(FlatHost.OK, near.server().result("linger", near.greeting().clientPort()));
        assertEquals(FlatHost.OK, net.client().result("shut", near.greeting().id()));
        net.node(2).nat().await(near.port(), NatCopy::clientFin);
        move(net.client(), FlatFixture.clientMac());
        near.server().speak(near.greeting());
        near.server().hangUp(near.greeting());
        net.node(2).nat().await(near.port(), NatCopy::isClosed);

        net.node(1).nat().replicator().onNeighbourMoved(FlatFixture.client(family), MOVED, Optional.empty());
        assertEquals(FlatHost.OK, net.client().hear(near.greeting()));
    }

    @ParameterizedTest
    @EnumSource
    void idleClientsAreReachedAtTheMacAddressThatTheirRouterAnnounces(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection near = connect(net.client(), 80);
        Connection far = connect(net.farClient(), 80);
        awaitCopied(far);
        net.nodes().forEach(node -> listen(node, FlatFixture.address(family, 1, 1)));
        move(net.router(), FlatFixture.mac(1));
        assertMemberReaches(far, near, FlatFixture.clientMac());
    }

    @ParameterizedTest
    @EnumSource
    void nodeWithACopyForwardsFragmentedResponses(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        net.limitPathToFarClient(family, 1300);
        assertEquals(FlatHost.OK, connect(net.farClient(), 80).echo(20_000));
        assertEquals(1300, net.member(1).pathMtu(gateway(family, 1)));
        int port = nextPort++;
        assertTrue(large(port).startsWith("0 member1"));
        awaitEverywhere(port, _ -> true);

        // Node 2 must use its copy, because node 1 drops what it relays.
        net.node(1)
                .ovs()
                .ofctl("add-flow", "cookie=7,priority=2000,dl_src=%s,actions=drop".formatted(FlatFixture.nodeMac(2)));
        cleanups.add(() -> net.node(1).ovs().ofctl("del-flows", "cookie=7/-1"));
        steer(1, 2);
        assertTrue(large(port).startsWith("0 member1"));
    }

    private String large(int clientPort) {
        return net.client().result("udp", vip(), 80, 1400, 20 * FlatNetwork.SLOWNESS, clientPort);
    }
}
