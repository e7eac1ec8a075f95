package io.quorumlb.contracts;

import io.quorumlb.consensus.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The product's log keeps the contract. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class RatisLogContractTest extends GenerationLogContract {
    private static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    private static final int SNAPSHOT_ENTRIES = 20;

    /** On a busy machine the first write of a JVM loads classes for longer than a log waits for it: no test is to be that one. */
    @BeforeAll
    static void loadClasses(@TempDir Path directory) throws Exception {
        try (var cluster = new RatisLogCluster(directory, NODES, SNAPSHOT_ENTRIES)) {
            for (NodeId node : NODES) {
                cluster.open(node);
            }
            cluster.until(() -> cluster.all().stream().anyMatch(Recorder::leads), () -> "somebody leads");
            for (NodeId node : NODES) {
                cluster.get(cluster.log(node).propose(segment(1)));
                cluster.get(cluster.log(node).readBarrier());
            }
        }
    }

    @Override
    LogCluster cluster(Path directory) throws IOException {
        return new RatisLogCluster(directory, NODES, SNAPSHOT_ENTRIES);
    }
}
