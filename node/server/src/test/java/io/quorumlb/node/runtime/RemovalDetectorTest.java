package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.Ipv4Address;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RemovalDetectorTest {
    private static final NodeId N3 = new NodeId("n3");

    private static SortedMap<NodeId, ClusterNode> cluster(String disk) {
        SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
        nodes.put(N3, new ClusterNode(N3, Ipv4Address.parse("192.0.2.13"), VotingRole.JOINING, disk));
        return nodes;
    }

    @Test
    void reasonDistinguishesRemovalFromReplacement() {
        assertEquals(Optional.empty(), RemovalDetector.removalReason(cluster("mine"), N3, "mine"));
        assertEquals(
                Optional.of("the cluster (nodes [n3]) has removed node n4"),
                RemovalDetector.removalReason(cluster("mine"), new NodeId("n4"), "mine"));
        assertEquals(
                Optional.of("node n3 was replaced: it moves its Raft log aside and rejoins with a new one"),
                RemovalDetector.removalReason(cluster("another"), N3, "mine"));
    }

    @Test
    void joinerKeepsItsLogWhileItsDirectoryIsNotCommittedYet() {
        assertEquals(Optional.empty(), RemovalDetector.removalReason(cluster(""), N3, "mine"));
    }

    @Test
    void onlyTheHostOfAnEarlierEnrollmentDiscardsItsLog() {
        SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
        nodes.put(N3, new ClusterNode(N3, Ipv4Address.parse("192.0.2.13"), VotingRole.JOINING, "", Enrollment.of(2)));
        assertEquals(
                Optional.empty(),
                RemovalDetector.removalReason(nodes, N3, Enrollment.of(2).stamp("new")));
        assertTrue(RemovalDetector.removalReason(nodes, N3, Enrollment.of(1).stamp("old"))
                .isPresent());
        assertTrue(RemovalDetector.removalReason(nodes, N3, "founder").isPresent());
    }
}
