package io.quorumlb.storm.check;

import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.History;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A history with the indexes that the rules share. */
final class Run {
    final History history;
    final List<Connection> connections;
    final List<Episode> episodes;
    final List<Write> writes;
    final List<Read> reads;
    final List<WatchPage> pages;
    final Reports reports;
    final CommitLog log;
    final Revisions revisions;
    final RevisionOrder order;
    final NodeFaults nodes;

    /** One entry per listener that had clients; none if the history does not show the configuration. */
    final List<Causes> listeners;

    /** Counts the client errors that the rules have accepted, by cause. */
    final SortedMap<String, Long> explained = new TreeMap<>();

    /** Counts, under the same keys, the connections that a cause excused although they did not fail. */
    final SortedMap<String, Long> unharmed = new TreeMap<>();

    Run(History history) {
        List<Call> calls = history.all(Call.class);
        this.history = history;
        connections = history.all(Connection.class);
        episodes = Episode.of(history);
        writes = Write.of(calls);
        reads = calls.stream().flatMap(call -> Read.of(call).stream()).toList();
        pages = WatchPage.of(history);
        reports = new Reports(calls);
        log = new CommitLog(pages, writes, reports);
        revisions = new Revisions(log, reads);
        order = new RevisionOrder(writes, reads, pages, log);
        nodes = new NodeFaults(episodes, reports);
        listeners = connections.stream()
                .map(Connection::listener)
                .distinct()
                .filter(_ -> !revisions.known().isEmpty())
                .map(listener -> Causes.of(listener, this))
                .toList();
    }

    void countUnharmed(String cause) {
        unharmed.merge(cause, 1L, Long::sum);
    }

    void explain(String cause) {
        explained.merge(cause, 1L, Long::sum);
    }
}
