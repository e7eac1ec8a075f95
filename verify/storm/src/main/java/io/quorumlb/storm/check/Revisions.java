package io.quorumlb.storm.check;

import io.quorumlb.storm.check.Finding.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The configuration at each revision: an {@code Export}, and the commits after it. */
final class Revisions {
    private final NavigableMap<Long, Revision> known = new TreeMap<>();
    private final List<Span> ranges = new ArrayList<>();

    /**
     * One known configuration.
     *
     * @param origin the commit or read that shows it
     * @param time the times between which it took effect
     */
    record Revision(Configuration configuration, Step origin, Span time) {}

    Revisions(CommitLog log, List<Read> reads) {
        for (CommitLog.Range range : log.ranges()) {
            reads.stream()
                    .filter(read -> read.isFullExport()
                            && new Span(range.firstRevision(), range.lastRevision()).contains(read.revision()))
                    .min(Comparator.comparingLong(Read::revision))
                    .ifPresent(export -> replay(export, range));
        }
    }

    private void replay(Read export, CommitLog.Range range) {
        Configuration configuration = Configuration.of(export.objects());
        // After a hole in the log, the configuration may have changed at any time since the last known commit.
        Span time = known.isEmpty()
                ? Span.at(-Span.NEVER)
                : new Span(
                        known.lastEntry().getValue().time().to(), export.call().end());
        known.put(export.revision(), new Revision(configuration, export.step(), time));
        long revision = export.revision();
        for (Commit commit : range.commits()) {
            if (commit.revision() > revision) {
                revision = commit.revision();
                configuration = configuration.after(commit);
                known.put(revision, new Revision(configuration, commit.step(), commit.time()));
            }
        }
        ranges.add(new Span(export.revision(), range.lastRevision()));
    }

    /** Returns the configuration at a revision; empty if the history does not show it. */
    Optional<Revision> at(long revision) {
        return ranges.stream().anyMatch(range -> range.contains(revision))
                ? Optional.ofNullable(known.floorEntry(revision)).map(Map.Entry::getValue)
                : Optional.empty();
    }

    /** Returns the first known revision. */
    long first() {
        return known.isEmpty() ? Long.MAX_VALUE : known.firstKey();
    }

    /** Passes each known revision but the first, after its predecessor. */
    void forEachChange(BiConsumer<Revision, Revision> action) {
        List<Revision> all = List.copyOf(known.values());
        IntStream.range(1, all.size()).forEach(i -> action.accept(all.get(i - 1), all.get(i)));
    }

    Collection<Revision> known() {
        return known.values();
    }
}
