package io.quorumlb.consensus.machine.node;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.edit.AddressChecks;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Applies membership changes. A new node inherits the gateway addresses of a removed one. */
public final class MembershipCommands {
    /** The maximum number of nodes in a cluster. */
    static final int NODES_MAX = 100;

    /** The maximum without {@link Feature#LARGE_CLUSTERS}. */
    static final int SMALL_CLUSTER_NODES_MAX = 16;

    /** The maximum number of voters. Every write waits for a majority of them. */
    static final int VOTERS_MAX = 5;

    private MembershipCommands() {}

    public static ApplyResult bootstrap(ClusterState state, Command.BootstrapCluster command) {
        if (!state.nodes().members().isEmpty()) {
            return ApplyResults.rejected(
                    state,
                    Cause.STALE,
                    "nodes",
                    "the cluster is already bootstrapped with nodes %s"
                            .formatted(state.nodes().members().keySet()));
        }
        SortedMap<NodeId, ClusterNode> members = new TreeMap<>();
        command.nodes().forEach(node -> members.put(node.id(), node));
        return withMembership(state, members);
    }

    public static ApplyResult set(ClusterState state, Command.SetNode set) {
        ClusterNode node = set.after();
        SortedMap<NodeId, ClusterNode> members = new TreeMap<>(state.nodes().members());
        Optional<ClusterNode> present = Optional.ofNullable(members.put(node.id(), node));
        if (!present.equals(set.before())) {
            return ApplyResults.rejected(
                    state,
                    set.before().isEmpty() ? Cause.ALREADY_EXISTS : Cause.STALE,
                    "node.id",
                    present.isEmpty()
                            ? "node %s no longer exists".formatted(node.id())
                            : "node %s already exists, at %s"
                                    .formatted(node.id(), present.get().address()));
        }
        Optional<Outcome.Rejected> witnessError = checkWitness(present, node);
        if (witnessError.isPresent()) {
            return new ApplyResult(state, witnessError.get());
        }
        Optional<ClusterNode> sameAddress = members.values().stream()
                .filter(other ->
                        !other.id().equals(node.id()) && other.address().equals(node.address()))
                .findFirst();
        if (sameAddress.isPresent()) {
            return ApplyResults.rejected(
                    state,
                    Cause.INVALID,
                    "node.address",
                    "%s is the address of node %s: each node needs its own address"
                            .formatted(node.address(), sameAddress.get().id()));
        }
        Optional<String> taken = AddressChecks.checkNodeAddress(state, node);
        if (taken.isPresent()) {
            return ApplyResults.rejected(state, Cause.INVALID, "node.address", taken.get());
        }
        int nodesMax = state.supports(Feature.LARGE_CLUSTERS) ? NODES_MAX : SMALL_CLUSTER_NODES_MAX;
        if (members.size() > nodesMax) {
            return ApplyResults.rejected(
                    state, Cause.LIMIT, "node.id", "a cluster can have at most %d nodes".formatted(nodesMax));
        }
        long voters = members.values().stream()
                .filter(other -> other.role() != VotingRole.NON_VOTER)
                .count();
        boolean addsVoter = node.role() != VotingRole.NON_VOTER
                && present.filter(before -> before.role() != VotingRole.NON_VOTER)
                        .isEmpty();
        if (addsVoter && voters > VOTERS_MAX) {
            return ApplyResults.rejected(
                    state,
                    Cause.LIMIT,
                    "node.role",
                    "a cluster can have at most %d voters: add the node as a non-voter, or demote another node first"
                            .formatted(VOTERS_MAX));
        }
        return members.values().stream().anyMatch(other -> other.role() == VotingRole.VOTER)
                ? withMembership(endReplacement(state, node), members)
                : rejectLastVoter(state, node.id());
    }

    /** A replaced node's successor inherits only an operator's maintenance. */
    private static ClusterState endReplacement(ClusterState state, ClusterNode node) {
        SortedMap<NodeId, Maintenance> next = new TreeMap<>(state.nodes().maintenance());
        if (node.isAwaited() && state.supports(Feature.CONFIRMED_DEPARTURES)) {
            next.computeIfPresent(node.id(), (_, maintenance) -> maintenance.precedesRemoval() ? null : maintenance);
        }
        return state.withNodes(state.nodes().withMaintenance(next));
    }

