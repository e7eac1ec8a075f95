package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.connection.ConnectionHandler;
import io.quorumlb.node.api.write.ForwardingWarnings;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.query.AddedNetworkCheck;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.FakeSourceNatTable;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.proto.v1.ListClientConnectionsRequest;
import io.quorumlb.proto.v1.SilentNode;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the API's handlers that must not take a witness for a forwarder. */
class WitnessApiTest {
    private final FakeLog log = new FakeLog();
    private final NodeSettings forwarder =
            ClusterFixture.settings(ClusterFixture.N3, 1).withBgp(false);
    private final NodeSettings witness = forwarder.withUplink(Attachment.NONE).withSegments(new TreeMap<>());

    WitnessApiTest() {
        ClusterFixture.configure(log);
    }

    private NodeState node(NodeSettings settings) {
        var now = new MonotonicTime(0);
        return NodeCore.step(NodeState.initial(settings, now), List.of(new NodeEvent.LogAdvanced(1, log.state())), now)
                .state();
    }

    @Test
    void onlyAForwarderWarnsThatItCannotAnnounceAVip() {
        Listener listener = log.state()
                .model()
                .listener("web-http")
                .orElseThrow()
                .withName("new")
                .withVip(IpAddress.parse("10.99.0.99"));
        var after = StateMachine.apply(log.state(), new Command.CreateListener("web", listener))
                .state();

        assertTrue(ForwardingWarnings.between(node(forwarder), after).getFirst().contains("needs BGP"));
        assertEquals(List.of(), ForwardingWarnings.between(node(witness), after));
    }

    @Test
    void witnessAcceptsASegmentButNoNewAddressFamily() {
        Segment present = log.state().model().segment("p2").orElseThrow();
        Segment dualStack = ModelCodec.fromWire(ModelCodec.toWire(present).toBuilder()
                .setPrefix6("fd00:77::/64")
                .build());

        assertEquals(Optional.empty(), AddedNetworkCheck.withoutLocalAddress(node(witness), present));
        assertEquals(
                Optional.of(IpPrefix.parse("fd00:77::/64")),
                AddedNetworkCheck.withoutLocalAddress(node(witness), dualStack));
    }

    @Test
    void connectionListDoesNotMissALostWitness() throws InterruptedException {
        NodeSettings settings = ClusterFixture.settings(ClusterFixture.N1, 1);
        settings =
                settings.withMembership(settings.membership().withWitnesses(new TreeSet<>(List.of(ClusterFixture.N3))));
        log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        NodeState state = node(settings);

        try (var links = new PeerLinks(
                settings,
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                System::nanoTime)) {
            var listed = new ConnectionHandler(links, new FakeSourceNatTable(), System::nanoTime)
                    .list(state, ListClientConnectionsRequest.getDefaultInstance());

            assertEquals(
                    List.of("n2"),
                    listed.getSilentList().stream().map(SilentNode::getNode).toList());
        }
    }
}
