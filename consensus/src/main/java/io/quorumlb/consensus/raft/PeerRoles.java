package io.quorumlb.consensus.raft;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The Ratis peer IDs of a configuration, by role.
 *
 * @param voters peers that count for a majority
 * @param listeners peers that only receive the Raft log
 */
record PeerRoles(SortedSet<String> voters, SortedSet<String> listeners) {
    PeerRoles {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        listeners = Collections.unmodifiableSortedSet(new TreeSet<>(listeners));
    }

    SortedSet<String> all() {
        SortedSet<String> all = new TreeSet<>(voters);
        all.addAll(listeners);
        return all;
    }

    boolean contains(String peer) {
        return voters.contains(peer) || listeners.contains(peer);
    }

    PeerRoles without(String peer) {
        return new PeerRoles(minus(voters, peer), minus(listeners, peer));
    }

    PeerRoles withVoter(String peer) {
        return new PeerRoles(plus(voters, peer), minus(listeners, peer));
    }

    PeerRoles withListener(String peer) {
        return new PeerRoles(minus(voters, peer), plus(listeners, peer));
    }

    /** Returns a message for each peer that is a voter in only one of this configuration and the committed one. */
    List<String> voterDifferences(PeerRoles committed) {
        List<String> differences = new ArrayList<>();
        committed.voters.stream()
                .filter(peer -> !voters.contains(peer))
                .forEach(peer -> differences.add("%s is a committed voter but %s"
                        .formatted(
                                name(peer),
                                listeners.contains(peer) ? "has no vote in Raft" : "is not in Raft's configuration")));
        voters.stream()
                .filter(peer -> !committed.voters.contains(peer))
                .forEach(peer -> differences.add("%s votes in Raft but %s"
                        .formatted(
                                name(peer),
                                committed.contains(peer) ? "is not a committed voter" : "was removed or replaced")));
        return differences;
    }

    private static String name(String peer) {
        String node = PeerIds.nodeName(peer);
        return node.equals(peer) ? node : "%s (peer %s)".formatted(node, peer);
    }

    private static SortedSet<String> plus(SortedSet<String> peers, String peer) {
        SortedSet<String> more = new TreeSet<>(peers);
        more.add(peer);
        return more;
    }

    private static SortedSet<String> minus(SortedSet<String> peers, String peer) {
        SortedSet<String> fewer = new TreeSet<>(peers);
        fewer.remove(peer);
        return fewer;
    }
}
