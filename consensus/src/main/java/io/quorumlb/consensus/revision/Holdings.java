package io.quorumlb.consensus.revision;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * How much of a bounded history each holder has. A full history selects its next eviction from these totals, without
 * reading all its entries.
 *
 * @param byHolder the holders that have an entry
 */
public record Holdings(SortedMap<String, Holding> byHolder) {
    /** The holdings of an empty history. */
    public static final Holdings NONE = new Holdings(new TreeMap<>());

    /**
     * The entries of one holder.
     *
     * @param count their number
     * @param bytes their total size
     * @param newestBytes the size of the newest one; 0 where the entries have no order
     */
    public record Holding(int count, long bytes, long newestBytes) {
        private Holding plus(Holding newer) {
            return new Holding(count + newer.count, bytes + newer.bytes, newer.newestBytes);
        }

        /** Returns the number of entries before the newest. */
        public long olderCount() {
            return count - 1L;
        }

        /** Returns the size of the entries before the newest. */
        public long olderBytes() {
            return bytes - newestBytes;
        }
    }

    public Holdings {
        byHolder = Collections.unmodifiableSortedMap(new TreeMap<>(byHolder));
    }

    /** Returns the holdings of a history's entries, which are given oldest first. */
    public static <T> Holdings of(Collection<T> entries, Function<T, String> holder, ToLongFunction<T> size) {
        SortedMap<String, Holding> all = new TreeMap<>();
        entries.forEach(entry -> add(all, holder.apply(entry), size.applyAsLong(entry)));
        return new Holdings(all);
    }

    private static void add(SortedMap<String, Holding> all, String holder, long bytes) {
        all.merge(holder, new Holding(1, bytes, bytes), Holding::plus);
    }

    /** Returns the holdings with a new entry. */
    public Holdings with(String holder, long bytes) {
        SortedMap<String, Holding> next = new TreeMap<>(byHolder);
        add(next, holder, bytes);
        return new Holdings(next);
    }

    /** Returns the totals alone, for entries that have no order. */
    public Holdings unordered() {
        SortedMap<String, Holding> next = new TreeMap<>(byHolder);
        next.replaceAll((_, held) -> new Holding(held.count, held.bytes, 0));
        return new Holdings(next);
    }

    /** Returns the holdings without a holder's oldest entry, which has the given size. */
    public Holdings withoutOldest(String holder, long bytes) {
        SortedMap<String, Holding> next = new TreeMap<>(byHolder);
        next.computeIfPresent(
                holder,
                (_, held) ->
                        held.count == 1 ? null : new Holding(held.count - 1, held.bytes - bytes, held.newestBytes));
        return new Holdings(next);
    }

    /** Returns the sum of a measure over all holders. */
    public long total(ToLongFunction<Holding> measure) {
        return byHolder.values().stream().mapToLong(measure).sum();
    }

    /**
     * Selects the entry that a full history gives up: the oldest one of the holders that have the most.
     *
     * @param entries the counted entries, oldest first; the cost grows with the index of the result
     * @param measure leaves out a holder's newest entry, so that one large entry is not given up for its size
     */
    public <T> T selectEviction(Stream<T> entries, Function<T, String> holder, ToLongFunction<Holding> measure) {
        long most = byHolder.values().stream().mapToLong(measure).max().orElseThrow();
        return entries.filter(entry -> {
                    Holding held = byHolder.get(holder.apply(entry));
                    return held != null && measure.applyAsLong(held) == most;
                })
                .findFirst()
                .orElseThrow();
    }
}
