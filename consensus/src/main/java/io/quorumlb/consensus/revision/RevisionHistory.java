package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.Model;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The most recent revisions, from which each earlier configuration can be reconstructed. Revisions that were evicted
 * after a retained one stay as their combined effect, because the reconstruction has to pass through them.
 *
 * @param revisions oldest first and without gaps; at most {@value #COUNT_MAX} are {@link Revision#isRetained retained}
 * @param bytes their approximate size, at most {@value #BYTES_MAX}
 */
public record RevisionHistory(List<Revision> revisions, long bytes) {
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
        return new RevisionHistory(List.of(), 0);
    }

    /** Returns a history of the given revisions, oldest first. */
    public static RevisionHistory of(List<Revision> revisions) {
        return new RevisionHistory(
                revisions, revisions.stream().mapToLong(Revision::bytes).sum());
    }

    /** Appends a revision and evicts the oldest ones that no longer fit. */
    public RevisionHistory with(Revision next) {
        SlidingList<Revision> all = SlidingList.copyOf(revisions).with(next);
        long size = bytes + next.bytes();
        int evicted = 0;
        while (evicted < all.size() && (size > BYTES_MAX || all.size() - evicted > COUNT_MAX)) {
            size -= all.get(evicted).bytes();
            evicted++;
        }
        return new RevisionHistory(all.withoutFirst(evicted), size);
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
        var history = new RevisionHistory(SlidingList.copyOf(revisions).with(next), bytes + next.bytes());
        while (history.bytes > BYTES_MAX) {
            history = history.evictedBytes() > BYTES_MAX / 2
                    ? history.dropOldest()
                    : history.evictFairly(Revision::bytes, now);
        }
        boolean tooMany =
                history.revisions.size() > COUNT_MAX && history.retained().size() > COUNT_MAX;
        return tooMany ? history.evictFairly(_ -> 1, now) : history;
    }

    private long evictedBytes() {
        return revisions.stream()
                .filter(entry -> !entry.isRetained())
                .mapToLong(Revision::bytes)
                .sum();
    }

    private RevisionHistory evictFairly(ToLongFunction<Revision> size, Configuration now) {
        List<Revision> retained = retained();
        long number = retained.get(FairShare.selectEviction(retained, Revision::caller, size))
                .number();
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

    private RevisionHistory replacing(int from, int to, List<Revision> entries) {
        return new RevisionHistory(
                SlidingList.copyOf(revisions).replacing(from, to, entries),
                bytes - of(revisions.subList(from, to)).bytes + of(entries).bytes);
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
        for (long later = now.revision(); unchanged && later > number; later--) {
            unchanged = revision(later)
                    .filter(one -> !one.reverseDelta().touchesPool(poolId, now.model()))
                    .isPresent();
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
