package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.Model;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The most recent revisions, without gaps, from which each earlier configuration can be reconstructed.
 *
 * @param revisions oldest first, at most {@value #COUNT_MAX}
 * @param bytes their approximate size, at most {@value #BYTES_MAX}
 */
public record RevisionHistory(List<Revision> revisions, long bytes) {
    /** The maximum number of revisions; a further one evicts the oldest. */
    public static final int COUNT_MAX = 4_096;

    /**
     * Large enough for a full batch of 20,000 member deletions. A larger revision is dropped, together with all earlier
     * ones.
     */
    public static final long BYTES_MAX = 8 << 20;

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
                revisions,
                revisions.stream()
                        .mapToLong(current -> current.reverseDelta().bytes())
                        .sum());
    }

    /** Appends a revision and evicts the oldest ones that no longer fit. */
    public RevisionHistory with(Revision next) {
        SlidingList<Revision> all = SlidingList.copyOf(revisions).with(next);
        long size = bytes + next.reverseDelta().bytes();
        int evicted = 0;
        while (evicted < all.size() && (size > BYTES_MAX || all.size() - evicted > COUNT_MAX)) {
            size -= all.get(evicted).reverseDelta().bytes();
            evicted++;
        }
        return new RevisionHistory(all.withoutFirst(evicted), size);
    }

    /** Returns a revision, or empty if it is not retained or does not exist. */
    public Optional<Revision> revision(long number) {
        long at = revisions.isEmpty() ? -1 : number - revisions.getFirst().number();
        return at < 0 || at >= revisions.size() ? Optional.empty() : Optional.of(revisions.get((int) at));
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
            current = revisions.get(at).reverseDelta().before(current);
            found.put(current.revision(), current);
        }
        return Collections.unmodifiableSortedMap(found);
    }
}
