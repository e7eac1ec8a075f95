package io.quorumlb.contracts;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulated.log.LogSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/** Runs the Raft log contract against the simulated log. */
class SimulatedLogContractTest extends GenerationLogContract {
    @Override
    LogCluster cluster(Path directory) {
        var nodes = new TreeSet<>(List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")));
        return new SimulatedLogCluster(
                4_711,
                nodes,
                LogSettings.defaults()
                        .with()
                        .snapshotEntries(20)
                        .keptEntries(20)
                        .build());
    }
}
