package io.quorumlb.node.access;

import static io.quorumlb.node.access.NodeWithRoles.failed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.grpc.Status.Code;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.api.SecuredNode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.RecordBackupRequest;
import io.quorumlb.proto.v1.ServeAloneRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what the role for pipelines may do. */
class DeployerTest {
    private static final String KEY = "hookkey0".repeat(4);

    private static boolean admits(Role role, MethodDescriptor method) {
        var request = DynamicMessage.getDefaultInstance(method.getInputType());
        return RequiredRole.admits(new Caller("x", role, ""), method, request, RequiredRole.of(method));
    }

    private static List<String> only(Role has, Role lacks) {
        return RequiredRoleTest.methods()
                .filter(method -> admits(has, method) && !admits(lacks, method))
                .map(MethodDescriptor::getName)
                .sorted()
                .toList();
    }

    private static ClusterSnapshot snapshot(BackupResponse response) throws IOException {
        return ClusterSnapshot.parseFrom(new GZIPInputStream(response.getPart().newInput()).readAllBytes());
    }

    @Test
    void differsFromAnOperatorByDeletionsBackupsAndMaintenance() {
        assertEquals(
                "[Backup, DeleteCascade, DeleteListener, DeleteLoadBalancer, DeletePool, DeleteSegment, DeleteService, RecordBackup]",
                only(Role.DEPLOYER, Role.OPERATOR).toString());
        assertEquals(List.of("SetNodeMaintenance"), only(Role.OPERATOR, Role.DEPLOYER));
    }

    @Test
    void logEntryNeedsTheFeatureLevel() {
        var origin = io.quorumlb.proto.v1.Origin.newBuilder().setCallerRole(io.quorumlb.proto.v1.Role.ROLE_DEPLOYER);

        assertEquals(Feature.DEPLOYER_ROLE.level(), FeatureLevels.required(origin.build()));
    }

    @Test
    @Tag("slow")
    void appliesPrunesAndBacksUpWithoutTheSecretsOfAnAdmin(@TempDir Path directory)
            throws IOException, GeneralSecurityException {
        try (var roles = new NodeWithRoles(directory, TestStates.latest())) {
            var deployer = roles.as("deployer");
            var admin = roles.as("admin");
            var _ = admin.createWebhook(TextFormat.parse(
                    "name: 'ops' settings {url: 'http://127.0.0.1:9/' paused: true secrets: 'whsec_%s'}".formatted(KEY),
                    CreateWebhookRequest.class));
            var _ = deployer.apply(TextFormat.parse("site {pools {name: 'old'}}", ApplyRequest.class));
            var _ = deployer.apply(TextFormat.parse(
                    "prune: true site {pools {name: 'web' monitor {type: MONITOR_TYPE_HTTP path: '/?s3cret'}}}",
                    ApplyRequest.class));
            var maintenance =
                    SetNodeMaintenanceRequest.newBuilder().setNode("n1").setMaintenance(true);
            failed(Code.PERMISSION_DENIED, () -> deployer.setNodeMaintenance(maintenance.build()));
            failed(
                    Code.PERMISSION_DENIED,
                    () -> deployer.dryRun(DryRunRequest.newBuilder()
                            .setSetNodeMaintenance(maintenance)
                            .build()));
            failed(
                    Code.PERMISSION_DENIED,
                    () -> roles.as("operator").recordBackup(RecordBackupRequest.getDefaultInstance()));

            ClusterSnapshot before = snapshot(admin.backup(BackupRequest.getDefaultInstance()));
            var _ = deployer.recordBackup(RecordBackupRequest.getDefaultInstance());
            BackupResponse response = deployer.backup(BackupRequest.getDefaultInstance());
            ClusterSnapshot after = snapshot(response);

            assertEquals(1, after.getPoolsCount());
            assertTrue(before.toString().contains(KEY) && after.toString().contains("s3cret"));
            assertFalse(after.toString().contains(KEY));
            assertEquals(List.of("webhook ops"), response.getOmittedSecretsList());
            assertNotEquals(0, before.getConnectionTag());
            assertNotEquals(before.getConnectionTag(), after.getConnectionTag());
            assertEquals(0, before.getLastBackupMillis());
            assertEquals(before.getRevision(), after.getRevision());
            assertTrue(after.getLastBackupMillis() >= before.getClockMillis() && after.getLastBackupMillis() > 0);
            assertEquals(after, SnapshotCodec.toWire(SnapshotCodec.fromWire(after)));
        }
    }

    @Test
    @Tag("slow")
    void dryRunOfServeAlonePredictsTheDenial(@TempDir Path directory) throws IOException, GeneralSecurityException {
        try (var roles = new NodeWithRoles(directory, SecuredNode::withoutLeader)) {
            var write = ServeAloneRequest.newBuilder().setNode("n1").build();
            var dryRun = write.toBuilder().setDryRun(true).build();

            assertTrue(roles.as("deployer").serveAlone(dryRun).getWarnings(0).startsWith("permission-denied:"));
            failed(Code.PERMISSION_DENIED, () -> roles.as("deployer").serveAlone(write));
            assertEquals(List.of(), roles.as("admin").serveAlone(dryRun).getWarningsList());
        }
    }
}
