package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.SetNodeRoleRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Handles the RPCs that list and change the cluster's membership. */
public final class MembershipHandler {
    private MembershipHandler() {}

    public static ListNodesResponse list(NodeState state) {
        var response = ListNodesResponse.newBuilder().addAllHosts(NodeNames.hosts(state));
        SortedMap<NodeId, ClusterNode> members = state.cluster().nodes().members();
        members.values().forEach(node -> response.addNodes(NodesCodec.toWire(node)));
        if (members.isEmpty()) {
            state.settings()
                    .membership()
                    .addresses()
                    .forEach((id, address) ->
                            response.addNodes(NodesCodec.toWire(new ClusterNode(id, address, VotingRole.VOTER, "")
                                    .withWitness(state.settings().membership().isWitness(id)))));
        }
        state.leader().ifPresent(leader -> response.setLeader(leader.value()));
        return response.build();
    }

    /**
     * Returns the command that adds a node. A node that has not joined yet may be added again, for example to get a new
     * join token.
     */
    public static Command.SetNode of(AddNodeRequest request, NodeState state, RandomGenerator random) {
        requireBootstrapped(state);
        var added = new ClusterNode(
                NodeNames.parseNew("id", request.getId()),
                address(request.getAddress()),
                role(request.getRole(), VotingRole.JOINING),
                "",
                Enrollment.of(random.nextLong()),
                request.getWitness());
        Optional<ClusterNode> expected = Optional.ofNullable(
                        state.cluster().nodes().members().get(added.id()))
                .filter(ClusterNode::isAwaited);
        expected.filter(node -> !node.address().equals(added.address())).ifPresent(node -> {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.ALREADY_EXISTS,
                    "address",
                    "node %1$s is expected at %2$s and has not joined yet: give that address, or run 'lbctl node replace %1$s --address %3$s'"
                            .formatted(node.id(), node.address(), added.address())));
        });
        // The host may already have adopted the enrollment of the first request.
        return new Command.SetNode(
                expected,
                expected.map(node -> node.with(added.role()).withWitness(added.witness()))
                        .orElse(added));
    }

    public static Command.SetNode of(SetNodeRoleRequest request, NodeState state, MonotonicTime now) {
        ClusterNode node = requireNode(state, request.getId());
        VotingRole role = role(request.getRole(), VotingRole.JOINING);
        if (role == VotingRole.JOINING && node.role() == VotingRole.VOTER) {
            return new Command.SetNode(Optional.of(node), node);
        }
        if (role == VotingRole.NON_VOTER) {
            reject(new DepartureGuards(state, node.id(), now).votes());
        }
        return new Command.SetNode(Optional.of(node), node.with(role));
    }

    public static Command.SetNode of(
            ReplaceNodeRequest request, NodeState state, MonotonicTime now, RandomGenerator random) {
        ClusterNode node = requireNode(state, request.getId());
        reject(new DepartureGuards(state, node.id(), now).objection(DepartureGuards.Kind.REMOVAL));
        IpAddress address = request.getAddress().isEmpty() ? node.address() : address(request.getAddress());
        VotingRole role = node.role() == VotingRole.NON_VOTER ? VotingRole.NON_VOTER : VotingRole.JOINING;
        boolean moves = !address.equals(node.address());
        if (moves) {
            requireNoDirectMember(state, node);
        }
        boolean repeated = node.isAwaited() && !moves && !node.enrollment().isNone();
        Enrollment enrollment = repeated ? node.enrollment() : Enrollment.of(random.nextLong());
        return new Command.SetNode(
                Optional.of(node), new ClusterNode(node.id(), address, role, "", enrollment, node.witness()));
    }

    public static Command.RemoveNode of(RemoveNodeRequest request, NodeState state, MonotonicTime now) {
        ClusterNode node = requireNode(state, request.getId());
        reject(new DepartureGuards(state, node.id(), now).objection(DepartureGuards.Kind.REMOVAL));
        requireNoDirectMember(state, node);
        return new Command.RemoveNode(node.id());
    }

    /** The other nodes would no longer mark its packets as balanced, so the member would fail. */
    private static void requireNoDirectMember(NodeState state, ClusterNode node) {
        Model model = state.cluster().model();
        reject(model.members().values().stream()
                .filter(member -> !node.isAwaited()
                        && LinkCheck.preparingNode(state, model, member).equals(Optional.of(node.id())))
                .findFirst()
                .map(member ->
                        "node %s is a member of a direct pool, and would stop serving it: run 'lbctl member delete %s/%s' first"
                                .formatted(
                                        node.id(),
                                        model.pools()
                                                .find(member.poolId())
                                                .orElseThrow()
                                                .name(),
                                        member.name())));
    }

    /** Returns the target of a leadership transfer; empty if any node will do. */
    static Optional<NodeId> transferTarget(String to, NodeState state) {
        if (to.isEmpty()) {
            return Optional.empty();
        }
        NodeId node = NodeNames.find("to", to, state.settings().nodes());
        if (!state.settings().voters().contains(node)) {
            throw ApiErrors.invalid(
                    "to",
                    "node '%s' is not a voter and cannot become leader: choose one of %s"
                            .formatted(node, state.settings().voters()));
        }
        if (state.settings().membership().isWitness(node)) {
            throw ApiErrors.invalid(
                    "to",
                    "node '%s' is a witness and would transfer leadership again: choose one of %s"
                            .formatted(node, state.settings().forwarders()));
        }
        if (state.cluster().nodes().maintenance(node).isPresent()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.LIMIT,
                    "to",
                    "node %1$s is in maintenance and would step down immediately: run 'lbctl node maintenance off %1$s' first"
                            .formatted(node)));
        }
        return Optional.of(node);
    }

    private static void reject(Optional<String> objection) {
        if (objection.isPresent()) {
            throw ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "id", objection.get()));
        }
    }

    private static void requireBootstrapped(NodeState state) {
        if (state.cluster().nodes().members().isEmpty()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.LIMIT,
                    "id",
                    "the membership is not committed until all of %s have reported in and run this version: 'lbctl cluster status' shows the missing nodes"
                            .formatted(state.settings().nodes())));
        }
    }

    private static ClusterNode requireNode(NodeState state, String id) {
        requireBootstrapped(state);
        SortedMap<NodeId, ClusterNode> members = state.cluster().nodes().members();
        return Objects.requireNonNull(members.get(NodeNames.find("id", id, new TreeSet<>(members.keySet()))));
    }

    private static IpAddress address(String address) {
        return Commands.validated("address", () -> Ipv4Address.parse(address));
    }

    private static VotingRole role(io.quorumlb.proto.v1.VotingRole requested, VotingRole defaultRole) {
        return switch (requested) {
            case VOTING_ROLE_UNSPECIFIED -> defaultRole;
            case VOTING_ROLE_JOINING -> VotingRole.JOINING;
            case VOTING_ROLE_NON_VOTER -> VotingRole.NON_VOTER;
            case VOTING_ROLE_VOTER, UNRECOGNIZED ->
                throw ApiErrors.invalid(
                        "role",
                        "role %s cannot be assigned directly: use VOTING_ROLE_JOINING or VOTING_ROLE_NON_VOTER"
                                .formatted(requested));
        };
    }
}
