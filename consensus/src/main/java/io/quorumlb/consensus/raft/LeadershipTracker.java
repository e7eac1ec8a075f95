package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/**
 * Publishes leadership changes.
 *
 * <p>Ratis notifies when a leader is found, becomes ready or steps down, but not when a follower loses its leader. A
 * periodic {@link #check} detects that, and corrects the result of any race between Ratis' threads.
 */
final class LeadershipTracker {
    private final NodeId self;
    private final EventStream events;
    private final long silenceMillisMax;
    private boolean silent;
    private Leadership last = new Leadership.Searching(0);

    /**
     * Creates the tracker.
     *
     * @param silenceMax the time after which a silent leader counts as lost; a voter gives up on it sooner
     */
    LeadershipTracker(NodeId self, EventStream events, Duration silenceMax) {
        this.self = self;
        this.events = events;
        this.silenceMillisMax = silenceMax.toMillis();
    }

    /** Records the leader of a term. This node counts as leader only once it is {@link #onLeaderReady}. */
    synchronized void onLeaderFound(RaftPeerId leader, long term) {
        NodeId node = PeerIds.node(leader);
        publish(node.equals(self) ? new Leadership.Searching(term) : new Leadership.Following(term, node));
    }

    /** Records that this node is the leader and has committed an entry in the term. */
    synchronized void onLeaderReady(long term) {
        publish(new Leadership.Leading(term));
    }

    /** Records that this node is no longer the leader. */
    synchronized void onLeadershipLost(long term) {
        publish(new Leadership.Searching(term));
    }

    /** Reconciles the published leadership with the server's current state. */
    synchronized void check(DivisionInfo server) {
        long term = server.getCurrentTerm();
        RaftPeerId leader = server.getLeaderId();
        if (server.isLeader()) {
            if (server.isLeaderReady()) {
                publish(new Leadership.Leading(term));
            }
        } else if (leader == null || last instanceof Leadership.Leading) {
            publish(new Leadership.Searching(term));
        } else if (isSilent(server)) {
            silent = true;
            publish(new Leadership.Searching(term));
        } else if (silent) {
            silent = false;
            onLeaderFound(leader, term);
        }
    }

    /**
     * Returns true if the leader is silent. Ratis never clears the leader of a listener, or of a candidate whose
     * elections are paused.
     */
    private boolean isSilent(DivisionInfo server) {
        RoleInfoProto role = server.getRoleInfoProto();
        return role.hasCandidateInfo()
                || (role.hasFollowerInfo()
                        && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs() > silenceMillisMax);
    }

    private void publish(Leadership now) {
        if (!now.equals(last) && now.term() >= last.term()) {
            last = now;
            events.publish(new LogEvent.LeadershipChanged(now));
        }
    }
}
