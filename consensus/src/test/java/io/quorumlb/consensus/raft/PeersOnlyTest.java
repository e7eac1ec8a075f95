package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.state.ClusterState;
import java.nio.file.Path;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The client and admin services of Ratis are not available on the Raft port. */
@Tag("slow")
class PeersOnlyTest {
    @TempDir
    Path directory;

    @Test
    void unauthenticatedClientsCannotWriteOrDeleteTheLogAndAreCounted() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            cluster.commit(TestCluster.segment(1));
            TestNode leader = cluster.leader();
            RaftPeerId id = RaftPeerId.valueOf(leader.id().value());
            var group = RatisServers.group(leader.settings());
            try (RaftClient client = RaftClient.newBuilder()
                    .setProperties(new RaftProperties())
                    .setRaftGroup(group)
                    .setLeaderId(id)
                    .setRetryPolicy(RetryPolicies.noRetry())
                    .build()) {
                refused(() -> client.io().send(Message.valueOf("garbage")));
                refused(() -> client.getGroupManagementApi(id).remove(group.getGroupId(), true, false));
                refused(() -> client.getGroupManagementApi(id).list());
                refused(() -> client.getSnapshotManagementApi(id).create(1000));
                refused(() -> client.getLeaderElectionManagementApi(id).pause());
            }
            assertTrue(leader.log().figures().callsRejected() >= 5);
            cluster.commit(TestCluster.segment(2));
            ClusterState state = cluster.leader().state();
            assertEquals(2, state.revision());
            for (TestNode node : cluster.nodes()) {
                node.awaitState(state);
            }
        }
    }

    private static void refused(Executable call) {
        String output = String.valueOf(assertThrows(Exception.class, call));
        assertTrue(output.contains("this port serves only Raft peers"), output);
    }
}
