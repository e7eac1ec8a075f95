package io.quorumlb.node.core.path.state;

import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The path checks that planned moves wait for.
 *
 * @param requests by ID, the requests of this node
 * @param pending by the ID of any node's current request, the paths that this node has yet to check for it
 */
public record FreshCheckState(SortedMap<Long, Request> requests, SortedMap<Long, SortedSet<Integer>> pending) {
    public static final FreshCheckState NONE = new FreshCheckState(new TreeMap<>(), new TreeMap<>());

    /**
     * A request to all forwarders.
     *
     * @param pools the IDs of the pools to check; empty for all
     * @param failback true if the leader has made it for a failback
     */
    public record Request(SortedSet<Integer> pools, MonotonicTime expiry, boolean failback) {}

    public FreshCheckState {
        requests = Collections.unmodifiableSortedMap(requests);
        pending = Collections.unmodifiableSortedMap(pending);
    }

    /** Returns the part that the node gossips. */
    PathReport.FreshChecks report() {
        SortedMap<Long, SortedSet<Integer>> requested = new TreeMap<>();
        requests.forEach((id, request) -> requested.put(id, request.pools()));
        SortedSet<Long> completed = new TreeSet<>(pending.keySet());
        completed.removeIf(id -> !pending.getOrDefault(id, new TreeSet<>()).isEmpty());
        return new PathReport.FreshChecks(requested, completed);
    }
}
