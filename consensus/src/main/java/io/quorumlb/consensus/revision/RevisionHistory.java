package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.revision.Holdings.Holding;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The most recent revisions, from which each earlier configuration can be reconstructed. Revisions that were evicted
 * after a retained one stay as their combined effect, because the reconstruction has to pass through them.
 *
 * @param revisions oldest first and without gaps; at most {@value #COUNT_MAX} are {@link Revision#isRetained retained}
 * @param bytes their approximate size, at most {@value #BYTES_MAX}
 * @param holdings each caller's part of the retained ones
 */
public record RevisionHistory(List<Revision> revisions, long bytes, Holdings holdings) {
    /** The maximum number of revisions; a further one evicts one. */
    public static final int COUNT_MAX = 4_096;

    /**
     * Large enough for a full batch of 20,000 member deletions. A larger revision is dropped, together with all earlier
     * ones.
     */
    public static final long BYTES_MAX = 8 << 20;

    /** Evicted revisions up to this size are always combined. */
    private static final long SMALL_BYTES = 4 << 10;

    /** A larger combined effect is recomputed, which drops the objects that were both created and deleted within it. */
    private static final long RECOMPUTED_BYTES = 256 << 10;

    public RevisionHistory {
        revisions = SlidingList.copyOf(revisions);
    }

    /** Returns an empty history. */
    public static RevisionHistory none() {
        return of(List.of());
    }

    /** Returns a history of the given revisions, oldest first. */
    public static RevisionHistory of(List<Revision> revisions) {
        List<Revision> retained =
                revisions.stream().filter(Revision::isRetained).toList();
        return new RevisionHistory(
                revisions, bytesOf(revisions), Holdings.of(retained, Revision::caller, Revision::bytes));
    }

    private static long bytesOf(List<Revision> revisions) {
        return revisions.stream().mapToLong(Revision::bytes).sum();
    }

    /** Appends a revision and evicts the oldest ones that no longer fit. */
    public RevisionHistory with(Revision next) {
        RevisionHistory all = appending(next);
        long size = all.bytes;
        int evicted = 0;
        while (evicted < all.revisions.size() && (size > BYTES_MAX || all.revisions.size() - evicted > COUNT_MAX)) {
            size -= all.revisions.get(evicted).bytes();
            evicted++;
        }
        return evicted == 0 ? all : all.replacing(0, evicted, List.of());
    }

    private RevisionHistory appending(Revision next) {
        return new RevisionHistory(
                SlidingList.copyOf(revisions).with(next),
                bytes + next.bytes(),
                holdings.with(next.caller(), next.bytes()));
    }

    /**
     * Appends a revision, and evicts the oldest ones of the callers that have the most until it fits.
     *
     * @param now the configuration after the revision
     */
    public RevisionHistory withFairEviction(Revision next, Configuration now) {
        if (next.bytes() > BYTES_MAX) {
            return none();
        }
        RevisionHistory history = appending(next);
        while (history.bytes > BYTES_MAX) {
            history = history.evictedBytes() > BYTES_MAX / 2
                    ? history.dropOldest()
                    : history.evictFairly(Holding::olderBytes, now);
        }
        return history.holdings.total(Holding::count) > COUNT_MAX
                ? history.evictFairly(Holding::olderCount, now)
                : history;
    }

    private long evictedBytes() {
        return bytes - holdings.total(Holding::bytes);
    }

    private RevisionHistory evictFairly(ToLongFunction<Holding> measure, Configuration now) {
        Stream<Revision> retained = revisions.stream().filter(Revision::isRetained);
        long number =
                holdings.selectEviction(retained, Revision::caller, measure).number();
        int at = SlidingList.search(revisions, Revision::number, number);
        return at == 0 ? dropOldest() : combine(at, now);
    }

    private RevisionHistory dropOldest() {
        int to = 1;
        while (to < revisions.size() && !revisions.get(to).isRetained()) {
            to++;
        }
        return replacing(0, to, List.of());
    }

    /** Combines a revision with the evicted ones next to it. Much larger ones are left, so that few writes copy them. */
    private RevisionHistory combine(int at, Configuration now) {
        int from = at;
        int to = at + 1;
        long size = revisions.get(at).bytes();
        while (canAbsorb(size, from - 1) || canAbsorb(size, to)) {
            size += revisions.get(canAbsorb(size, from - 1) ? --from : to++).bytes();
        }
        List<Revision> entries = revisions.subList(from, to);
        ReverseDelta delta = entries.stream()
                .map(Revision::reverseDelta)
                .reduce(ReverseDelta::followedBy)
                .orElseThrow();
        long previous = entries.getFirst().previous();
        if (delta.bytes() > RECOMPUTED_BYTES) {
            SortedMap<Long, Configuration> known = configurations(now, previous);
            delta = ReverseDelta.between(
                    Objects.requireNonNull(known.get(previous)),
                    Objects.requireNonNull(known.get(entries.getLast().number())));
        }
        return replacing(from, to, List.of(entries.getLast().evictedSince(previous, delta)));
    }

    private boolean canAbsorb(long size, int at) {
        return at < revisions.size()
                && !revisions.get(at).isRetained()
                && revisions.get(at).bytes() <= 2 * size + SMALL_BYTES;
    }

    /** Replaces a range, in which each retained revision is the oldest of its caller, by evicted entries. */
    private RevisionHistory replacing(int from, int to, List<Revision> entries) {
        List<Revision> removed = revisions.subList(from, to);
        Holdings held = holdings;
        for (Revision entry : removed) {
            held = entry.isRetained() ? held.withoutOldest(entry.caller(), entry.bytes()) : held;
        }
        return new RevisionHistory(
                SlidingList.copyOf(revisions).replacing(from, to, entries),
                bytes - bytesOf(removed) + bytesOf(entries),
                held);
    }

    /** Returns the revisions that can be listed and undone, oldest first. */
    public List<Revision> retained() {
        return revisions.stream().filter(Revision::isRetained).toList();
    }

    /** Returns a revision, or empty if it is not retained or does not exist. */
    public Optional<Revision> revision(long number) {
        int at = SlidingList.search(revisions, Revision::number, number);
        return at < revisions.size()
                ? Optional.of(revisions.get(at)).filter(found -> found.isRetained() && found.number() == number)
                : Optional.empty();
    }

    /**
     * Returns a model in which one pool and its members are as of a revision; other objects may be newer. Empty if the revision cannot be reconstructed.
     */
    public Optional<Model> poolAt(Configuration now, int poolId, long number) {
        boolean unchanged = number <= now.revision();
        int at = SlidingList.search(revisions, Revision::number, number + 1);
        for (long later = number + 1; unchanged && later <= now.revision(); later++, at++) {
            unchanged = at < revisions.size()
                    && revisions.get(at).isRetained()
                    && revisions.get(at).number() == later
                    && !revisions.get(at).reverseDelta().touchesPool(poolId, now.model());
        }
        return unchanged
                ? Optional.of(now.model())
                : Optional.ofNullable(configurations(now, number).get(number)).map(Configuration::model);
    }

    /**
     * Reconstructs the configurations from a revision up to the current one, both inclusive, by revision number.
     *
     * @param now the current configuration
     * @param since the earliest revision to return; if it is no longer retained, the result starts at the oldest
     *     available
     */
    public SortedMap<Long, Configuration> configurations(Configuration now, long since) {
        SortedMap<Long, Configuration> found = new TreeMap<>();
        found.put(now.revision(), now);
        Configuration current = now;
        for (int at = revisions.size() - 1; at >= 0 && current.revision() > since; at--) {
            Revision entry = revisions.get(at);
            current = entry.reverseDelta().before(current, entry.previous());
            found.put(current.revision(), current);
        }
        return Collections.unmodifiableSortedMap(found);
    }
}
