package io.quorumlb.consensus.ownership;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The committed owner of a VIP inside a segment's prefix: the one node that answers ARP/ND for it.
 *
 * @param node the owner
 * @param revision 1..{@link Ownership#REVISION_MAX}; rises with every change of owner
 * @param previousOwners the live nodes that owned the VIP before, most recent first. Each keeps the source NAT
 *     connections that it accepted, and passes packets that it does not know on to the next one
 */
public record VipOwner(NodeId node, long revision, List<NodeId> previousOwners) {
    /** The number of previous owners that a packet is passed on to. A further move forgets the oldest. */
    public static final int PREVIOUS_OWNERS_MAX = 3;

    /** Validates the revision, and that no node appears twice, which would make packets loop. */
    public VipOwner {
        previousOwners = List.copyOf(previousOwners);
        if (revision < 1 || revision > Ownership.REVISION_MAX) {
            throw new IllegalArgumentException(
                    "ownership revision %d is outside 1..%d".formatted(revision, Ownership.REVISION_MAX));
        }
        if (previousOwners.contains(node) || new TreeSet<>(previousOwners).size() < previousOwners.size()) {
            throw new IllegalArgumentException(
                    "owner %s and previous owners %s name a node twice".formatted(node, previousOwners));
        }
    }

    /**
     * Returns true if a VIP has a UDP listener with source NAT. UDP has no SYN, so the first datagram of every new flow
     * visits the previous owners. Such a VIP forgets them a day after its last move; other VIPs keep theirs at no cost.
     */
    public static boolean previousOwnersSeeNewFlows(Model model, IpAddress vip) {
        return model.listenersOn(vip).stream()
                .anyMatch(listener -> model.forwardingOf(listener.poolId()) == Forwarding.SOURCE_NAT
                        && listener.traffic().transport().equals(Optional.of(Protocol.UDP)));
    }

    /** Returns the node that owned the VIP before the given one did; empty if there is none that still forwards. */
    public Optional<NodeId> predecessorOf(NodeId other) {
        int index = previousOwners.indexOf(other);
        return (index >= 0 || other.equals(node)) && index + 1 < previousOwners.size()
                ? Optional.of(previousOwners.get(index + 1))
                : Optional.empty();
    }

    /** Returns the ownership after a move. The current owner becomes the most recent previous owner. */
    public VipOwner movedTo(NodeId next, long nextRevision) {
        return new VipOwner(
                next,
                nextRevision,
                Stream.concat(Stream.of(node), previousOwners.stream())
                        .filter(previous -> !previous.equals(next))
                        .limit(PREVIOUS_OWNERS_MAX)
                        .toList());
    }

    /** Returns the ownership without the selected previous owners. */
    public VipOwner withoutPreviousOwners(Predicate<NodeId> lost) {
        return new VipOwner(
                node, revision, previousOwners.stream().filter(lost.negate()).toList());
    }
}
