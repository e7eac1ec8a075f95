package io.quorumlb.consensus.pool;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The exceptions to the rule that a failed member loses its connections and a drained or deleted one keeps them. A
 * command carries the new exceptions, and a generation all that are in force.
 *
 * @param kept the members outside the table that keep their connections even if they fail their health check
 * @param released the members outside the table that have lost their connections even if they are drained or deleted
 * @param failed the members outside the table that keep only their TCP connections, because they fail their check
 *     or a run is about to stop them
 */
public record Retention(SortedSet<Integer> kept, SortedSet<Integer> released, SortedSet<Integer> failed) {
    /** No exceptions. */
    public static final Retention NONE = of(List.of(), List.of());

    public Retention {
        kept = Collections.unmodifiableSortedSet(new TreeSet<>(kept));
        released = Collections.unmodifiableSortedSet(new TreeSet<>(released));
        failed = Collections.unmodifiableSortedSet(new TreeSet<>(failed));
    }

    /** Returns the exceptions for the given member IDs, none of which has failed. */
    public static Retention of(Collection<Integer> kept, Collection<Integer> released) {
        return of(kept, released, List.of());
    }

    /** Returns the exceptions for the given member IDs. */
    public static Retention of(Collection<Integer> kept, Collection<Integer> released, Collection<Integer> failed) {
        return new Retention(new TreeSet<>(kept), new TreeSet<>(released), new TreeSet<>(failed));
    }
}
