package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmptyLogGateTest {
    private static final int ELECTIONS = 3;

    @Test
    void aNodeThatLostItsLogDoesNotElectAPeerThatLacksACommittedEntry(@TempDir Path directory) throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            cluster.commit(TestCluster.segment(1));
            TestNode lagging = cluster.followers().getFirst();
            lagging.close();
            cluster.commit(TestCluster.segment(2));
            TestNode intact = cluster.leader();
            TestNode wiped = cluster.followers().getFirst();
            cluster.stop();
            Files.move(wiped.settings().directory(), directory.resolve("lost"));

            var requests = new CountDownLatch(ELECTIONS);
            wiped.open(_ -> {
                requests.countDown();
                return false;
            });
            lagging.open();
            assertTrue(requests.await(TestNode.DEADLINE.toSeconds(), TimeUnit.SECONDS));
            assertFalse(lagging.leadership() instanceof Leadership.Leading);

            wiped.close();
            intact.open();
            cluster.commit(TestCluster.segment(3));
            assertEquals(3, cluster.leader().state().model().segments().size());
        }
    }

    @Test
    void aLogWithEntriesNeedsNoCheck(@TempDir Path directory) throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            cluster.followers().getFirst().close();
            cluster.commit(TestCluster.segment(1));
            var withEntries = cluster.running();
            cluster.stop();
            for (TestNode node : withEntries) {
                node.open(_ -> false);
            }
            cluster.commit(TestCluster.segment(2));
            assertEquals(2, cluster.leader().state().model().segments().size());
        }
    }
}
