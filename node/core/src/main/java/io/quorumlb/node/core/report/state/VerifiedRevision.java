package io.quorumlb.node.core.report.state;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration revision that a node has read back from its switch and its tc filters.
 *
 * @param revision the switch holds the flows of this revision or a later one, except for the lagging pools; 0 while
 *     its contents are unknown
 * @param lagging the pools that are not verified for that revision, by ID
 */
public record VerifiedRevision(long revision, SortedMap<Integer, Lag> lagging) {
    /** Nothing is verified. */
    public static final VerifiedRevision NONE = new VerifiedRevision(0, new TreeMap<>());

    /**
     * A pool that lags behind the rest of the switch, by itself or through one of its listeners.
     *
     * @param revision the last revision that was verified for the pool; 0 if there is none
     * @param reason a human-readable reason
     */
    public record Lag(long revision, String reason) {}

    public VerifiedRevision {
        lagging = Collections.unmodifiableSortedMap(new TreeMap<>(lagging));
    }

    /** Returns the revision that is verified for a pool and its listeners. */
    public long of(int poolId) {
        Lag lag = lagging.get(poolId);
        return lag == null ? revision : lag.revision();
    }

    /** Returns the reason why a revision is not verified, lagging pools aside; empty if it is. */
    public Optional<String> gap(long required) {
        if (revision >= required) {
            return Optional.empty();
        }
        return Optional.of("has not verified revision %d in its switch yet%s"
                .formatted(required, revision == 0 ? "" : ", only " + revision));
    }

    /** Returns the reason why a revision is not verified for all pools; empty if it is. */
    public Optional<String> gapOfAnyPool(long required) {
        return gap(required)
                .or(() -> lagging.keySet().stream()
                        .flatMap(pool -> gap(required, pool).stream())
                        .findFirst());
    }

    /** Returns the reason why a revision is not verified for a pool and its listeners; empty if it is. */
    public Optional<String> gap(long required, int poolId) {
        return gap(required)
                .or(() -> Optional.ofNullable(lagging.get(poolId))
                        .filter(lag -> lag.revision() < required)
                        .map(lag -> "has not verified revision %d: %s".formatted(required, lag.reason())));
    }
}
