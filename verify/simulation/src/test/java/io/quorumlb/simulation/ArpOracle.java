package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records unanswered ARP requests, which are the only evidence against a member of a pool without probes. */
final class ArpOracle {
    /** A node keeps its opinion until its next request, and then until enough checks have passed. */
    private static final Duration EVIDENCE = Duration.ofSeconds(10);

    private record Request(NodeId from, IpAddress target) {}

    private final World world;
    private final Map<Request, Long> unansweredAt = new HashMap<>();

    ArpOracle(World world) {
        this.world = world;
    }

    void onUnanswered(NodeId from, IpAddress target) {
        unansweredAt.put(new Request(from, target), world.now());
    }

    /** Requires that a majority of the voters has lately got no response from the member's next hop. */
    void requireAbsent(SimNode leader, Member member) {
        IpAddress target = leader.state()
                .cluster()
                .model()
                .nextHop(member, leader.state().settings().nextHops());
        long since = world.now() - EVIDENCE.toNanos();
        List<NodeId> witnesses = world.voters().stream()
                .map(node -> node.id)
                .filter(node -> unansweredAt.getOrDefault(new Request(node, target), Long.MIN_VALUE)
                        >= since - world.recentStall(leader.id, node).toNanos())
                .toList();
        if (witnesses.size() < world.majority()) {
            throw new InvariantViolation(
                    Invariant.VERDICT_BY_MAJORITY,
                    "%s treats %s as absent, but only %s missed its ARP responses"
                            .formatted(leader.id, member.name(), witnesses));
        }
    }
}
