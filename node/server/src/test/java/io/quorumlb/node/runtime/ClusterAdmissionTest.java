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
import io.quorumlb.node.peer.MembershipQuery;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAdmissionTest {
    @TempDir
    private Path directory;

    private NodeConfiguration configuration() throws Exception {
        return ConfigurationFile.parse(
                "node.yaml",
                ConfigurationFileTest.GOOD
                        .replace("172.30.0.", "127.0.8.")
                        .replace("/var/lib/quorumlb", directory.toString()));
    }

    private static Optional<MembershipQuery.Result> knownWithDisk(NodeConfiguration node, String disk) {
        var self = new ClusterNode(node.self(), node.address(), VotingRole.VOTER, disk);
        return Optional.of(new MembershipQuery.Result("", new TreeMap<>(Map.of(node.self(), self)), true));
    }

    /** It would vote with an empty log, under an ID that has voted before. */
    @Test
    void nodeThatHasLostItsLogKeepsWaitingWhileItsPeersDoNotRespond() throws Exception {
        NodeConfiguration node = configuration();
        Iterator<Optional<MembershipQuery.Result>> responses = List.of(
                        knownWithDisk(node, "lost"), Optional.<MembershipQuery.Result>empty(), knownWithDisk(node, ""))
                .iterator();

        try (var startWait = new StartupGate(node)) {
            assertEquals(
                    LogStart.JOIN,
                    new ClusterAdmission(node, node.settings(1), startWait)
                            .await(responses::next)
                            .start());
        }
    }

    @Test
    void nodeThatHadJoinedBootstrapsTheRecoveredCluster() throws Exception {
        NodeConfiguration written = configuration();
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
