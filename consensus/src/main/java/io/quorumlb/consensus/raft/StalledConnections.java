package io.quorumlb.consensus.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Replaces the connections to silent Raft peers. Ratis sets no keepalive, so after a network outage it would wait for
 * TCP's next retransmission, which can be as far away as the outage was long, up to two minutes. Not thread-safe.
 */
final class StalledConnections {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The {@link System#nanoTime} at which a silent peer's connections are replaced next. */
    private final Map<RaftPeerId, Long> deadlines = new HashMap<>();

    private final Executor threads;
    private long nextCheck = System.nanoTime();

    /**
     * Creates the monitor.
     *
     * @param threads closes the old connections, which takes seconds
     */
    StalledConnections(Executor threads) {
        this.threads = threads;
    }

    void check(RaftServer.Division division) {
        long now = System.nanoTime();
        if (now - nextCheck < 0 || !(division.getRaftServer().getServerRpc() instanceof GrpcServicesImpl rpc)) {
            return;
        }
        nextCheck = now + CHECK_INTERVAL.toNanos();
        List<RaftPeerId> silent = silentPeers(division);
        deadlines.keySet().retainAll(silent);
        for (RaftPeerId peer : silent) {
            if (now - deadlines.computeIfAbsent(peer, _ -> now + SILENCE_MAX.toNanos()) >= 0) {
                deadlines.put(peer, now + SILENCE_MAX.toNanos());
                threads.execute(() -> rpc.getProxies().resetProxy(peer));
            }
        }
    }

    /** Returns a leader's silent followers, or all other voters if this node hears no leader. */
    private static List<RaftPeerId> silentPeers(RaftServer.Division division) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        if (role.hasLeaderInfo()) {
            return role.getLeaderInfo().getFollowerInfoList().stream()
                    .filter(StalledConnections::isSilent)
                    .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                    .toList();
        }
        boolean hearsLeader = division.getInfo().getLeaderId() != null
                && role.hasFollowerInfo()
                && !isSilent(role.getFollowerInfo().getLeaderInfo());
        return hearsLeader
                ? List.of()
                : division.getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(peer -> !peer.equals(division.getId()))
                        .toList();
    }

    private static boolean isSilent(ServerRpcProto peer) {
        return peer.getLastRpcElapsedTimeMs() > CHECK_INTERVAL.toMillis();
    }
}
