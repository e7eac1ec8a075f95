package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.DryRunResponse;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's VIPs move before it is removed or replaced. Node n4 is a non-voter that never starts. */
@Tag("slow")
class RemovalHandlerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final IpAddress VIP = IpAddress.parse("10.20.0.50");
    private static final NodeId N4 = new NodeId("n4");

    private final StandaloneCluster site = StandaloneCluster.serving();

    RemovalHandlerTest() throws IOException, InterruptedException {
        addOwnerN4();
    }

    private void addOwnerN4() throws InterruptedException {
        var _ = site.node.commit(new Command.BootstrapCluster(List.of(
                new ClusterNode(StandaloneNode.N1, IpAddress.parse("192.0.2.11"), VotingRole.VOTER, "disk"),
                new ClusterNode(N4, IpAddress.parse("192.0.2.14"), VotingRole.NON_VOTER, "other disk"))));
        assertTrue(site.node.watch.await(state -> state.settings().nodes().contains(N4), TIMEOUT));
        var gateways = Map.of(StandaloneNode.N1, IpAddress.parse("10.20.0.251"), N4, IpAddress.parse("10.20.0.254"));
        var _ = site.node.commit(new Command.SetSegmentGateways(
                new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>(gateways))));
        var _ = site.api()
                .createLoadBalancer(CreateLoadBalancerRequest.newBuilder()
                        .setLoadBalancer(io.quorumlb.proto.v1.LoadBalancer.newBuilder()
                                .setName("shop")
                                .setVip(VIP.toString()))
                        .build());
        assertTrue(site.node.watch.await(state -> state.cluster().vipOwners().containsKey(VIP), TIMEOUT));
        var link = new NodeLink(MacAddress.parse("02:00:00:00:04:04"), false);
        var _ = site.node.commit(
                new Command.SetNodeLinks(new TreeMap<>(Map.of(N4, new TreeMap<>(Map.of("p2", link))))));
        var _ = site.node.commit(new Command.AssignVips(List.of(VipAssignment.move(VIP, N4)), "test"));
        assertTrue(site.node.watch.await(
                state -> state.cluster()
                        .ownership()
                        .owner(VIP)
                        .filter(owner -> owner.previousOwner().isPresent())
                        .isPresent(),
                TIMEOUT));
    }

    @AfterEach
    void close() {
        site.close();
    }

    @ParameterizedTest(name = "replace: {0}")
    @ValueSource(booleans = {false, true})
    void vipHasItsNewOwnerBeforeTheMembershipChanges(boolean replace) {
        if (replace) {
            var _ = hurried()
                    .replaceNode(ReplaceNodeRequest.newBuilder().setId("n4").build());
        } else {
            var _ = hurried()
                    .removeNode(RemoveNodeRequest.newBuilder().setId("n4").build());
        }

        long since =
                site.api().listChanges(ListChangesRequest.getDefaultInstance()).getSince();
        List<String> owners = site
                .api()
                .listChanges(
                        ListChangesRequest.newBuilder().setAfterIndex(since).build())
                .getChangesList()
                .stream()
                .flatMap(entry -> entry.getChange().getEventsList().stream())
                .takeWhile(event -> !event.hasNode() || event.getNode().getKind() == ChangeKind.CHANGE_KIND_CREATED)
                .filter(ClusterEvent::hasVip)
                .map(event -> event.getVip().getOwner())
                .toList();
        assertEquals(List.of("n1", "n4", "n1"), owners);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resumedReplacementEndsOnlyItsOwnMaintenance(boolean own) {
        var _ = site.api()
                .setNodeMaintenance(SetNodeMaintenanceRequest.newBuilder()
                        .setNode("n4")
                        .setMaintenance(true)
                        .setForce(true)
                        .setReason(own ? Maintenance.REMOVAL : "new disk")
                        .build());

        var _ = hurried()
                .replaceNode(ReplaceNodeRequest.newBuilder().setId("n4").build());

        assertEquals(
                !own,
                site.api()
                        .getNodeMaintenance(GetNodeMaintenanceRequest.newBuilder()
                                .setNode("n4")
                                .build())
                        .hasMaintenance());
    }

    @Test
    void unconfirmedRemovalEndsWithinTheDeadlineAndWarns() {
        var response =
                hurried().removeNode(RemoveNodeRequest.newBuilder().setId("n4").build());

        assertTrue(response.getWarnings(0).startsWith("n4 "), response::toString);
    }

    @Test
    void dryRunsOfMembershipChangesDescribeThemAndChangeNothing() {
        List<Command> before = site.node.log.proposed();

        var added = dryRun(DryRunRequest.newBuilder()
                .setAddNode(AddNodeRequest.newBuilder()
                        .setId("w")
                        .setAddress("192.0.2.15")
                        .setWitness(true)));
        var replaced = dryRun(DryRunRequest.newBuilder()
                .setReplaceNode(ReplaceNodeRequest.newBuilder().setId("n4").setAddress("192.0.2.24")));
        var removed = dryRun(DryRunRequest.newBuilder()
                .setRemoveNode(RemoveNodeRequest.newBuilder().setId("n4")));

        assertEquals(List.of("address=192.0.2.15", "role=joining", "witness=true"), fields(added));
        assertEquals(List.of("address=192.0.2.24", "disk="), fields(replaced));
        assertEquals(List.of("address=", "role=", "disk="), fields(removed));
        assertEquals(before, site.node.log.proposed());
        assertEquals(
                List.of("192.0.2.11", "192.0.2.14"),
                site.api().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
                        .map(node -> node.getAddress())
                        .toList());
    }

    /** The deadline is shorter than the time that n4 has for its first report. */
    private ControlServiceBlockingStub hurried() {
        return site.api().withDeadlineAfter(5, TimeUnit.SECONDS);
    }

    private DryRunResponse dryRun(DryRunRequest.Builder request) {
        return site.api().dryRun(request.build());
    }

    private static List<String> fields(DryRunResponse response) {
        return response.getOtherChangesList().stream()
                .map(change -> change.getField() + "=" + change.getAfter())
                .toList();
    }
}
