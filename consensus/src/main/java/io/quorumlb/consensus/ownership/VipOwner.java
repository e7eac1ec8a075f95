package io.quorumlb.consensus.ownership;

import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The committed owner of a VIP inside a segment's prefix: the one node that answers ARP/ND for it.
 *
 * @param node the owner
 * @param revision 1..{@link Ownership#REVISION_MAX}; rises with every change of owner
 * @param previousOwner the node that the VIP last moved from, if its switch was still forwarding; empty after a failover
 */
public record VipOwner(NodeId node, long revision, Optional<NodeId> previousOwner) {
    /** Validates the revision. */
    public VipOwner {
        if (revision < 1 || revision > Ownership.REVISION_MAX) {
            throw new IllegalArgumentException(
                    "ownership revision %d is outside 1..%d".formatted(revision, Ownership.REVISION_MAX));
        }
    }

    /** Returns the ownership after a move, or after a renewal for the same node. */
    public VipOwner movedTo(NodeId next, long nextRevision) {
        return new VipOwner(next, nextRevision, next.equals(node) ? previousOwner : Optional.of(node));
    }

    /** Returns the ownership without its previous owner, if that is one of the selected nodes. */
    public VipOwner withoutPreviousOwner(Predicate<NodeId> lost) {
        return new VipOwner(node, revision, previousOwner.filter(lost.negate()));
    }
}
