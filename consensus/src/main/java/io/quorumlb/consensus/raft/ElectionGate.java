package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a demoted node from starting elections. Not thread-safe.
 *
 * <p>Ratis turns a listener into a follower, but never the reverse. A follower that the configuration lists as a
 * listener starts an election when the leader is silent, finds that it has no vote, and shuts its server down. With
 * elections paused it only waits for the next leader, as a listener does.
 */
final class ElectionGate {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionGate.class);

    private final RaftSettings settings;
    private final PendingProposals submissions;
    private boolean paused;
    private OptionalLong resumedAt = OptionalLong.empty();

    ElectionGate(RaftSettings settings, PendingProposals submissions) {
        this.settings = settings;
        this.submissions = submissions;
    }

    /**
     * Pauses or resumes elections according to this node's role in the configuration.
     *
     * @throws IOException if the server does not accept the request; the next call tries again
     */
    void check(RaftServer.Division division) throws IOException {
        boolean listed = division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                .anyMatch(peer -> peer.getId().equals(division.getId()));
        boolean pause = listed && !division.getInfo().isListener();
        if (pause == paused || !division.getInfo().getLifeCycleState().isRunning()) {
            return;
        }
        var group = RatisServers.groupId(settings);
        var request = pause
                ? LeaderElectionManagementRequest.newPause(
                        submissions.client(), division.getId(), group, submissions.nextCall())
                : LeaderElectionManagementRequest.newResume(
                        submissions.client(), division.getId(), group, submissions.nextCall());
        if (division.getRaftServer().leaderElectionManagement(request).isSuccess()) {
            paused = pause;
            resumedAt = pause ? OptionalLong.empty() : OptionalLong.of(System.nanoTime());
            LOG.info("elections {} on this node", pause ? "paused" : "resumed");
        }
    }

    /**
     * Returns true if this node became a candidate between its promotion and the end of the pause, and no leader has
     * appeared since. Ratis does not start the skipped election later; only a restart does.
     */
    boolean missedElection(DivisionInfo info) {
        if (resumedAt.isEmpty() || !info.isCandidate()) {
            return false;
        }
        long resumedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - resumedAt.getAsLong());
        var role = info.getRoleInfoProto();
        return role.hasCandidateInfo()
                && role.getRoleElapsedTimeMs() > resumedMillis
                && resumedMillis > settings.electionMax().multipliedBy(4).toMillis();
    }
}
