package io.quorumlb.ovs.pipeline.sourcenat;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.ovs.testbed.ConfigurableHost;
import io.quorumlb.ovs.testbed.ConfigurableHost.Trait;
import io.quorumlb.ovs.testbed.FlatFixture;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;

/** A member and a client whose hosts have NAT, a firewall or other TCP settings. */
abstract class HostsFixture extends SocketsFixture {
    @SuppressWarnings("NullAway.Init") // set before all tests
    static ConfigurableHost server;

    @SuppressWarnings("NullAway.Init") // set before all tests
    static ConfigurableHost client;

    @BeforeAll
    static void addContainers() {
        server = new ConfigurableHost(net, net.member(1), 6);
        client = new ConfigurableHost(net, net.client(), 7);
    }

    void serve(Set<Trait> ofServer, Set<Trait> ofClient) throws DatapathException {
        server.configure(ofServer, memberPort);
        client.configure(ofClient, memberPort);
        serveFrom(net.member(1), server.sockets());
        awaitCounted(0);
    }

    /** Sends a reset that only a switch believes, and waits until all nodes have opened the connection again. */
    void surviveStrayReset(Pair pair, int vipNode) {
        NatCopy before = net.node(vipNode).nat().await(pair.port(), copy -> !copy.isClosed());
        var toNode = new Hop(FlatFixture.PORT, FlatFixture.clientMac(), FlatFixture.nodeMac(vipNode));
        net.client()
                .send(toNode.reset(before.request(), ConfigurableHost.IGNORED_SEQUENCE)
                        .bytes());
        awaitEverywhere(pair.port(), copy -> !copy.isClosed() && copy.stamp() - before.stamp() > 0);
    }
}
