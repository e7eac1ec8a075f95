package io.quorumlb.node.api.write;

import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * Keeps writes from using up the reserved space of a voter whose disk is full. Small changes, such as a drain, pass until
 * the reserve is low. Maintenance, membership changes and VIP moves always pass.
 */
final class FullDiskGuard {
    private static final int WRITE_BYTES_MAX = 64 << 10;

    private FullDiskGuard() {}

    /** Returns the reason to reject a write; empty if it may be proposed. */
    static Optional<String> check(NodeState state, Command.Requested write, MonotonicTime now) {
        Command command = write.command();
        if (!(command instanceof Command.Edit || command instanceof Command.Batch) || isRetry(state, write)) {
            return Optional.empty();
        }
        for (NodeId voter : state.settings().voters()) {
            if (reports(state, voter, LogCondition.RESERVE_LOW, now)) {
                return Optional.of(
                        "the disk of node %s is full, and its remaining reserve is kept for failovers: free space on it or stop the node, then retry"
                                .formatted(voter));
            }
            int bytes = reports(state, voter, LogCondition.DISK_FULL, now)
                    ? EntryCodec.toWire(command).getSerializedSize()
                    : 0;
            if (bytes > WRITE_BYTES_MAX) {
                return Optional.of(
                        "the write has %d bytes, but the limit is %d while the disk of node %s is full: free space on it, then retry"
                                .formatted(bytes, WRITE_BYTES_MAX, voter));
            }
        }
        return Optional.empty();
    }

    /** A retry of a committed write must get its first result. */
    private static boolean isRetry(NodeState state, Command.Requested write) {
        return state.cluster().requests().lookup(write.origin().request()).isPresent();
    }

    private static boolean reports(NodeState state, NodeId node, LogCondition condition, MonotonicTime now) {
        // Building this node's own report for every write would be costly.
        return node.equals(state.settings().self())
                ? !state.log().health().detail(condition).isEmpty()
                : ClusterViews.view(state, node, now)
                        .freshReport()
                        .flatMap(report -> report.condition(NodeConditions.codeOf(condition)))
                        .isPresent();
    }
}
