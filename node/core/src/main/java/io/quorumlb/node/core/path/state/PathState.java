package io.quorumlb.node.core.path.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.report.state.PathReport;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of the path checks, the echo rounds and the clients' handshakes.
 *
 * @param histories by {@linkplain PathIds ID}, the paths that have had a check
 * @param links by name
 */
@RecordBuilder
public record PathState(
        IdMap<PathHistory> histories,
        PathSchedule schedule,
        SortedMap<String, LinkQuality> links,
        FreshCheckState fresh,
        HandshakeState handshakes)
        implements PathStateBuilder.With {
    public PathState {
        links = Collections.unmodifiableSortedMap(links);
    }

    public static PathState initial() {
        return new PathState(
                IdMap.empty(), PathSchedule.initial(), new TreeMap<>(), FreshCheckState.NONE, HandshakeState.NONE);
    }

    public PathState withHistory(int id, PathHistory path) {
        return withHistories(histories.with(id, path));
    }

    public PathState withLink(String name, LinkQuality link) {
        SortedMap<String, LinkQuality> next = new TreeMap<>(links);
        next.put(name, link);
        return withLinks(next);
    }

    /** Returns the part that the node gossips. */
    public PathReport report() {
        SortedMap<Integer, PathReport.Blocked> blocked = new TreeMap<>();
        SortedSet<Integer> passed = new TreeSet<>();
        for (int id : PathHistory.NOTEWORTHY.ids(histories)) {
            PathHistory path = histories.find(id).orElseThrow();
            path.blocked().ifPresent(failure -> blocked.put(id, failure));
            if (path.isWatched() && path.hasPassed()) {
                passed.add(id);
            }
        }
        SortedMap<String, PathReport.Link> reports = new TreeMap<>();
        links.forEach((name, link) -> reports.put(name, link.report()));
        return new PathReport(blocked, passed, reports, fresh.report());
    }
}
