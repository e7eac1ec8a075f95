package io.quorumlb.consensus.revision;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A caller's share of a bounded table, as a ratio to the room that is still free. The share shrinks as the table fills,
 * so any number of callers leave room for the next one.
 *
 * @param held the units that a caller may hold for every {@code free} units that remain
 */
public record FairShare(int held, int free) {
    /** The first feature level at which the replicated tables are shared fairly. */
    public static final int SINCE = 3;

    /** Returns true if a caller holds more than its share. */
    public boolean isExceeded(long own, long remaining) {
        return own * free > remaining * held;
    }

    /** Returns a caller's share of the room that the other callers leave. */
    public long of(long room) {
        return room * held / (held + free);
    }

    /**
     * Selects the entry that a full history gives up: the oldest one of the holder that has the most. A holder's newest
     * entry does not count, so one large entry is not given up for its size.
     *
     * @param entries oldest first
     * @param holder returns a key with value equality
     * @return the entry's index; 0 if no holder has several entries
     */
    public static <T> int selectEviction(List<T> entries, Function<T, Object> holder, ToLongFunction<T> size) {
        Map<Object, Holding> holdings = new HashMap<>();
        var largest = new Holding(0);
        for (int at = 0; at < entries.size(); at++) {
            T entry = entries.get(at);
            int index = at;
            Holding holding = holdings.computeIfAbsent(holder.apply(entry), _ -> new Holding(index));
            holding.older += holding.newest;
            holding.newest = size.applyAsLong(entry);
            if (holding.older > largest.older) {
                largest = holding;
            }
        }
        return largest.oldestIndex;
    }

    /** The size of one holder's newest entry and of its older ones. */
    private static final class Holding {
        final int oldestIndex;
        long older;
        long newest;

        Holding(int oldestIndex) {
            this.oldestIndex = oldestIndex;
        }
    }
}
