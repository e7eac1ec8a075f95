package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

/**
 * Ratis's snapshot directory, which is cleaned once per snapshot. Ratis asks for a snapshot after most entries, and would
 * list the directory and read its checksums each time, even if the state machine declines.
 */
final class SnapshotFiles extends SimpleStateMachineStorage {
    /** Used by the state machine's thread only. */
    private Optional<TermIndex> cleanedAt = Optional.empty();

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        Optional<TermIndex> latest = Optional.ofNullable(getLatestSnapshot()).map(SnapshotInfo::getTermIndex);
        if (!latest.equals(cleanedAt)) {
            super.cleanupOldSnapshots(policy);
            cleanedAt = latest;
        }
    }
}
