package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/** The firewall rules of the members' hosts against source addresses. The nodes' own addresses always pass. */
final class SimBans {
    /** The time for which a node may still report a lifted ban: the longest period of a failed path check. */
    static final Duration REMEMBERED = Duration.ofSeconds(10);

    /** The action of a rule. */
    enum Rule {
        DROP,
        REJECT,
        /** The rule follows one that accepts established connections. */
        DROP_NEW,
        REJECT_NEW;

        boolean rejects() {
            return this == REJECT || this == REJECT_NEW;
        }

        boolean hitsEstablished() {
            return this == DROP || this == REJECT;
        }
    }

    /** A rule of some hosts against the source addresses of some nodes. */
    record Ban(List<NodeId> nodes, IntPredicate hosts, Rule rule) {}

    private final World world;
    private final List<Ban> bans = new ArrayList<>();

    SimBans(World world) {
        this.world = world;
    }

    /** Starts a ban, and returns the action that lifts it. */
    Runnable add(Ban ban) {
        bans.add(ban);
        return () -> bans.remove(ban);
    }

    boolean bansEveryNode(int host) {
        return world.forwarders().stream().allMatch(node -> find(host, node.id).isPresent());
    }

    /** Returns the strictest rule of a host against an address. */
    Optional<Rule> find(int host, IpAddress source) {
        return bans.isEmpty() ? Optional.empty() : nodeWith(source).flatMap(node -> find(host, node));
    }

    /** Returns the node that has a source address. */
    Optional<NodeId> nodeWith(IpAddress source) {
        return world.latest().model().segmentOf(source).flatMap(segment -> segment.nodeWith(source));
    }

    /** Returns the strictest rule of a host against the source addresses of a node. */
    Optional<Rule> find(int host, NodeId node) {
        return bans.stream()
                .filter(ban -> ban.nodes.contains(node) && ban.hosts.test(host))
                .map(Ban::rule)
                .sorted()
                .findFirst();
    }
}
