package io.quorumlb.verify.cluster;

import com.google.protobuf.FieldMask;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.proto.v1.RunningHandover;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** One node's API, reached from the host over the control network. */
final class NodeApi implements AutoCloseable {
    private static final String POOL = LabPool.WEB.poolName();
    private static final int WEIGHT = 1;
    private static final int API_PORT = 7400;
    private static final Duration NEXT_NODE_AFTER = Duration.ofSeconds(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration WRITE_TIMEOUT = Await.HANG;

    private final String node;
    private final String address;
    private Optional<ManagedChannel> channel = Optional.empty();

    /**
     * Connects lazily.
     *
     * @param node id of the node, n1 to n3
     */
    NodeApi(String node) {
        this.node = node;
        this.address = "172.30.0.1" + node.substring(1);
    }

    /** Connects as the lab's admin. The certificates exist once the lab is up. */
    private synchronized ManagedChannel channel() {
        if (channel.isEmpty()) {
            channel = Optional.of(channel(LabCredentials.administrator()));
        }
        return channel.get();
    }

    /** Returns a new channel to the node's API with the given credentials. */
    ManagedChannel channel(ChannelCredentials credentials) {
        return Grpc.newChannelBuilderForAddress(address, API_PORT, credentials)
                .maxRetryAttempts(0)
                .build();
    }

    String node() {
        return node;
    }

    /** Returns its IPv4 address on the control network. */
    String address() {
        return address;
    }

    /** Returns the service stub with a new deadline. */
    ControlServiceGrpc.ControlServiceBlockingStub service(Duration timeout) {
        ManagedChannel open = channel();
        if (open.getState(false) == io.grpc.ConnectivityState.TRANSIENT_FAILURE) {
            // Reconnect to a restarted node at once instead of after the backoff.
            open.resetConnectBackoff();
        }
        return ControlServiceGrpc.newBlockingStub(open).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    GetClusterStatusResponse status() {
        return service(STATUS_TIMEOUT).getClusterStatus(GetClusterStatusRequest.getDefaultInstance());
    }

    /** Returns the committed slot function, from the first node that responds. */
    static SlotFunction slotFunction() {
        for (int attempt = 0; attempt < 30; attempt++) {
            try (var api = new NodeApi("n" + (1 + attempt % 3))) {
                return api.service(NEXT_NODE_AFTER.multipliedBy(1 + attempt / 3))
                                        .getClusterStatus(GetClusterStatusRequest.getDefaultInstance())
                                        .getSlotFunction()
                                == io.quorumlb.proto.v1.SlotFunction.SLOT_FUNCTION_DP_HASH
                        ? SlotFunction.DP_HASH
                        : SlotFunction.MULTIPATH;
            } catch (StatusRuntimeException _) {
                // Try the next node.
            }
        }
        throw new IllegalStateException("no node of the site answers");
    }

    /** Returns the cluster membership. */
    List<ClusterNode> nodes() {
        return service(STATUS_TIMEOUT)
                .listNodes(ListNodesRequest.getDefaultInstance())
                .getNodesList();
    }

    /** Returns the node's own report. */
    NodeReport report() {
        return reportOf(status(), node);
    }

    /** Returns the leader that the node knows, or an empty string. */
    String leader() {
        NodeReport report = report();
        return report.getRole() == RaftRole.RAFT_ROLE_LEADER ? node : report.getLeader();
    }

    /** Returns one node's report from a status response. */
    static NodeReport reportOf(GetClusterStatusResponse status, String node) {
        return statusOf(status, node).getReport();
    }

    /** Returns one node's report and its age from a status response. */
    static NodeStatus statusOf(GetClusterStatusResponse status, String node) {
        return status.getNodesList().stream()
                .filter(one -> one.getNode().equals(node))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node " + node + " in the status"));
    }

    /** Returns all members of all pools. */
    List<MemberStatus> members() {
        return service(STATUS_TIMEOUT)
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList();
    }

    /** Returns the current owners of a node's gateway addresses, as applied on this node. */
    SortedSet<String> gatewayOwners(String home) {
        SortedSet<String> owners = new TreeSet<>();
        service(STATUS_TIMEOUT).listSegments(ListSegmentsRequest.getDefaultInstance()).getSegmentsList().stream()
                .flatMap(segment -> segment.getGatewaysList().stream())
                .filter(gateway -> gateway.getNode().equals(home))
                .forEach(gateway -> owners.add(gateway.getOwner()));
        return owners;
    }

    /** Describes the nodes whose gateways have failed over; empty if there are none. */
    Optional<String> gatewaysAway() {
        List<String> away = Lab.NODES.stream()
                .filter(node -> gatewayOwners(node).stream().anyMatch(owner -> !owner.equals(node)))
                .toList();
        return away.isEmpty() ? Optional.empty() : Optional.of("away are those of " + away);
    }

    /** The same, but ends the failback delays that have grown with the faults of earlier tests. */
    Optional<String> recallGateways(PollTimer waiting) {
        if (waiting.elapsed().compareTo(Lab.FIRST_FAILBACK) > 0) {
            Lab.NODES.stream()
                    .filter(node -> gatewayOwners(node).stream().anyMatch(owner -> !owner.equals(node)))
                    .forEach(node -> service(WRITE_TIMEOUT)
                            .setNodeMaintenance(SetNodeMaintenanceRequest.newBuilder()
                                    .setNode(node)
                                    .build()));
        }
        return gatewaysAway();
    }

    /** Restores a member's weight and enables it, if necessary. */
    void restore(Member member) {
        if (member.getWeight() != WEIGHT) {
            service(WRITE_TIMEOUT)
                    .setMemberWeight(SetMemberWeightRequest.newBuilder()
                            .setPool(member.getPool())
                            .setMember(member.getName())
                            .setWeight(WEIGHT)
                            .build());
        }
        if (member.getAdmin() != AdminState.ADMIN_STATE_ENABLED) {
            service(WRITE_TIMEOUT)
                    .enableMember(EnableMemberRequest.newBuilder()
                            .setPool(member.getPool())
                            .setMember(member.getName())
                            .build());
        }
    }

    /** Changes a pool's guards and returns all of them. An empty change only reads them. */
    PoolGuards setGuards(String pool, PoolGuards change) {
        return service(WRITE_TIMEOUT)
                .setPoolGuards(SetPoolGuardsRequest.newBuilder()
                        .setPool(pool)
                        .setGuards(change)
                        .build())
                .getGuards();
    }

    /** Returns the names of the pools that have a handover. */
    List<String> poolsInHandover() {
        return service(WRITE_TIMEOUT).listPools(ListPoolsRequest.getDefaultInstance()).getHandoversList().stream()
                .map(RunningHandover::getPool)
                .toList();
    }

    /** Sets a pool's TCP and UDP idle timeouts; zero restores the defaults. */
    void setIdleTimeouts(String pool, Duration timeout) {
        int millis = Math.toIntExact(timeout.toMillis());
        var _ = service(WRITE_TIMEOUT)
                .updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder()
                                .setName(pool)
                                .setTcpIdleTimeoutMillis(millis)
                                .setUdpIdleTimeoutMillis(millis))
                        .setUpdateMask(FieldMask.newBuilder()
                                .addPaths("tcp_idle_timeout_millis")
                                .addPaths("udp_idle_timeout_millis"))
                        .build());
    }

    /** Drains a member of pool web; returns the revision of the configuration. */
    long drain(String member) {
        return service(WRITE_TIMEOUT)
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(member)
                        .build())
                .getRevision();
    }

    /** Enables a member of pool web; returns the revision of the configuration. */
    long enable(String member) {
        return service(WRITE_TIMEOUT)
                .enableMember(EnableMemberRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(member)
                        .build())
                .getRevision();
    }

    /** Sets the weight of a member of pool web; returns the revision of the configuration. */
    long setWeight(String member, int weight) {
        return service(WRITE_TIMEOUT)
                .setMemberWeight(SetMemberWeightRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(member)
                        .setWeight(weight)
                        .build())
                .getRevision();
    }

    /** Waits, up to the timeout, until a generation of pool web that includes the revision is verified. */
    WaitForGenerationResponse waitFor(long revision, Duration timeout) {
        return service(timeout.plus(Await.HANG))
                .waitForGeneration(WaitForGenerationRequest.newBuilder()
                        .setPool(POOL)
                        .setRevision(revision)
                        .setTimeoutMillis((int) timeout.toMillis())
                        .build());
    }

    @Override
    public synchronized void close() {
        channel.ifPresent(ManagedChannel::shutdownNow);
    }
}