    private static Optional<Outcome.Rejected> checkWitness(Optional<ClusterNode> before, ClusterNode node) {
        if (before.filter(old -> old.witness() != node.witness()).isPresent()) {
            return Optional.of(new Outcome.Rejected(
                    Cause.INVALID,
                    "node.witness",
                    "node %1$s is %2$s and cannot change its kind: run 'lbctl node remove %1$s', then add it again"
                            .formatted(node.id(), node.witness() ? "a forwarder" : "a witness")));
        }
        if (node.witness() && node.role() == VotingRole.NON_VOTER) {
            return Optional.of(new Outcome.Rejected(
                    Cause.INVALID,
                    "node.role",
                    "node %s is a witness, which exists to vote: keep it a voter, or remove it".formatted(node.id())));
        }
        return Optional.empty();
    }

    public static ApplyResult remove(ClusterState state, Command.RemoveNode remove) {
        SortedMap<NodeId, ClusterNode> members = new TreeMap<>(state.nodes().members());
        if (members.remove(remove.node()) == null) {
            return ApplyResults.rejected(
                    state,
                    Cause.NOT_FOUND,
                    "node",
                    "there is no node %s: the cluster has %s".formatted(remove.node(), members.keySet()));
        }
        if (!members.isEmpty() && List.copyOf(state.nodes().forwarders()).equals(List.of(remove.node()))) {
            return ApplyResults.rejected(
                    state,
                    Cause.LIMIT,
                    "node",
                    "node %s is the last node that forwards traffic: add another one first".formatted(remove.node()));
        }
        return members.values().stream().anyMatch(other -> other.role() == VotingRole.VOTER)
                ? withMembership(state, members)
                : rejectLastVoter(state, remove.node());
    }

    private static ApplyResult rejectLastVoter(ClusterState state, NodeId last) {
        return ApplyResults.rejected(
                state,
                Cause.LIMIT,
                "node",
                "node %s is the last voter: it cannot be removed or demoted".formatted(last));
    }

    private static ApplyResult withMembership(ClusterState state, SortedMap<NodeId, ClusterNode> members) {
        ClusterNodes nodes = state.nodes();
        SortedSet<NodeId> ids = new TreeSet<>(members.keySet());
        SortedSet<NodeId> forwarders = nodes.withMembers(members).forwarders();
        ClusterState next = inheritGateways(state, forwarders)
                .withNodes(new ClusterNodes(
                        members, retain(ids, nodes.outOfService()), retain(ids, nodes.maintenance()), nodes.ports()))
                .withOwnership(state.ownership().retainNodes(forwarders));
        return new ApplyResult(next, new Outcome.Done(0, next.revision()));
    }

    private static <T> SortedMap<NodeId, T> retain(SortedSet<NodeId> members, SortedMap<NodeId, T> known) {
        SortedMap<NodeId, T> kept = new TreeMap<>(known);
        kept.keySet().retainAll(members);
        return kept;
    }

    /**
     * In each segment, gives a removed node's gateway addresses to a new node that has none, so that no member's route
     * has to change.
     */
    private static ClusterState inheritGateways(ClusterState state, SortedSet<NodeId> members) {
        Model model = state.model();
        SortedMap<GatewayId, NodeId> moved = new TreeMap<>(state.movedGateways());
        var segments = model.segments();
        for (Segment segment : List.copyOf(segments.values())) {
            SortedSet<NodeId> orphans = new TreeSet<>(segment.preferredOwners());
            orphans.removeAll(members);
            SortedSet<NodeId> newcomers = new TreeSet<>(members);
            newcomers.removeAll(segment.preferredOwners());
            // Only new nodes inherit. An existing node without a gateway was configured that way on purpose.
            newcomers.removeAll(state.nodes().members().keySet());
            if (!state.nodes().members().isEmpty() && !orphans.isEmpty() && !newcomers.isEmpty()) {
                NodeId removed = orphans.first();
                NodeId newcomer = newcomers.first();
                segments = segments.with(segment.id(), segment.withGatewaysMoved(removed, newcomer));
                // The current owner keeps the addresses until the new node is forwarding.
                NodeId owner = moved.getOrDefault(new GatewayId(segment.id(), removed), removed);
                moved.remove(new GatewayId(segment.id(), removed));
                Stream.of(owner)
                        .filter(node -> !node.equals(newcomer) && members.contains(node))
                        .forEach(node -> moved.put(new GatewayId(segment.id(), newcomer), node));
            }
        }
        return segments.equals(model.segments())
                ? state
                : state.withConfiguration(
                                model.next(
                                        segments,
                                        model.pools(),
                                        model.members(),
                                        model.listeners(),
                                        model.loadBalancers()),
                                state.lastIds())
                        .withMovedGateways(moved);
    }
}
