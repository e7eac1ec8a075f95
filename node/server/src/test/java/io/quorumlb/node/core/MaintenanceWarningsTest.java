package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N2;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceResponse;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The warnings of SetNodeMaintenance while pool app hands connections over. */
@Tag("slow")
class MaintenanceWarningsTest {
    private static final List<String> HANDOVER = List.of(
            "pool app is handing connections over after a change: those in its moved slots can break when its VIP moves");
    private static final Listener TLS = TestObjects.listener(0, "tls", OF_N3, Protocol.TCP, 443, 0);

    private final SimCluster sim = new OwnedVipCluster().sim;

    private void commit(Command command) {
        sim.log.operator(command);
        sim.run(Duration.ofMillis(500));
    }

    private List<String> warnings(NodeId node, boolean maintenance) {
        NodeState state = sim.node(N1).state();
        var request = SetNodeMaintenanceRequest.newBuilder()
                .setNode(node.value())
                .setMaintenance(maintenance)
                .build();
        try (var links = new PeerLinks(
                state.settings(),
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                sim.now()::nanos)) {
            var plan = new MaintenanceHandler(new StateWatch(state), links, sim.now()::nanos)
                    .set(request, Commands.origin(request.getOptions(), "digest"));
            return ((SetNodeMaintenanceResponse) plan.response().orElseThrow()).getWarningsList();
        }
    }

    private void addMember(String pool, String key) {
        var member = new Member(0, 0, 0, "extra", MemberKey.parse(key), 1, AdminState.ENABLED);
        commit(new Command.CreateMember(pool, "p2", member));
    }

    private void startHandover() {
        sim.answers(OwnedVipCluster.MEMBER + 1, true);
        addMember("app", "10.20.0.3:9090");
        sim.run(Duration.ofSeconds(3));
    }

    @Test
    void onlyTheOwnerOfAVipInAHandoverIsWarned() {
        commit(new Command.DeleteListener(OwnedVipCluster.listener(OF_N2)));
        assertEquals(List.of(), warnings(N3, true));

        startHandover();

        assertEquals(HANDOVER, warnings(N3, true));
        assertEquals(List.of(), warnings(N3, false));
        assertEquals(List.of(), warnings(N2, true));

        commit(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        assertEquals(List.of(), warnings(N3, true));
    }

    @Test
    void fallbackPoolCountsWhileItServes() {
        startHandover();
        commit(new Command.CreatePool(TestObjects.pool(0, "down", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        addMember("down", "10.20.0.3:443");
        commit(new Command.CreateListener("down", TLS.withWhenEmpty(new EmptyPolicy.FallbackPool("app"))));
        commit(new Command.DeleteListener(OwnedVipCluster.listener(OF_N3)));
        sim.run(Duration.ofSeconds(4));

        assertEquals(HANDOVER, warnings(N3, true));
    }
}
