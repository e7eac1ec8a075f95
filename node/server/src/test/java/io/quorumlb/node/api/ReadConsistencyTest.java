package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.state.ChangeJournal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node rejects a read rather than return less than it has already reported. */
@Tag("slow")
class ReadConsistencyTest {
    private final StandaloneCluster site = StandaloneCluster.serving();

    ReadConsistencyTest() throws IOException, InterruptedException {
        var _ = site.node.commit(new Command.SetFeatureLevel(2));
        var _ = site.node.commit(new Command.BootstrapCluster(List.of(
                new ClusterNode(StandaloneNode.N1, Ipv4Address.parse("192.0.2.11"), VotingRole.VOTER, "disk"))));
        assertTrue(site.node.watch.await(
                state -> !state.cluster().nodes().members().isEmpty()
                        && state.leader().isPresent(),
                Duration.ofSeconds(60)));
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void aReadWaitsForEntriesThatWatchersHaveSeen() throws Exception {
        try (var slow = new LaggingNode(site.node, site.node.journal)) {
            var _ = site.node.commit(Command.setMemberWeight("web", "be2", 7));
            refused(Code.UNAVAILABLE, "has not caught up", () -> call(slow.channel, "Export", ""));
        }
    }

    @Test
    void aReadWaitsForAnAcknowledgedWriteThatCreatedNoRevision() throws Exception {
        try (var slow = new LaggingNode(site.node, new ChangeJournal())) {
            call(slow.channel, "AddNode", "id: 'n4' address: '192.0.2.14' role: VOTING_ROLE_NON_VOTER");
            refused(Code.UNAVAILABLE, "has not caught up", () -> call(slow.channel, "ListNodes", ""));
            assertTrue(site.node.watch.await(
                    state -> state.cluster().nodes().members().size() == 2, Duration.ofSeconds(60)));
            slow.watch.publish(site.node.watch.current());
            assertTrue(call(slow.channel, "ListNodes", "").toString().contains("n4"));
        }
    }
}
