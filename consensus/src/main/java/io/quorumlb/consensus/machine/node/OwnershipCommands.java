package io.quorumlb.consensus.machine.node;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Applies the commands that assign owned VIPs and record the nodes' links. */
public final class OwnershipCommands {
    private OwnershipCommands() {}

    public static ApplyResult assign(ClusterState state, Command.AssignVips command) {
        Ownership before = state.ownership();
        long revision = before.nextRevision(
                Math.max(command.atMillis(), state.requests().clockMillis()));
        SortedMap<IpAddress, VipOwner> owners = new TreeMap<>(before.vips());
        long lastRevision = before.lastRevision();
        for (VipAssignment assignment : command.assignments()) {
            Optional<VipOwner> current = Optional.ofNullable(owners.get(assignment.vip()));
            if (isObsolete(state, assignment, current)) {
                continue;
            }
            Optional<Outcome.Rejected> rejection = validate(state, assignment);
            if (rejection.isPresent()) {
                return new ApplyResult(state, rejection.get());
            }
            owners.put(
                    assignment.vip(),
                    current.map(owner -> owner.movedTo(assignment.owner(), revision))
                            .orElseGet(() -> new VipOwner(assignment.owner(), revision, Optional.empty())));
            lastRevision = revision;
        }
        Ownership after = new Ownership(owners, lastRevision, before.links())
                .withoutPreviousOwners(node -> command.lost().contains(node) || !isMember(state, node));
        return new ApplyResult(state.withOwnership(after), new Outcome.Done(0, state.revision()));
    }

    /** A VIP that was deleted or moved after the leader's plan must not hold up the failover of the others. */
    private static boolean isObsolete(ClusterState state, VipAssignment assignment, Optional<VipOwner> current) {
        if (assignment.plannedFrom().isEmpty()) {
            return current.map(VipOwner::node).equals(Optional.of(assignment.owner()));
        }
        return !state.model().ownedVips().containsKey(assignment.vip())
                || current.map(VipOwner::revision).orElse(0L)
                        != assignment.plannedFrom().getAsLong();
    }

    private static Optional<Outcome.Rejected> validate(ClusterState state, VipAssignment assignment) {
        NodeId node = assignment.owner();
        Segment segment = state.model().ownedVips().get(assignment.vip());
        if (segment == null) {
            return Optional.of(new Outcome.Rejected(
                    Outcome.Cause.NOT_FOUND,
                    "address",
                    "%s is not an owned VIP: see 'lbctl vip list'".formatted(assignment.vip())));
        }
        String problem;
        if (!isMember(state, node)) {
            problem = "is not in the cluster";
        } else if (state.nodes().isWitness(node)) {
            problem = "is a witness";
        } else if (!state.nodes().isForwarding(node)) {
            problem = state.inService(node) ? "is in maintenance" : "is out of service";
        } else if (state.ownership().mac(node, segment.name()).isEmpty()) {
            problem = "has no link to segment " + segment.name();
        } else {
            return Optional.empty();
        }
        return Optional.of(new Outcome.Rejected(
                Outcome.Cause.LIMIT,
                "node",
                "node %s cannot own VIP %s because it %s: choose another node"
                        .formatted(node, assignment.vip(), problem)));
    }

    public static ApplyResult setLinks(ClusterState state, Command.SetNodeLinks command) {
        var links = new TreeMap<>(command.links());
        // A node that was removed after the plan stays forgotten.
        links.replaceAll((node, bySegment) -> isMember(state, node) ? bySegment : new TreeMap<>());
        return new ApplyResult(
                state.withOwnership(state.ownership().withLinks(links)), new Outcome.Done(0, state.revision()));
    }

    /** Until the membership is committed, only the nodes' configuration files know it. */
    private static boolean isMember(ClusterState state, NodeId node) {
        return state.nodes().members().isEmpty() || state.nodes().members().containsKey(node);
    }
}
