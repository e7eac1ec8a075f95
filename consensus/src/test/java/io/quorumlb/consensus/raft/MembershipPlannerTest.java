package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.raft.MembershipPlanner.Add;
import io.quorumlb.consensus.raft.MembershipPlanner.ChangeRole;
import io.quorumlb.consensus.raft.MembershipPlanner.Remove;
import io.quorumlb.consensus.raft.MembershipPlanner.Resign;
import io.quorumlb.consensus.raft.MembershipPlanner.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The leader is n1. A configuration is written as voters, a bar, and listeners. */
class MembershipPlannerTest {
    private static SortedSet<String> peers(String text) {
        return Arrays.stream(text.split(" ", -1))
                .filter(peer -> !peer.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static PeerRoles roles(String text) {
        String[] parts = text.split("\\|", -1);
        return new PeerRoles(peers(parts[0]), peers(parts[1]));
    }

    private static Optional<Step> next(String actual, String desired, String responsive) {
        return new MembershipPlanner("n1", roles(actual), roles(desired), peers(responsive))
                .next(List.copyOf(roles(desired).all()));
    }

    @Test
    void promotesOnePeerAtATime() {
        assertEquals(
                Optional.of(new ChangeRole("n2", roles("n1 n2 | n3"))), next("n1 | n2 n3", "n1 n2 n3 |", "n1 n2 n3"));
    }

    @Test
    void doesNotPromoteAnUnresponsivePeer() {
        assertEquals(Optional.empty(), next("n1 | n2", "n1 n2 |", "n1"));
    }

    @Test
    void addsACommittedVoterAsAListenerFirst() {
        assertEquals(Optional.of(new Add("n2", roles("n1 | n2"))), next("n1 |", "n1 n2 n3 |", "n1"));
    }

    @Test
    void keepsAVoterThatTheMajorityDependsOn() {
        assertEquals(Optional.empty(), next("n1 n2 n3 |", "n1 n3 |", "n1 n2"));
        assertEquals(Optional.empty(), next("n1 n2 n3 |", "n1 n3 | n2", "n1 n2"));
        assertEquals(Optional.of(new Remove("n3", roles("n1 n2 |"))), next("n1 n2 n3 |", "n1 n2 |", "n1 n2"));
    }

    @Test
    void leaderResignsInsteadOfChangingItself() {
        assertEquals(Optional.of(new Resign(List.of("n3"))), next("n1 n2 n3 |", "n2 n3 | n1", "n1 n3"));
        assertEquals(Optional.empty(), next("n1 | n2", "n2 |", "n1"));
        assertEquals(Optional.of(new ChangeRole("n2", roles("n1 n2 |"))), next("n1 | n2", "n2 |", "n1 n2"));
    }

    @Test
    void describesEachVoterDifference() {
        assertEquals(
                List.of(
                        "n2 is a committed voter but has no vote in Raft",
                        "n3 (peer n3_ab) is a committed voter but is not in Raft's configuration",
                        "n3 votes in Raft but was removed or replaced",
                        "n4 votes in Raft but is not a committed voter"),
                roles("n1 n3 n4 | n2").voterDifferences(roles("n1 n2 n3_ab | n4 n5")));
    }
}
