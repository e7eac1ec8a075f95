package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.state.ClusterState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the fsync calls of real Raft servers, as the JDK's flight recorder reports them. */
@Tag("slow")
class StorageSyncTest {
    @TempDir
    Path directory;

    private static Path group(TestNode node) {
        return node.settings().directory().resolve(node.settings().groupId().toString());
    }

    @Test
    void aReceivedSnapshotIsForcedAndAnInterruptedInstallationIsUndone() throws Exception {
        try (var cluster = new TestCluster(directory, TestCluster.SMALL).open();
                var recording = new Recording()) {
            cluster.commit(TestCluster.segment(0));
            TestNode lagging = cluster.followers().getFirst();
            lagging.close();
            for (int i = 1; i <= 120; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            lagging.open();
            cluster.commit(TestCluster.segment(121));
            ClusterState state = cluster.leader().state();
            lagging.awaitState(state);
            lagging.close();

            List<String> forced = forced(recording, group(lagging));
            String staging = "tmp/snapshot-[^/]+";
            // The files are forced under their staging names, that is before Ratis publishes them and purges the log.
            for (String path : List.of(staging + "/snapshot\\.\\d+_\\d+", staging + "/.*\\.md5", staging)) {
                assertTrue(forced.stream().anyMatch(name -> name.matches(path)), () -> path + " not in " + forced);
            }
            List<String> afterwards = forced.subList(forced.lastIndexOf("tmp"), forced.size());
            assertTrue(afterwards.containsAll(List.of("", "current")), forced::toString);

            Files.move(group(lagging).resolve("sm"), group(lagging).resolve("sm.tmp20260101-000000_000"));
            lagging.open();
            lagging.awaitState(state);
        }
    }

    @Test
    void aVoteIsForcedWithItsDirectory() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT);
                var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            cluster.open().commit(TestCluster.segment(1));
            TestNode leader = cluster.leader();

            List<String> forced = forced(recording, group(leader));
            int firstEntry = forced.indexOf("current/log_inprogress_1");
            List<String> before = forced.subList(0, firstEntry);
            assertTrue(before.lastIndexOf("current") > before.lastIndexOf("current/raft-meta.tmp"), forced::toString);
        }
    }

    /** Returns the forced paths below a directory, relative to it and in order. */
    private List<String> forced(Recording recording, Path below) throws Exception {
        recording.stop();
        Path dump = directory.resolve("fsync.jfr");
        recording.dump(dump);
        return RecordingFile.readAllEvents(dump).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(String.valueOf(event.getString("path"))).normalize())
                .filter(path -> path.startsWith(below))
                .map(path -> below.relativize(path).toString())
                .toList();
    }
}
