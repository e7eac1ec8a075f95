package io.quorumlb.node.core.gossip.state;

import java.util.List;

/**
 * The consecutive failed checks of each port of a running node.
 *
 * @param peer those of its peer port, 0..3
 * @param raft those of its Raft port, 0..3
 */
public record PortFailures(int peer, int raft) {
    /** Both ports respond. */
    public static final PortFailures NONE = new PortFailures(0, 0);

    /** Two checks of a stopped node can fail while its last report is still fresh. */
    private static final int FALL = 3;

    /** Returns the counts after a check in which these ports failed. */
    public PortFailures after(List<NodePort> failed) {
        return new PortFailures(
                failed.contains(NodePort.PEER) ? Math.min(peer + 1, FALL) : 0,
                failed.contains(NodePort.RAFT) ? Math.min(raft + 1, FALL) : 0);
    }

    /** Returns true if the port has failed often enough to be reported. */
    public boolean isUnreachable(NodePort port) {
        return (port == NodePort.PEER ? peer : raft) == FALL;
    }
}
