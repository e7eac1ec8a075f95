package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationFileTest;
import io.quorumlb.node.config.NodeConfiguration;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAdmissionTest {
    @TempDir
    private Path directory;

    @Test
    void nodeThatHadJoinedBootstrapsTheRecoveredCluster() throws Exception {
        NodeConfiguration written = ConfigurationFile.parse(
                "node.yaml",
                ConfigurationFileTest.GOOD
                        .replace("172.30.0.", "127.0.8.")
                        .replace("/var/lib/quorumlb", directory.toString()));
        LogDirectory joined = LogDirectory.create(written.log(), LogStart.JOIN, Enrollment.of(1));
        ClusterBootstrap.recover(
                written.log(),
                BackupFile.of(
                        new BackupHeader(written.clusterId(), "n1", Instant.EPOCH, 1, 0, 0, List.of()),
                        SnapshotCodec.toWire(ClusterState.empty()).toByteArray()),
                new ClusterNode(written.self(), written.address(), VotingRole.VOTER, ""),
                UUID.randomUUID());
        NodeConfiguration recovered = written.withBootstrapNodes(ClusterBootstrap.read(written.log()));

        try (var startWait = new StartupGate(recovered)) {
            assertEquals(
                    new LogDirectory(Enrollment.NONE.stamp(joined.id()), LogStart.FOUND),
                    ClusterAdmission.await(recovered, recovered.settings(1), startWait));
        }
    }
}
