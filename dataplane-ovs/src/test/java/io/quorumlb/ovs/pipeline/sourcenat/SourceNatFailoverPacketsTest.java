package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries source NAT connections that node 1 opened through the other nodes. */
public class SourceNatFailoverPacketsTest extends ThreeNodeFixture {
    @ParameterizedTest
    @EnumSource
    void connectionsSurviveTheDeathAndReturnOfTheirNode(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1, 3));
        List<Connection> clientFirst = List.of(connect(net.client(), 80), connect(net.farClient(), PORT));
        List<Connection> serverFirst = List.of(connect(net.client(), PORT), connect(net.farClient(), 80));
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, _ -> true);
        awaitCopied(serverFirst.getLast());

        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);
            clientFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(20_000)));
            serverFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.serverSpeaks()));
            assertEquals(flow, datagram(udpPort));
        } finally {
            net.reconnect(net.node(1).host());
        }
        for (int[] nodes : new int[][] {{3, 2}, {2, 1}, {1, 3}, {1, 1}}) {
            steer(nodes[0], nodes[1]);
            clientFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(20_000)));
            serverFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.serverSpeaks()));
            assertEquals(flow, datagram(udpPort));
        }
    }

    @ParameterizedTest
    @EnumSource
    void restartedSwitchContinuesItsConnectionsAndKeepsTheirPorts(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(2));
        SwitchIntent intent = intent(1, listeners(POOL), List.of(pool(2)));
        installWithOneSourcePort(intent);
        Connection open = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, _ -> true);
        awaitCopied(open);

        // On the kernel datapath only a reboot loses the entries.
        net.node(1).stopController();
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        net.node(1).install(intent.with(TrackingFixture.replication(1).withFilling(true)));
        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        Conditions.await(() -> !net.node(1).nat().replicator().status().peers().isEmpty());
        var _ = net.node(1)
                .nat()
                .replicator()
                .receive(new NatPeers.Request(net.node(2).nat().copies(), List.of()));
        installWithOneSourcePort(intent);

        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        assertEquals(FlatHost.TIMEOUT, attemptDatagram(nextPort++));
        assertEquals(FlatHost.OK, open.serverSpeaks());
        assertEquals(FlatHost.OK, open.echo(100));
        assertEquals(flow, datagram(udpPort));
    }

    @ParameterizedTest
    @EnumSource
    void connectionWithoutACopyContinuesThroughAnyNodeWithoutAController(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        net.nodes().forEach(FlatNode::stopController);
        Connection open = connect(net.farClient(), 80);

        for (int node : new int[] {2, 3, 1}) {
            steer(node, node);
            assertEquals(FlatHost.OK, open.echo(20_000));
            assertEquals(FlatHost.OK, open.serverSpeaks());
        }

        net.nodes().forEach(FlatNode::datapath);
        awaitCopied(open);
    }

    /** As after a move between a distant client's SYN and its repetition: the client completes the handshake of node 1. */
    @ParameterizedTest
    @EnumSource
    void ackThatMeetsASecondHandshakeCompletesTheFirst(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        steer(2, 1);
        String ip = family == IpFamily.IPV4 ? "ip" : "ip6";
        Namespace router = net.router().namespace();
        // The first ACK is lost, so that node 2 has seen its own SYN-ACK before the next.
        router.run("nft", """
                table %s twice { chain forward { type filter hook forward priority 0;
                    tcp flags syn / syn,ack dup to %s device eth0
                    ether saddr %s tcp flags syn,ack / syn,ack drop
                    tcp flags ack / syn,ack quota until 80 bytes drop
                }; }""".formatted(ip, FlatFixture.node(family, 1), FlatFixture.nodeMac(2)));
        try {
            Connection open = connect(net.farClient(), 80);

            assertEquals(gateway(family, 1), open.greeting().client());
            awaitCopied(open);
            assertEquals(FlatHost.OK, open.echo(20_000));
        } finally {
            router.run("nft", "delete table %s twice".formatted(ip));
        }
    }

    /** The same with a distant member, whose responses to node 2 come after that node would have copied its handshake. */
    @ParameterizedTest
    @EnumSource
    void ackThatPrecedesTheSecondSynAckCompletesTheFirstHandshake(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        steer(2, 1);
        String ip = family == IpFamily.IPV4 ? "ip" : "ip6";
        Namespace router = net.router().namespace();
        Namespace member = net.member(1).namespace();
        router.run(
                "nft",
                "table %s twice { chain forward { type filter hook forward priority 0; tcp flags syn / syn,ack dup to %s device eth0; }; }"
                        .formatted(ip, FlatFixture.node(family, 1)));
        // The first SYN-ACK is lost, so that node 2 has opened its handshake before the ACK.
        member.run("nft", """
                table inet far { chain output { type filter hook output priority 0;
                    %1$s daddr %2$s meta l4proto tcp drop
                    %1$s daddr %3$s tcp flags syn,ack / syn,ack quota until 90 bytes drop
                }; }""".formatted(ip, gateway(family, 2), gateway(family, 1)));
        try {
            Connection open = connect(net.farClient(), 80);

            awaitCopied(open);
            assertEquals(FlatHost.OK, open.echo(20_000));
        } finally {
            router.run("nft", "delete table %s twice".formatted(ip));
            member.run("nft", "delete table inet far");
        }
    }

    /** The client sends nothing after its ACK, so only the controller's probe can tell it. */
    @ParameterizedTest
    @EnumSource
    void clientIsResetIfItsMemberRejectsTheAckOfTheOnlyHandshake(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        Namespace member = net.member(1).namespace();
        member.run(
                "nft",
                "table inet full { chain input { type filter hook input priority 0; tcp flags ack / syn,ack reject with tcp reset; }; }");
        try {
            assertEquals(RESET, net.farClient().rejection(vip(), 80));
        } finally {
            member.run("nft", "delete table inet full");
        }
    }

    @Test
    void peerThatDoesNotRespondCausesNoResetAndIsCounted() throws DatapathException {
        serve(pool(1));
        awaitCopied(connect(net.client(), 80));
        List<Connection> opened = new ArrayList<>();
        whileMute(1, () -> {
            opened.add(connect(net.client(), 80));
            steer(2, 1);
            Conditions.await(() -> {
                assertEquals(FlatHost.OK, opened.getFirst().echo(100));
                return net.node(1).nat().replicator().status().unprotected() > 0;
            });
            assertEquals(
                    Optional.empty(), net.node(2).nat().copy(opened.getFirst().port()));
        });

        awaitCopied(opened.getFirst());
        Conditions.await(() -> net.node(1).nat().replicator().status().unprotected() == 0);
        assertEquals(FlatHost.OK, opened.getFirst().echo(100));
    }

    @Test
    void nodeThatHasLostACopyAsksForIt() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        net.node(2).stopController();
        net.node(2).ovs().appctl("dpctl/flush-conntrack");
        var _ = net.node(2).datapath();

        steer(2, 1);

        assertEquals(FlatHost.OK, open.echo(100));
        awaitCopied(open);
    }

    /** Node 1 discards the replies to the older flow's source port, and no packet makes it repeat its copy. */
    @Test
    void nodeThatForwardsAnOlderFlowFromTheSameClientPortGetsTheNewerOne() throws DatapathException {
        serve(pool(1));
        int port = nextPort++;
        String flow = datagram(port);
        awaitEverywhere(port, _ -> true);
        NatCopy newer = net.node(2).nat().copy(port).orElseThrow();
        var older = new NatCopy(
                newer.request(),
                newer.reply()
                        .reversed()
                        .from(newer.reply().destination(), newer.reply().destinationPort() ^ 1)
                        .reversed(),
                newer.member(),
                newer.stamp() - 80,
                false,
                false,
                newer.sender(),
                newer.link(),
                newer.seconds(),
                false);
        net.node(2).stopController();
        net.node(2).ovs().appctl("dpctl/flush-conntrack");
        var _ = net.node(2).datapath();
        Conditions.await(() -> !net.node(2).nat().replicator().status().peers().isEmpty());
        var _ = net.node(2).nat().replicator().receive(new NatPeers.Request(List.of(older), List.of()));
        steer(2, 1);

        Conditions.await(() -> !attemptDatagram(port).equals(FlatHost.TIMEOUT));

        assertEquals(flow, datagram(port));
    }

    @Test
    void shortConnectionsAndSingleDnsExchangesAreNotCopied() throws DatapathException {
        List<ServedListener> listeners = new ArrayList<>(listeners(POOL));
        listeners.add(TestIntents.listener(4, POOL, vip(), Traffic.port(Protocol.UDP, 53)));
        serve(listeners, pool(1));
        // Without a controller, no delay of the test can make a connection last.
        net.node(1).stopController();
        Connection finished = connect(net.client(), 80);
        net.client().finish(finished.greeting());
        Connection reset = connect(net.client(), 80);
        net.client().reset(reset.greeting());
        var _ = net.node(1).datapath();
        awaitCopied(connect(net.client(), 80));
        int query = nextPort++;
        int session = nextPort++;
        for (int port : List.of(query, session, session)) {
            assertNotEquals(
                    FlatHost.TIMEOUT, net.client().result("udp", vip(), 53, 10, 20 * FlatNetwork.SLOWNESS, port));
        }

        awaitCopied(connect(net.client(), 80));

        awaitEverywhere(session, _ -> true);
        for (int port : List.of(finished.port(), reset.port(), query)) {
            assertEquals(Optional.empty(), net.node(2).nat().copy(port));
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneClientPortReachesOneMemberThroughTwoListenersOnACopy(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        int port = nextPort++;
        // Member sides without a client side have the ports that node 2 will choose between the two entries.
        net.node(2).stopController();
        // On the kernel datapath only the controller responds to neighbour solicitations.
        net.member(1).steer(gateway(family, 2), 2);
        steer(2, 1);
        for (int left = 0; left < 3; left++) {
            net.client().reset(connect(net.client(), 80).greeting());
        }
        net.node(2).ovs().appctl("dpctl/flush-conntrack", "zone=" + new ConntrackZones.Unconfigured().clientSide());
        var _ = net.node(2).datapath();
        steer(1, 1);
        List<Connection> both = List.of(connect(net.client(), 80, port), connect(net.client(), PORT, port));
        Conditions.await(() -> net.node(2).nat().copies().stream()
                        .filter(copy -> copy.request().sourcePort() == port)
                        .count()
                == 2);

        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);
            both.forEach(connection -> assertEquals(FlatHost.OK, connection.serverSpeaks()));
            both.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(100)));
        } finally {
            net.reconnect(net.node(1).host());
        }
    }

    @Test
    void repliesForTheAddressOfARemovedNodeReachTheirClient() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        // A removed node has no MAC address to relay to.
        net.node(2).install(TrackingFixture.intent(2, listeners(POOL), List.of(pool(1))));

        steer(3, 2);

        assertEquals(FlatHost.OK, open.echo(100));
    }

    @Test
    void reusedClientPortReplacesTheCopiesOfEarlierConnections() throws DatapathException {
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);
            net.client().reset(first.greeting());
            net.node(3).nat().await(first.port(), NatCopy::isClosed);
        } finally {
            net.reconnect(net.node(1).host());
        }
        serve(drained());

        for (int node : new int[] {2, 3, 1}) {
            steer(node, 1);
            Connection next = connect(net.client(), 80, first.port());
            assertEquals("member2", next.greeting().server());
            awaitEverywhere(
                    next.port(),
                    copy -> !copy.isClosed() && copy.reply().destination().equals(gateway(family, node)));
            for (int other = 1; other <= 3; other++) {
                steer(other, 1);
                assertEquals(FlatHost.OK, next.echo(100), "opened at node %d, through node %d".formatted(node, other));
            }
            net.client().reset(next.greeting());
            awaitClosed(next.port());
        }
    }

    /** As after a failover during the handshake. The member either still has the earlier socket or rejects its packets. */
    @ParameterizedTest
    @CsvSource({"IPV4, true, 2", "IPV4, false, 2", "IPV6, true, 2", "IPV6, false, 2", "IPV4, true, 3", "IPV6, false, 3"
    })
    void youngConnectionSurvivesAMoveToTheClosedEntriesOfItsClientPort(
            IpFamily tested, boolean memberFirst, int firstNode) throws DatapathException {
        family = tested;
        serve(pool(1));
        steer(firstNode, 1);
        Connection first = connect(net.client(), 80);
        if (firstNode != 2) {
            awaitCopied(first);
        }
        if (memberFirst) {
            first.server().hangUp(first.greeting());
        }
        net.client().finish(first.greeting());
        net.client().reset(first.greeting());
        awaitClosed(first.port());

        net.node(1).stopController();
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        steer(1, 1);
        Connection next = connect(net.client(), 80, first.port());
        steer(2, 1);

        assertEquals(FlatHost.OK, next.echo(100));
        var _ = net.node(1).datapath();
        awaitCopied(next);
        assertEquals(FlatHost.OK, next.echo(20_000));
    }

    /** The member's reset of the next connection's packet arrives in place of a probe's response. */
    @Test
    void youngConnectionSurvivesAProbeOfTheClosedOneFromItsClientPort() throws DatapathException {
        serve(pool(1));
        steer(3, 1);
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        net.client().finish(first.greeting());
        net.client().reset(first.greeting());
        awaitClosed(first.port());
        net.node(1).stopController();
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        steer(1, 1);
        Connection next = connect(net.client(), 80, first.port());
        Namespace member = first.server().namespace();
        member.run(
                "nft",
                "table ip far { chain input { type filter hook input priority 0; tcp sequence 0 counter drop; }; }");
        try {
            steer(3, 1);
            assertEquals(FlatHost.OK, next.echo(100));
            // Meanwhile the member repeats its response, and resets each ACK of the client.
            Conditions.await(() -> member.run("nft", "list table ip far").matches("(?s).*packets [2-9] .*"));

            var _ = net.node(1).datapath();
            awaitCopied(next);
            assertEquals(FlatHost.OK, next.echo(100));
        } finally {
            member.run("nft", "delete table ip far");
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientThatHasMissedTheResetOfItsMemberGetsTheNext(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        Namespace client = net.client().namespace();
        client.run(
                "nft",
                "table inet lossy { chain input { type filter hook input priority 0; tcp flags rst,ack / rst,ack drop; }; }");
        try {
            open.server().abort(open.greeting());
            awaitClosed(open.port());

            assertEquals(RESET, open.echo(100));
        } finally {
            client.run("nft", "delete table inet lossy");
        }
    }

    /** As after the last record of a TLS client. No controller runs, so the switch itself must pass the reset. */
    @ParameterizedTest
    @EnumSource
    void resetOfTheSecondFinReachesTheClient(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        steer(1, 1);
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        net.node(1).stopController();
        Namespace member = open.server().namespace();
        Supplier<String> socket = () -> net.client().namespace().run("ss", "-Htn", "sport", "=", ":" + open.port());
        open.server().hangUp(open.greeting());
        Await.until("the client has the FIN", () -> socket.get().contains("CLOSE-WAIT"));
        member.run(
                "nft",
                "table inet gone { chain input { type filter hook input priority 0; tcp flags & fin != 0 reject with tcp reset; }; }");
        try {
            net.client().finish(open.greeting());

            Await.until("the client's socket is gone", () -> socket.get().isBlank());
        } finally {
            member.run("nft", "delete table inet gone");
        }
    }

    /** The SYN reopens the closed copy, and its SYN-ACK looks like one for a connection of node 1. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void clientReusesItsPortAfterANodeHasTakenOverTheSourceAddress(int holder) throws DatapathException {
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        // Node 2 misses the last ACK, so its conntrack keeps the entries for the next SYN.
        steer(2, 2);
        first.server().hangUp(first.greeting());
        awaitEverywhere(first.port(), NatCopy::memberFin);
        steer(2, 3);
        net.client().finish(first.greeting());
        awaitClosed(first.port());
        net.client().reset(first.greeting());
        var gateways = new TreeSet<>(List.of(gateway(family, 1), gateway(family, holder)));
        net.node(holder)
                .install(FlatFixture.withSegment(
                        intent(holder, listeners(POOL), List.of(pool(1))),
                        segment -> segment.withGateways(gateways)
                                .withPeerSources(new TreeSet<>(List.of(gateway(family, 1))))));
        steer(2, holder);
        // The controller must see the SYN-ACK before the first ACK, as with a distant client.
        net.client()
                .namespace()
                .run(
                        "nft",
                        "table ip far { chain output { type filter hook output priority 0; tcp flags ack / syn,ack quota until 60 bytes drop; }; }");
        try {
            Connection next = connect(net.client(), 80, first.port());

            awaitCopied(next);
            assertEquals(FlatHost.OK, next.echo(100));
        } finally {
            net.client().namespace().run("nft", "delete table ip far");
        }
    }

    @Test
    void clientThatTheMemberHasResetReachesAnotherMemberFromTheSamePort() throws DatapathException {
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        serve(drained());
        first.server().abort(first.greeting());
        assertEquals(RESET, net.client().hear(first.greeting()));
        awaitClosed(first.port());
        net.client().reset(first.greeting());

        assertEquals(
                "member2", connect(net.client(), 80, first.port()).greeting().server());
    }

    /** No node sees the client's reset, as after a crash. The first SYN must pass, on the entries and on a copy. */
    @ParameterizedTest
    @CsvSource({"IPV4, 1", "IPV4, 2", "IPV6, 1", "IPV6, 2"})
    void clientReconnectsFromItsPortWithoutARetransmissionTimeout(IpFamily tested, int node) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        net.client().steer(vip(), 9);
        net.client().reset(first.greeting());
        first.server().steer(gateway(family, 1), 9);
        first.server().abort(first.greeting());
        steer(node, 1);
        String before = synRetransmissions();

        Connection next = connect(net.client(), 80, first.port());

        assertEquals(before, synRetransmissions());
        awaitCopied(next);
        steer(3, 3);
        assertEquals(FlatHost.OK, next.echo(100));
    }

    private static String synRetransmissions() {
        return net.client().namespace().run("nstat", "-asz", "TcpExtTCPSynRetrans");
    }

    /** Node 1 sees the member's FIN, and node 2 the client's. */
    @ParameterizedTest
    @CsvSource({"IPV4, true", "IPV4, false", "IPV6, true", "IPV6, false"})
    void reusedClientPortInheritsNoTimeoutFromAConnectionThatClosedOnTwoNodes(IpFamily tested, boolean memberFirst)
            throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        steer(2, 1);
        if (memberFirst) {
            first.server().hangUp(first.greeting());
            awaitEverywhere(first.port(), copy -> copy.memberFin() && !copy.clientFin());
        }
        net.client().finish(first.greeting());
        awaitClosed(first.port());
        net.client().reset(first.greeting());
        steer(1, 1);

        Connection next = connect(net.client(), 80, first.port());

        awaitCopied(next);
        String entries = net.node(1).ovs().appctl("dpctl/dump-conntrack", "-s");
        List<String> lasting = entries.lines()
                .filter(line -> line.contains("ESTABLISHED")
                        && (line.contains("sport=%d,dport=80)".formatted(next.port()))
                                || line.contains("dport=%d),zone"
                                        .formatted(next.greeting().clientPort()))))
                .toList();
        assertEquals(2, lasting.size(), entries);
        assertEquals(FlatHost.OK, next.echo(100));
    }

    /** As a half-closed one, it would return to the other nodes once their copies have expired. */
    @Test
    void restartedControllerKnowsThatAConnectionHasClosedOnTwoNodes() throws DatapathException {
        serve(pool(1));
        Connection ended = connect(net.client(), 80);
        awaitCopied(ended);
        steer(2, 1);
        net.client().finish(ended.greeting());
        awaitClosed(ended.port());

        net.node(1).stopController();
        var _ = net.node(1).datapath();

        assertTrue(net.node(1).nat().await(ended.port(), _ -> true).isClosed());
    }

    @Test
    void duplicateSynBreaksNoConnection() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitCopied(open);
        for (int node : new int[] {1, 2, 2, 1}) {
            steer(node, 1);
            net.client()
                    .send(new TransportFrame(
                                    FlatFixture.nodeMac(node),
                                    FlatFixture.clientMac(),
                                    FlatFixture.client(family),
                                    vip(),
                                    Protocol.TCP.number(),
                                    open.port(),
                                    80)
                            .bytes());
            assertEquals(FlatHost.OK, open.serverSpeaks(), "through node " + node);
            assertEquals(FlatHost.OK, open.echo(100), "through node " + node);
        }
    }

    @Test
    void everyEndOfAConnectionClosesItsCopies() throws DatapathException {
        serve(pool(1));
        for (int node : new int[] {1, 2}) {
            steer(1, 1);
            Connection finished = connect(net.client(), 80);
            Connection reset = connect(net.client(), 80);
            Connection hungUp = connect(net.client(), 80);
            Connection aborted = connect(net.client(), 80);
            awaitCopied(aborted);
            steer(node, node);

            hungUp.server().hangUp(hungUp.greeting());
            awaitEverywhere(hungUp.port(), NatCopy::memberFin);
            net.client().finish(hungUp.greeting());
            net.client().finish(finished.greeting());
            net.client().reset(reset.greeting());
            aborted.server().abort(aborted.greeting());
            assertEquals(RESET, net.client().hear(aborted.greeting()));
            for (Connection ended : List.of(hungUp, finished, reset, aborted)) {
                awaitClosed(ended.port());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void repliesFollowAClientToItsNewMacAddress(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        Connection busy = connect(net.client(), 80);
        Connection idle = connect(net.client(), 80);
        awaitCopied(idle);
        var moved = new MacAddress(FlatFixture.clientMac().value() ^ 0x100);
        try {
            net.client().namespace().ip("link", "set", "dev", "eth0", "address", moved.toString());
            steer(1, 1);
            assertEquals(FlatHost.OK, busy.echo(100));
            awaitEverywhere(busy.port(), copy -> copy.sender().equals(moved));

            net.node(1).nat().replicator().onNeighbourMoved(FlatFixture.client(family), moved, Optional.empty());
            assertEquals(FlatHost.OK, idle.serverSpeaks());
        } finally {
            net.client()
                    .namespace()
                    .ip(
                            "link",
                            "set",
                            "dev",
                            "eth0",
                            "address",
                            FlatFixture.clientMac().toString());
        }
    }

    @Test
    void connectionsShareAllTheirDatapathFlows() throws DatapathException {
        serve(pool(1));
        net.node(1).ovs().appctl("revalidator/purge");
        Connection open = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitCopied(open);
        assertEquals(flow, datagram(udpPort));
        net.client().finish(open.greeting());

        // The slot function's flows name the client's port, unless it is the datapath's own hash.
        List<String> flows = net.node(1)
                .ovs()
                .appctl("dpctl/dump-flows")
                .lines()
                .filter(line -> !line.contains(
                        "ct(commit,zone=" + new ConntrackZones.Unconfigured().clientSide() + ",mark=0x88"))
                // The kernel's slot flow for a first datagram recirculates before it commits.
                .filter(line -> !(line.contains("ct_state(+new") && line.contains("ct_mark(0/")))
                .toList();
        assertTrue(flows.stream().anyMatch(line -> line.contains("ct(commit")), flows::toString);
        Pattern ports = Pattern.compile("=(%d|%d)[,)]".formatted(open.port(), udpPort));
        assertEquals(
                List.of(),
                flows.stream().filter(line -> ports.matcher(line).find()).toList());
    }

    @Test
    void copiesAreDrainedReleasedAndExemptFromTheRateLimit() throws DatapathException {
        serve(pool(1));
        Connection closed = connect(net.client(), 80);
        Connection kept = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitCopied(kept);

        serve(
                listeners(POOL).stream()
                        .map(listener -> listener.withConnectionRate(1))
                        .toList(),
                drained());
        steer(2, 2);
        for (int i = 0; i < 5; i++) {
            assertEquals(flow, datagram(udpPort));
        }
        assertEquals(FlatHost.OK, closed.echo(100));
        net.client().reset(closed.greeting());
        assertEquals(FlatHost.OK, kept.echo(100));
        assertEquals(2, counted(2, new FlowCounterKey.Heard(MEMBER_1)));
        assertEquals(1, counted(2, new FlowCounterKey.Ended(MEMBER_1)));
        assertTrue(counted(2, new FlowCounterKey.Older(POOL)) >= 5);

        serve(TrackingFixture.losing(drained(), List.of(), List.of(MEMBER_1)));
        String moved = datagram(udpPort);
        assertTrue(moved.startsWith("member2 " + gateway(family, 2)), moved);
        assertEquals(FlatHost.OK, kept.echo(100));
        awaitEverywhere(udpPort, entry -> entry.member() != MEMBER_1);

        serve(TrackingFixture.losing(drained(), List.of(MEMBER_1), List.of()));
        assertEquals(RESET, kept.echo(100));
        awaitClosed(kept.port());
        steer(1, 1);
        assertEquals(moved, datagram(udpPort), "the flow stays although its first member has recovered");
    }

    @Test
    void movedListenerKeepsItsConnectionsAndCountsThemAsDiverted() throws DatapathException {
        serve(pool(1));
        Connection old = connect(net.client(), 80);
        awaitCopied(old);
        serve(
                listeners(OTHER_POOL).stream()
                        .map(listener -> listener.with(TrackingFixture.movedFrom(POOL, OTHER_POOL)))
                        .toList(),
                pool(1),
                FlatFixture.pool(OTHER_POOL, Forwarding.SOURCE_NAT, family, PORT, 2));
        for (int node = 1; node <= 2; node++) {
            steer(node, 1);
            long before = counted(node, new FlowCounterKey.Older(POOL));
            Connection later = connect(net.client(), 80);
            assertEquals("member2", later.greeting().server());
            assertEquals(FlatHost.OK, later.echo(100));
            assertEquals(FlatHost.OK, old.echo(100));
            assertTrue(counted(node, new FlowCounterKey.Older(POOL)) > before);
            assertEquals(0, counted(node, new FlowCounterKey.Older(OTHER_POOL)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void pathMtuDiscoveryWorksInBothDirectionsOnACopy(IpFamily tested) throws DatapathException {
        record Narrow(IpAddress to, String device, FlatHost client, FlatHost learner, IpAddress learned) {}
        family = tested;
        serve(pool(3));
        for (Narrow narrow : List.of(
                new Narrow(
                        FlatFixture.farClient(family),
                        "far-client",
                        net.farClient(),
                        net.member(3),
                        gateway(family, 1)),
                new Narrow(FlatFixture.member(family, 3), "member3", net.client(), net.client(), vip()))) {
            steer(1, 1);
            Connection open = connect(narrow.client(), 80);
            awaitCopied(open);
            steer(2, 3);
            Namespace router = net.router().namespace();
            router.ip("route", "add", narrow.to().toString(), "dev", narrow.device(), "mtu", "lock", "1300");
            try {
                assertEquals(FlatHost.OK, open.echo(50_000));
                String route = narrow.learner()
                        .namespace()
                        .run("ip", "route", "get", narrow.learned().toString());
                assertTrue(route.contains("mtu 1300"), route);
            } finally {
                router.ip("route", "del", narrow.to().toString());
                narrow.learner().namespace().ip(family == IpFamily.IPV4 ? "-4" : "-6", "route", "flush", "cache");
            }
        }
    }

    private void serveWithOneSourcePortThatNode2AlsoAttracts(int member) throws DatapathException {
        serve(pool(member));
        installWithOneSourcePort(intent(1, listeners(POOL), List.of(pool(member))));
        var sources = new TreeSet<>(List.of(gateway(family, 1), gateway(family, 2)));
        net.node(2)
                .install(FlatFixture.withSegment(
                        intent(2, listeners(POOL), List.of(pool(member))), segment -> segment.withGateways(sources)));
    }

    /** After a needless failover, the VIP can be back before the source address. */
    @Test
    void nodeSeesItsSynAckAlthoughAPeerHasAClosedCopyOfTheSamePorts() throws DatapathException {
        serveWithOneSourcePortThatNode2AlsoAttracts(2);
        Connection first = connect(net.client(), 80);
        awaitCopied(first);
        net.client().reset(first.greeting());
        awaitClosed(first.port());
        net.node(1).stopController();
        net.node(2).stopController();
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        steer(1, 2);

        assertEquals(FlatHost.OK, connect(net.client(), 80, first.port()).echo(100));
    }

    @Test
    void closedCopyDoesNotCaptureTheNextConnectionOfItsSourcePort() throws DatapathException {
        serveWithOneSourcePortThatNode2AlsoAttracts(1);
        Connection first = connect(net.farClient(), 80);
        awaitCopied(first);
        net.farClient().finish(first.greeting());
        awaitClosed(first.port());
        awaitClosedAtMember(first);
        // Node 1 forgets the port, while node 2 gets its replies. No controller copies the next connection.
        net.node(1).stopController();
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        steer(1, 2);
        // The first client gets one SYN-ACK. Its response could end the handshake, whose retry needs a second source
        // port.
        net.router().steer(vip(), 9);
        long queries = net.node(3).nat().queries();

        Connection next = connect(net.client(), 80);

        assertEquals(first.greeting().clientPort(), next.greeting().clientPort());
        // Node 2 asks for the unknown replies, and node 3 responds with its closed copy.
        Conditions.await(() -> {
            assertEquals(FlatHost.OK, next.echo(100));
            return net.node(3).nat().queries() >= queries + 3;
        });
    }
}
