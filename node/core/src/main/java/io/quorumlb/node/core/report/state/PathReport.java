package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node's results on the paths of clients' packets. Without a suspicion it has only the links' MTUs, and does not change.
 *
 * @param blocked by {@linkplain PathIds ID}, the paths whose check fails
 * @param passed the IDs of the paths whose check passes, as far as a peer reports them as blocked
 * @param links by name, such as {@code segment/lan} or {@code uplink}
 */
public record PathReport(
        SortedMap<Integer, Blocked> blocked,
        SortedSet<Integer> passed,
        SortedMap<String, Link> links,
        FreshChecks fresh) {
    public static final PathReport NONE = new PathReport(
            new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), new FreshChecks(new TreeMap<>(), new TreeSet<>()));

    public PathReport {
        blocked = Collections.unmodifiableSortedMap(new TreeMap<>(blocked));
        passed = Collections.unmodifiableSortedSet(new TreeSet<>(passed));
        links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    }

    public boolean hasBlocked() {
        return !blocked.isEmpty();
    }

    /** Returns true if the node asks its peers to measure some link. */
    public boolean suspects() {
        for (Link link : links.values()) {
            if (link.suspects) {
                return true;
            }
        }
        return false;
    }

    /** Returns the failures on all ports of a member. */
    public List<Blocked> blockedOf(int memberId) {
        return List.copyOf(blocked.subMap(PathIds.of(memberId, 0), PathIds.of(memberId + 1, 0))
                .values());
    }

    /**
     * The node's part in the checks before planned moves.
     *
     * @param requested by ID, the pools of each of its requests; no pool means all
     * @param completed the IDs of any node's requests whose checks it has completed
     */
    public record FreshChecks(SortedMap<Long, SortedSet<Integer>> requested, SortedSet<Long> completed) {}

    /**
     * A member's port that accepts no connection from a source address.
     *
     * @param rejected false if the member's host is silent
     * @param only true if the node has no other source address for the member
     */
    public record Blocked(IpAddress source, int port, boolean rejected, boolean only) {
        /** Returns a message that names the member and the source address. */
        public String describe(Pool pool, Member member) {
            return "member %s/%s at %s %s connections from source address %s"
                    .formatted(
                            pool.name(),
                            member.name(),
                            new MemberKey(member.key().address(), port),
                            rejected ? "rejects" : "drops",
                            source);
        }
    }

    /**
     * The quality of one link.
     *
     * @param suspects true while the node asks its peers to measure too
     * @param echoes by target; empty unless the nodes compare their results
     */
    public record Link(int mtu, boolean suspects, SortedMap<IpAddress, Echoes> echoes) {
        public static final Link UNKNOWN = new Link(0, false, new TreeMap<>());

        public Link {
            echoes = Collections.unmodifiableSortedMap(new TreeMap<>(echoes));
        }
    }

    /**
     * The recent echo requests to one host.
     *
     * @param sent the number of small requests
     * @param lost the number of those without a reply
     * @param largest the largest IP packet that has passed; 0 if that is unknown
     */
    public record Echoes(int sent, int lost, int largest) {}
}
