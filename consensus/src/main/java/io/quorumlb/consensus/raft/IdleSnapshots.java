package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Offers the state machine a snapshot once per quiet period of the log, so that a restart has little to replay. Ratis
 * itself offers one only when it has applied an entry. Not thread-safe.
 */
final class IdleSnapshots {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private final RatisStateMachine stateMachine;
    private final PendingProposals submissions;
    private final Duration idleAfter;
    private long applied = RaftLog.INVALID_LOG_INDEX;
    private long appliedAtNanos;
    private boolean offered;

    IdleSnapshots(RatisStateMachine stateMachine, PendingProposals submissions, Duration idleAfter) {
        this.stateMachine = stateMachine;
        this.submissions = submissions;
        this.idleAfter = idleAfter;
    }

    /**
     * Offers a snapshot if one is due, without waiting for it.
     *
     * @throws IOException if the server does not accept the request; the next call tries again
     */
    void check(RaftServer.Division division, long nowNanos) throws IOException {
        long index = division.getInfo().getLastAppliedIndex();
        if (index != applied) {
            applied = index;
            appliedAtNanos = nowNanos;
            offered = false;
        } else if (!offered && nowNanos - appliedAtNanos >= idleAfter.toNanos()) {
            stateMachine.markIdle(index);
            var _ = division.getRaftServer()
                    .snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                            submissions.client(),
                            division.getId(),
                            division.getGroup().getGroupId(),
                            submissions.nextCall(),
                            REQUEST_TIMEOUT.toMillis(),
                            1));
            offered = true;
        }
    }
}
