package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.ListChangesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each write has an audit record of its own, with the object and its old and new values. */
@Tag("slow")
class AuditDetailsTest {
    private final StandaloneCluster site = StandaloneCluster.serving();
    private final SecuredNode node = new SecuredNode(new AccessSettings.Open(), site.node, (_, _) -> {});
    private final Channel channel = node.channel(InsecureChannelCredentials.create());

    AuditDetailsTest() throws IOException, InterruptedException {
        var _ = site.node.commit(new Command.BootstrapCluster(List.of(
                new ClusterNode(StandaloneNode.N1, Ipv4Address.parse("192.0.2.11"), VotingRole.VOTER, "disk"))));
        assertTrue(site.node.watch.await(
                state -> !state.cluster().nodes().members().isEmpty()
                        && state.leader().isPresent(),
                Duration.ofSeconds(60)));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private AuditRecord audited(String method, String request) {
        call(channel, method, request);
        return ((ListAuditRecordsResponse) call(channel, "ListAuditRecords", "outcome: AUDIT_OUTCOME_DONE"))
                .getRecords(0);
    }

    private static List<String> changes(AuditRecord record) {
        return record.getChangesList().stream()
                .map(change -> "%s %s %s>%s"
                        .formatted(change.getObject(), change.getField(), change.getBefore(), change.getAfter()))
                .toList();
    }

    @Test
    void nodeOperationsAreNotMistakenForTheLastRevision() {
        AuditRecord applied = audited(
                "Apply",
                "site { listeners { name: 'www' vip: '10.99.0.10' protocol: PROTOCOL_TCP port: 81 pool: 'web' } }");
        assertEquals("listener www", applied.getObject());
        assertEquals(List.of("listener www port 80>81"), changes(applied));
        assertFalse(applied.getConfigurationUnchanged());

        AuditRecord maintenance =
                audited("SetNodeMaintenance", "node: 'n1' maintenance: true force: true reason: 'kernel'");
        assertEquals("n1", maintenance.getObject());
        assertEquals(List.of("node n1 maintenance off>on (kernel)"), changes(maintenance));
        assertTrue(maintenance.getConfigurationUnchanged());

        AuditRecord added = audited("AddNode", "id: 'n4' address: '192.0.2.14' role: VOTING_ROLE_NON_VOTER");
        assertEquals("n4", added.getObject());
        assertEquals(List.of("node n4 address >192.0.2.14", "node n4 role >non_voter"), changes(added));

        var timeline = (ListChangesResponse) call(channel, "ListChanges", "after_index: 0");
        assertEquals(
                List.of("Apply", "SetNodeMaintenance", "AddNode"),
                timeline.getChangesList().stream()
                        .filter(change -> change.hasWrite())
                        .map(change -> change.getWrite().getMethod())
                        .toList());

        var cluster = site.node.watch.current().cluster();
        assertEquals(
                cluster.requests(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(cluster)).requests());
    }
}
