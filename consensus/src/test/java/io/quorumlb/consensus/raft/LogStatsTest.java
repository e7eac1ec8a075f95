package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogStats;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The counters that the Raft log reports. */
@Tag("slow")
@Isolated("Ratis registers metrics by node name, and all test clusters use the same names")
class LogStatsTest {
    @Test
    void commitsElectionsAndSyncsAreCounted(@TempDir Path directory) throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            leader.propose(TestCluster.segment(1));
            leader.propose(TestCluster.segment(1));
            LogStats figures = leader.log().figures();
            assertEquals(2, figures.commits());
            assertTrue(figures.elections() >= 1, figures::toString);
            assertTrue(figures.syncs() >= 2 && figures.syncTime().isPositive(), figures::toString);
            assertTrue(figures.commitTime().isPositive(), figures::toString);
            assertEquals(0, cluster.followers().getFirst().log().figures().commits());
        }
    }
}
