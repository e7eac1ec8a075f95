package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CommittedChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The Raft log as all watches together delivered it. Where they disagree, the first delivery counts. */
final class CommitLog {
    /** The nodes are polled every second, so a commit is seen within this time. */
    private static final long OBSERVATION_DELAY = 2 * SECOND;

    private final NavigableMap<Long, Commit> commits = new TreeMap<>();
    private final Map<String, List<Commit>> byRequest = new HashMap<>();
    private final Map<Long, Commit> byRevision = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();

    /** A part of the log that was delivered without a hole, from the state at one revision to that at another. */
    record Range(Collection<Commit> commits, long firstRevision, long lastRevision) {}

    CommitLog(List<WatchPage> pages, List<Write> writes, Reports reports) {
        NavigableMap<Long, CommittedChange> changes = new TreeMap<>();
        NavigableMap<Long, Long> seen = new TreeMap<>();
        NavigableMap<Long, Long> revisions = new TreeMap<>();
        for (WatchPage page : pages) {
            seen.merge(page.index(), page.at(), Math::min);
            if (!page.mayLag()) {
                revisions.putIfAbsent(page.index(), page.revision());
            }
            for (CommittedChange change : page.changes()) {
                long index = change.getChange().getIndex();
                if (change.getChange().getEventsCount() > 0) {
                    changes.merge(
                            index, change, (first, later) -> first.hasWrite() || !later.hasWrite() ? first : later);
                    revisions.putIfAbsent(index, change.getChange().getRevision());
                    seen.merge(index, page.at(), Math::min);
                }
            }
        }
        for (Reports.Cluster sample : reports.clusters()) {
            sample.own()
                    .ifPresent(report ->
                            seen.merge(report.getAppliedIndex(), sample.call().end(), Math::min));
        }
        long earliest = Span.NEVER;
        for (Map.Entry<Long, Long> entry : seen.descendingMap().entrySet()) {
            earliest = Math.min(earliest, entry.getValue());
            entry.setValue(earliest);
        }
        Map<String, Long> sent = new HashMap<>();
        writes.forEach(write ->
                sent.putIfAbsent(write.id(), write.attempts().getFirst().at()));
        long notBefore = -Span.NEVER;
        for (CommittedChange change : changes.values()) {
            long latest = seen.getOrDefault(change.getChange().getIndex(), Span.NEVER);
            Long written = change.hasWrite() ? sent.get(change.getWrite().getRequestId()) : null;
            notBefore = Math.min(latest, Math.max(notBefore, written != null ? written : latest - OBSERVATION_DELAY));
            add(new Commit(
                    change.getChange(),
                    change.hasWrite() ? Optional.of(change.getWrite()) : Optional.empty(),
                    new Span(notBefore, latest)));
        }
        for (Span indexes :
                Span.union(pages.stream().map(page -> new Span(page.after().orElse(page.index()), page.index())))) {
            NavigableMap<Long, Long> known = revisions.subMap(indexes.from(), true, indexes.to(), true);
            if (!known.isEmpty()) {
                ranges.add(new Range(
                        commits.subMap(indexes.from(), false, indexes.to(), true)
                                .values(),
                        known.firstEntry().getValue(),
                        known.lastEntry().getValue()));
            }
        }
    }

    private void add(Commit commit) {
        commits.put(commit.index(), commit);
        commit.write()
                .ifPresent(write -> byRequest
                        .computeIfAbsent(write.getRequestId(), _ -> new ArrayList<>())
                        .add(commit));
        if (commit.changesObjects()) {
            byRevision.putIfAbsent(commit.revision(), commit);
        }
    }

    /** Returns the commits by index. */
    NavigableMap<Long, Commit> commits() {
        return commits;
    }

    List<Range> ranges() {
        return ranges;
    }

    /** Returns the commits that name a write's request ID. A write that changed nothing has none. */
    List<Commit> of(Write write) {
        return write.id().isEmpty() ? List.of() : byRequest.getOrDefault(write.id(), List.of());
    }

    /** Returns the commit that created a revision by changing objects. */
    Optional<Commit> creating(long revision) {
        return Optional.ofNullable(byRevision.get(revision));
    }

    /** Returns the times of the commits that have a matching event. */
    List<Span> timesOf(Predicate<ClusterEvent> matches) {
        return commits.values().stream()
                .filter(commit -> commit.events().stream().anyMatch(matches))
                .map(Commit::time)
                .toList();
    }

    /** Returns how far the replicated clock may have advanced in a time, in milliseconds, judging by audit records. */
    long clockAdvanceMillis(Span time) {
        List<Commit> stamped = commits.values().stream()
                .filter(commit -> commit.write().isPresent())
                .toList();
        long before = 0;
        long after = 0;
        for (Commit commit : stamped) {
            after = commit.write().orElseThrow().getTimeMillis();
            before = before == 0 || commit.time().to() < time.from() ? after : before;
            if (commit.time().from() > time.to()) {
                break;
            }
        }
        return after - before;
    }
}
