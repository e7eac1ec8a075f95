package io.quorumlb.consensus.ownership;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The committed owners of the VIPs inside segments, and the MAC addresses at which the nodes reach each other.
 *
 * @param vips the owners by address; a VIP is absent until the leader has assigned it
 * @param lastRevision the highest ownership revision so far, including that of deleted VIPs; 0 before the first
 * @param links the nodes' links, by node and segment name
 */
public record Ownership(
        SortedMap<IpAddress, VipOwner> vips, long lastRevision, SortedMap<NodeId, SortedMap<String, NodeLink>> links) {
    /** The state of a cluster that has never had an owned VIP. */
    public static final Ownership NONE = new Ownership(new TreeMap<>(), 0, new TreeMap<>());

    /** The highest revision. Switches compare revisions in a 32-bit field. */
    public static final long REVISION_MAX = 0xffff_ffffL;

    /** Leaves 268 million revisions if a leader's clock is far in the future. */
    private static final long CLOCK_FLOOR_MAX = 0xf000_0000L;

    /** Copies the maps and omits nodes without links. */
    public Ownership {
        vips = Collections.unmodifiableSortedMap(new TreeMap<>(vips));
        SortedMap<NodeId, SortedMap<String, NodeLink>> copy = new TreeMap<>();
        links.forEach((node, bySegment) -> {
            if (!bySegment.isEmpty()) {
                copy.put(node, Collections.unmodifiableSortedMap(new TreeMap<>(bySegment)));
            }
        });
        links = Collections.unmodifiableSortedMap(copy);
    }

    /**
     * Returns the revision of the next change. It is at least the time in seconds since the Unix epoch, so that a
     * cluster restored from a backup does not repeat the revisions that were committed after the backup.
     */
    public long nextRevision(long nowMillis) {
        return Math.max(lastRevision + 1, Math.min(nowMillis / 1000, CLOCK_FLOOR_MAX));
    }

    /** Returns a VIP's owner; empty if it has none. */
    public Optional<VipOwner> owner(IpAddress vip) {
        return Optional.ofNullable(vips.get(vip));
    }

    /** Returns true if the VIP has had no new owner or revision since this one, which a switch may still hold. */
    public boolean isCurrent(IpAddress vip, long revision) {
        return owner(vip).filter(owner -> owner.revision() == revision).isPresent();
    }

    /** Returns a node's links by segment name. */
    public SortedMap<String, NodeLink> linksOf(NodeId node) {
        return links.getOrDefault(node, Collections.emptySortedMap());
    }

    /** Returns a node's MAC address in a segment; empty if it is not committed. */
    public Optional<MacAddress> mac(NodeId node, String segment) {
        return Optional.ofNullable(linksOf(node).get(segment)).map(NodeLink::mac);
    }

    /** Returns the ownership without the VIPs that no longer exist. */
    public Ownership retainVips(Set<IpAddress> existing) {
        if (existing.containsAll(vips.keySet())) {
            return this;
        }
        SortedMap<IpAddress, VipOwner> kept = new TreeMap<>(vips);
        kept.keySet().retainAll(existing);
        return new Ownership(kept, lastRevision, links);
    }

    /** Returns the ownership without previous owners that no longer forward. Owners and revisions stay. */
    public Ownership withoutPreviousOwners(Predicate<NodeId> lost) {
        SortedMap<IpAddress, VipOwner> next = new TreeMap<>(vips);
        next.replaceAll((_, owner) -> owner.withoutPreviousOwner(lost));
        return new Ownership(next, lastRevision, links);
    }

    /** Replaces the links of the given nodes. */
    public Ownership withLinks(SortedMap<NodeId, SortedMap<String, NodeLink>> changed) {
        SortedMap<NodeId, SortedMap<String, NodeLink>> next = new TreeMap<>(links);
        next.putAll(changed);
        return new Ownership(vips, lastRevision, next);
    }

    /** Forgets the nodes that left the cluster. One that owns a VIP keeps it until the leader has moved it. */
    public Ownership retainNodes(Set<NodeId> members) {
        SortedMap<NodeId, SortedMap<String, NodeLink>> kept = new TreeMap<>(links);
        kept.keySet().retainAll(members);
        return new Ownership(vips, lastRevision, kept).withoutPreviousOwners(node -> !members.contains(node));
    }
}
