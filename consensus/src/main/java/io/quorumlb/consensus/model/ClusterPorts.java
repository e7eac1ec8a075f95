package io.quorumlb.consensus.model;

import io.quorumlb.net.PortRange;
import java.util.List;

/**
 * The TCP ports on which every node listens: Raft, peer, API and metrics.
 *
 * @param numbers 1..65535, ascending
 */
public record ClusterPorts(List<Integer> numbers) {
    /** The ports of a node.yaml without {@code ports}. The replicated state starts with them, so they must not change. */
    public static final ClusterPorts DEFAULT = new ClusterPorts(List.of(7400, 7401, 7402, 7403, 7480));

    /** Sorts and checks the numbers. */
    public ClusterPorts {
        numbers = numbers.stream().sorted().distinct().toList();
        if (numbers.isEmpty() || numbers.getFirst() < 1 || numbers.getLast() > PortRange.PORT_MAX) {
            throw new IllegalArgumentException(
                    "cluster ports %s: expected at least one, each in 1..%d".formatted(numbers, PortRange.PORT_MAX));
        }
    }
}
