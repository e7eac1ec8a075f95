package io.quorumlb.node.api;

import static io.quorumlb.node.api.StandaloneNode.N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.SetNodeRoleRequest;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Membership RPCs on a cluster that starts with one node. */
class MembershipHandlerTest {
    private final StandaloneNode node = StandaloneNode.leading();

    MembershipHandlerTest() throws IOException, InterruptedException {
        commit(new Command.BootstrapCluster(List.of(member("n1", 11, VotingRole.VOTER, "a folder"))), 1);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static ClusterNode member(String id, int number, VotingRole role, String disk) {
        return new ClusterNode(new NodeId(id), Ipv4Address.parse("192.0.2." + number), role, disk);
    }

    private void commit(Command command, int nodes) throws InterruptedException {
        var _ = node.commit(command);
        assertTrue(node.watch.await(
                state -> state.settings().nodes().size() == nodes
                        && state.cluster().nodes().members().size() == nodes
                        && state.leader().isPresent(),
                Await.HANG));
    }

    private void add(String id, String address, io.quorumlb.proto.v1.VotingRole role) {
        var _ = node.api()
                .addNode(AddNodeRequest.newBuilder()
                        .setId(id)
                        .setAddress(address)
                        .setRole(role)
                        .build());
    }

    private List<String> listed() {
        return node.api().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
                .map(one -> "%s %s %s".formatted(one.getId(), one.getAddress(), one.getRole()))
                .toList();
    }

    private static String refused(Code code, Runnable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call::run);
        assertEquals(code, refused.getStatus().getCode(), refused::getMessage);
        return String.valueOf(refused.getStatus().getDescription());
    }

    @Test
    void nodeThatHasNotJoinedCanBeAddedAgain() throws InterruptedException {
        add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_UNSPECIFIED);
        add(" N4 ", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_NON_VOTER);
        assertEquals(List.of("n1 192.0.2.11 VOTING_ROLE_VOTER", "n4 192.0.2.14 VOTING_ROLE_NON_VOTER"), listed());
        assertEquals(
                "node n4 is expected at 192.0.2.14 and has not joined yet: give that address, or run 'lbctl node replace n4 --address 192.0.2.15'",
                refused(
                        Code.ALREADY_EXISTS,
                        () -> add("n4", "192.0.2.15", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING)));
        ClusterNode awaited = committed("n4");
        ClusterNode joined = awaited.withDisk("another folder");
        commit(new Command.SetNode(Optional.of(awaited), joined), 2);
        assertTrue(node.watch.await(
                state -> joined.equals(state.cluster().nodes().members().get(joined.id())), Await.HANG));
        assertEquals(
                "node n4 already exists, at 192.0.2.14",
                refused(
                        Code.ALREADY_EXISTS,
                        () -> add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING)));
    }

    private ClusterNode committed(String id) {
        return node.api().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
                .filter(one -> one.getId().equals(id))
                .map(one -> NodesCodec.fromWire("node", one))
                .findFirst()
                .orElseThrow();
    }

    private Enrollment replace(String id, String address) {
        var _ = node.api()
                .replaceNode(ReplaceNodeRequest.newBuilder()
                        .setId(id)
                        .setAddress(address)
                        .build());
        return committed(id).enrollment();
    }

    @Test
    void repeatedCallsKeepTheEnrollmentAndANewAddressChangesIt() throws InterruptedException {
        add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING);
        Enrollment first = committed("n4").enrollment();
        assertFalse(first.isNone());
        add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING);
        assertEquals(first, committed("n4").enrollment());
        assertEquals(first, replace("n4", ""));
        assertNotEquals(first, replace("n4", "192.0.2.24"));
    }

    @Test
    void nodeNameIsNormalised() {
        add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING);
        var status = node.api()
                .getNodeStatus(GetNodeStatusRequest.newBuilder().setNode("N4").build())
                .getStatus();
        assertEquals(io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_JOINING, status.getVoting());
        var _ = node.api()
                .setNodeRole(SetNodeRoleRequest.newBuilder()
                        .setId("N4")
                        .setRole(io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_NON_VOTER)
                        .build());
        var _ = node.api()
                .removeNode(RemoveNodeRequest.newBuilder().setId(" n4 ").build());
        assertEquals(List.of("n1 192.0.2.11 VOTING_ROLE_VOTER"), listed());
        assertEquals(
                "node 'n4' does not exist: there are n1",
                refused(
                        Code.NOT_FOUND,
                        () -> node.api()
                                .removeNode(RemoveNodeRequest.newBuilder()
                                        .setId("n4")
                                        .build())));
    }

    /** A node that leads takes the answer with it when it is removed; then the next node is asked. */
    @Test
    void retryWithTheSameIdSucceeds() {
        var request = AddNodeRequest.newBuilder()
                .setId("n4")
                .setAddress("192.0.2.14")
                .setOptions(WriteOptions.newBuilder().setRequestId("first"))
                .build();
        assertEquals(node.api().addNode(request), node.api().addNode(request));
        var role = SetNodeRoleRequest.newBuilder()
                .setId("n4")
                .setRole(io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_NON_VOTER)
                .setOptions(WriteOptions.newBuilder().setRequestId("second"))
                .build();
        assertEquals(node.api().setNodeRole(role), node.api().setNodeRole(role));
        var removal = RemoveNodeRequest.newBuilder()
                .setId("n4")
                .setOptions(WriteOptions.newBuilder().setRequestId("third"))
                .build();
        assertEquals(node.api().removeNode(removal), node.api().removeNode(removal));
        assertEquals(List.of("n1 192.0.2.11 VOTING_ROLE_VOTER"), listed());
        assertEquals(
                "request ID 'third' was already used for a different write: use a new ID for each write",
                refused(
                        Code.INVALID_ARGUMENT,
                        () -> node.api()
                                .addNode(request.toBuilder()
                                        .setOptions(removal.getOptions())
                                        .build())));
    }

    @Test
    void leadershipGoesOnlyToAServingVoter() {
        add("n4", "192.0.2.14", io.quorumlb.proto.v1.VotingRole.VOTING_ROLE_NON_VOTER);
        assertEquals(
                "node 'n4' is not a voter and cannot become leader: choose one of [n1]",
                refused(Code.INVALID_ARGUMENT, () -> transfer("n4")));
        assertEquals(N1.value(), transfer("N1"), "it leads already");
    }

    private String transfer(String to) {
        return node.api()
                .transferLeadership(
                        TransferLeadershipRequest.newBuilder().setTo(to).build())
                .getLeader();
    }
}
