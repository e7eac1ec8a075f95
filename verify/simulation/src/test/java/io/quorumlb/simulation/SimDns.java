package io.quorumlb.simulation;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.discovery.state.DnsResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The DNS server of a world. It has one name, and records its responses for {@link DnsChecks}. */
final class SimDns {
    /** The server's behaviour. */
    enum Mode {
        COMPLETE,
        /** Each response lacks one address. */
        ROTATING,
        FAILING
    }

    /** A response as a node received it; a failure has no addresses. */
    record Response(long at, NodeId node, Set<MemberKey> addresses) {}

    final SortedMap<MemberKey, DnsTarget> records = new TreeMap<>();
    final List<Response> responses = new ArrayList<>();
    Mode mode = Mode.COMPLETE;

    /** Returns the response that a node receives now. */
    DnsResult respond(NodeId node, long now) {
        SortedMap<MemberKey, DnsTarget> targets = new TreeMap<>(mode == Mode.FAILING ? Map.of() : records);
        if (mode == Mode.ROTATING && targets.size() > 1) {
            targets.remove(List.copyOf(targets.keySet()).get(responses.size() % targets.size()));
        }
        responses.add(new Response(now, node, targets.keySet()));
        return targets.isEmpty()
                ? new DnsResult.Failed("the name does not exist (NXDOMAIN)")
                : new DnsResult.Resolved(targets, Duration.ofSeconds(2), "");
    }
}
