package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.cluster.MembershipHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Maintenance and removal of n2 while n3 forwards and still fetches the connection table after a pause. */
@Tag("slow")
class ConnectionTableGuardsTest {
    private static final String GAP = "has an unconfirmed connection table (it was paused)";
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private final SimCluster sim = SimCluster.converged();

    @BeforeEach
    void pauseN3() {
        // The membership is committed once every node has a data directory.
        ClusterFixture.NODES.forEach(node -> sim.disks.put(node, "disk of " + node));
        ClusterFixture.NODES.forEach(sim::restartControllers);
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(SETTLE.multipliedBy(2));
        sim.node(N3).muted.add(NodeEffect.PullTable.class);
        sim.node(N3).frozen = true;
        sim.run(SETTLE);
        sim.node(N3).frozen = false;
        sim.run(SETTLE);
    }

    @Test
    void maintenanceNeedsForceUntilTheTransferEnds() {
        String error = assertThrows(StatusRuntimeException.class, () -> startMaintenance(false))
                .toString();
        assertTrue(error.contains("n3 " + GAP) && error.contains("--force"), error);
        startMaintenance(true);

        long number = sim.node(N3).wanted(NodeEffect.PullTable.class).getLast().number();
        sim.node(N3).deliver(new NodeEvent.TableTransferred(number, 0, true));
        sim.run(SETTLE);

        startMaintenance(false);
        assertEquals("", progress("n3").getUnproven());
    }

    @Test
    void waitingClientsLearnOfTheGap() {
        assertEquals(List.of("n3 " + GAP), progress("n2").getIncompleteTablesList());
        assertEquals("it " + GAP, progress("n3").getUnproven());
    }

    @Test
    void onlyTheIncompleteNodeCanBeRemoved() {
        String error =
                assertThrows(StatusRuntimeException.class, () -> remove("n2")).toString();

        assertTrue(error.contains("n3 " + GAP), error);
        assertEquals(new Command.RemoveNode(N3), remove("n3"));
    }

    @Test
    void replacementHasTheGuardsOfARemoval() {
        var request = ReplaceNodeRequest.newBuilder().setId("n2").build();
        String error = assertThrows(
                        StatusRuntimeException.class,
                        () -> MembershipHandler.of(request, sim.node(N1).state(), sim.now(), new SplittableRandom(1)))
                .toString();
        assertTrue(error.contains("n3 " + GAP), error);
    }

    private Command remove(String node) {
        return MembershipHandler.of(
                RemoveNodeRequest.newBuilder().setId(node).build(), sim.node(N1).state(), sim.now());
    }

    private void startMaintenance(boolean force) {
        var request = SetNodeMaintenanceRequest.newBuilder()
                .setNode("n2")
                .setMaintenance(true)
                .setForce(force)
                .build();
        var _ = call(handler -> handler.set(request, Commands.origin(request.getOptions(), "digest")));
    }

    private GetNodeMaintenanceResponse progress(String node) {
        return call(handler ->
                handler.get(GetNodeMaintenanceRequest.newBuilder().setNode(node).build()));
    }

    private <T> T call(Function<MaintenanceHandler, T> call) {
        NodeState state = sim.node(N1).state();
        try (var links = new PeerLinks(
                state.settings(),
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                sim.now()::nanos)) {
            return call.apply(new MaintenanceHandler(new StateWatch(state), links, sim.now()::nanos));
        }
    }
}
