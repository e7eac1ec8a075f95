package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/**
 * Tells who leads.
 *
 * <p>Ratis calls when a leader is found, is ready or steps down, but not when a follower gives its leader up: a regular
 * {@link #check} finds that, and anything a race between Ratis' threads has left wrong.
 */
final class LeadershipWatch {
    private final NodeId self;
    private final EventStream events;
    private final long silenceMillisMax;
    private boolean silent;
    private Leadership last = new Leadership.Searching(0);

    /**
     * Makes the watch.
     *
     * @param silenceMax a leader that says nothing for so long is none; who votes gives it up sooner
     */
    LeadershipWatch(NodeId self, EventStream events, Duration silenceMax) {
        this.self = self;
        this.events = events;
        this.silenceMillisMax = silenceMax.toMillis();
    }

    /** A leader is known for the term; this node itself leads only once it is {@link #ready}. */
    synchronized void found(RaftPeerId leader, long term) {
        NodeId node = PeerIds.node(leader);
        publish(node.equals(self) ? new Leadership.Searching(term) : new Leadership.Following(term, node));
    }

    /** This node leads and has committed an entry of the term. */
    synchronized void ready(long term) {
        publish(new Leadership.Leading(term));
    }

    /** This node leads no longer. */
    synchronized void lost(long term) {
        publish(new Leadership.Searching(term));
    }

    /** Compares what was told with what the server says. */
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
            found(leader, term);
        }
    }

    /** Ratis never makes a listener give up its leader, nor a candidate whose elections are paused. */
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
