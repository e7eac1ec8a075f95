package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FormerNodesTest {
    private static final MonotonicTime START = new MonotonicTime(0);
    private static final MonotonicTime LATER = START.plus(FormerNodes.GRACE.plusSeconds(1));

    private final FormerNodes former = new FormerNodes();

    private void commit(int count) {
        SortedMap<NodeId, ClusterNode> members = new TreeMap<>();
        for (int i = 1; i <= count; i++) {
            var id = new NodeId("n" + i);
            members.put(id, new ClusterNode(id, IpAddress.parse("192.0.2." + i), VotingRole.VOTER, "disk"));
        }
        former.applied(ClusterNodes.none().withMembers(members));
    }

    private boolean expected(PeerRejectionReason reason, String port, int host, MonotonicTime now) {
        return former.isExpected(new RejectedPeer(reason, port, "/192.0.2.%d:40000".formatted(host), ""), now);
    }

    @Test
    void removedNodeIsReportedOnlyIfItKeepsCalling() {
        commit(3);
        commit(2);
        assertTrue(expected(PeerRejectionReason.UNLISTED, "peer", 3, START));
        assertTrue(expected(PeerRejectionReason.CERTIFICATE, "raft", 3, START));
        assertFalse(expected(PeerRejectionReason.CERTIFICATE, "raft", 2, START));
        assertFalse(expected(PeerRejectionReason.UNLISTED, "peer", 9, START));
        assertFalse(expected(PeerRejectionReason.OTHER_CLUSTER, "peer", 3, START));
        assertFalse(expected(PeerRejectionReason.UNLISTED, "peer", 3, LATER));
        commit(3);
        commit(2);
        assertTrue(
                expected(PeerRejectionReason.UNLISTED, "peer", 3, LATER), "a second removal has its own grace period");
    }
}
