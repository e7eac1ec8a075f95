package io.quorumlb.ovs.flow;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map by flow key, backed by two arrays. Iterating over 100,000 flows takes about a millisecond, and
 * copying needs no comparisons.
 *
 * @param <V> the value stored for each flow
 */
public final class FlowMap<V> extends AbstractMap<FlowKey, V> implements SortedMap<FlowKey, V> {
    private static final FlowMap<?> EMPTY = new FlowMap<>(new FlowKey[0], new Object[0]);

    private final FlowKey[] keys;
    /** Parallel to the keys; each element is a V. */
    private final Object[] values;

    private FlowMap(FlowKey[] keys, Object[] values) {
        this.keys = keys;
        this.values = values;
    }

    /** Returns the empty map. */
    @SuppressWarnings("unchecked")
    public static <V> FlowMap<V> empty() {
        return (FlowMap<V>) EMPTY;
    }

    /** Returns a map with the same entries, or the argument itself if it is a FlowMap. */
    public static <V> FlowMap<V> of(SortedMap<FlowKey, V> map) {
        if (map instanceof FlowMap<V> same) {
            return same;
        }
        return new FlowMap<>(map.keySet().toArray(new FlowKey[0]), map.values().toArray());
    }

    /** Indexes values by their keys; the last value of a duplicate key wins. Fast if the input is nearly sorted. */
    public static <V> FlowMap<V> of(Collection<V> values, Function<V, FlowKey> key) {
        List<V> sorted = new ArrayList<>(values);
        sorted.sort(Comparator.comparing(key));
        FlowKey[] keys = new FlowKey[sorted.size()];
        Object[] newValues = new Object[keys.length];
        int count = 0;
        for (V value : sorted) {
            FlowKey own = key.apply(value);
            count -= count > 0 && keys[count - 1].equals(own) ? 1 : 0;
            keys[count] = own;
            newValues[count++] = value;
        }
        return new FlowMap<>(Arrays.copyOf(keys, count), Arrays.copyOf(newValues, count));
    }

    @SuppressWarnings("unchecked")
    private V value(int at) {
        return (V) values[at];
    }

    /** Returns a map with the same keys and transformed values. */
    public <W> FlowMap<W> mapped(Function<V, W> function) {
        Object[] others = new Object[keys.length];
        for (int i = 0; i < others.length; i++) {
            others[i] = function.apply(value(i));
        }
        return new FlowMap<>(keys, others);
    }

    /** Returns the entries whose values match the predicate. */
    public FlowMap<V> filtered(Predicate<V> predicate) {
        FlowKey[] keptKeys = new FlowKey[keys.length];
        Object[] newValues = new Object[keys.length];
        int count = 0;
        for (int i = 0; i < keys.length; i++) {
            if (predicate.test(value(i))) {
                keptKeys[count] = keys[i];
                newValues[count++] = values[i];
            }
        }
        return count == keys.length
                ? this
                : new FlowMap<>(Arrays.copyOf(keptKeys, count), Arrays.copyOf(newValues, count));
    }

    /** Returns true if both maps have the same size, and the values at each index are equivalent. */
    @SuppressWarnings("ReferenceEquality") // Successive dumps share their unchanged maps.
    boolean matches(FlowMap<V> other, BiPredicate<V, V> equivalent) {
        if (this == other) {
            return true;
        }
        boolean same = keys.length == other.keys.length;
        for (int i = 0; same && i < keys.length; i++) {
            same = equivalent.test(value(i), other.value(i));
        }
        return same;
    }

    /** Returns the entries whose keys the other map lacks. */
    FlowMap<V> without(FlowMap<?> other) {
        FlowKey[] keptKeys = new FlowKey[keys.length];
        Object[] newValues = new Object[keys.length];
        int count = 0;
        int from = 0;
        for (int theirs = 0; theirs <= other.keys.length; theirs++) {
            int end = theirs < other.keys.length ? searchFrom(from, other.keys[theirs]) : keys.length;
            if (end >= 0) {
                System.arraycopy(keys, from, keptKeys, count, end - from);
                System.arraycopy(values, from, newValues, count, end - from);
                count += end - from;
                from = end + 1;
            }
        }
        return new FlowMap<>(Arrays.copyOf(keptKeys, count), Arrays.copyOf(newValues, count));
    }

    /** Returns the entries of one table. */
    public FlowMap<V> inTable(int table) {
        return range(key -> Integer.compare(key.table(), table));
    }

    /** Returns the entries of one table that have one priority. */
    public FlowMap<V> withPriority(int table, int priority) {
        return range(key ->
                key.table() == table ? Integer.compare(priority, key.priority()) : Integer.compare(key.table(), table));
    }

    /** Returns the adjacent entries for which a function is 0. It must be negative before them and positive after. */
    private FlowMap<V> range(ToIntFunction<FlowKey> position) {
        int begin = firstIndex(key -> position.applyAsInt(key) >= 0);
        int end = firstIndex(key -> position.applyAsInt(key) > 0);
        return new FlowMap<>(Arrays.copyOfRange(keys, begin, end), Arrays.copyOfRange(values, begin, end));
    }

    private int firstIndex(Predicate<FlowKey> reached) {
        int low = 0;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (reached.test(keys[middle])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the union of both maps; the other map wins on equal keys. */
    public FlowMap<V> with(FlowMap<V> other) {
        FlowKey[] all = new FlowKey[keys.length + other.keys.length];
        Object[] newValues = new Object[all.length];
        int count = 0;
        int mine = 0;
        for (int theirs = 0; theirs < other.keys.length; theirs++) {
            int before = searchFrom(mine, other.keys[theirs]);
            int end = before < 0 ? -before - 1 : before;
            System.arraycopy(keys, mine, all, count, end - mine);
            System.arraycopy(values, mine, newValues, count, end - mine);
            count += end - mine;
            all[count] = other.keys[theirs];
            newValues[count++] = other.values[theirs];
            mine = before < 0 ? end : end + 1;
        }
        System.arraycopy(keys, mine, all, count, keys.length - mine);
        System.arraycopy(values, mine, newValues, count, keys.length - mine);
        count += keys.length - mine;
        return new FlowMap<>(Arrays.copyOf(all, count), Arrays.copyOf(newValues, count));
    }

    /**
     * Searches for a key at or after an index, with the result convention of {@link Arrays#binarySearch}. Gallops
     * ahead, which is fast both for a few keys among many and for many keys close together.
     */
    private int searchFrom(int from, FlowKey key) {
        int low = from;
        int stride = 1;
        while (low + stride < keys.length && keys[low + stride].compareTo(key) < 0) {
            low += stride;
            stride *= 2;
        }
        return Arrays.binarySearch(keys, low, Math.min(low + stride + 1, keys.length), key);
    }

    /** Returns the index of a key, or {@code -(insertion point) - 1} if it is absent. */
    private int search(FlowKey key) {
        return Arrays.binarySearch(keys, key);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        int at = key instanceof FlowKey flowKey ? search(flowKey) : -1;
        return at < 0 ? null : value(at);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return key instanceof FlowKey flowKey && search(flowKey) >= 0;
    }

    @Override
    public int size() {
        return keys.length;
    }

    @Override
    public void forEach(BiConsumer<? super FlowKey, ? super V> action) {
        for (int i = 0; i < keys.length; i++) {
            action.accept(keys[i], value(i));
        }
    }

    @Override
    public Set<FlowKey> keySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<FlowKey> iterator() {
                return Collections.unmodifiableList(Arrays.asList(keys)).iterator();
            }

            @Override
            public boolean contains(@Nullable Object key) {
                return containsKey(key);
            }

            @Override
            public int size() {
                return keys.length;
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return new IndexIterator<>(FlowMap.this::value);
            }

            @Override
            public int size() {
                return keys.length;
            }
        };
    }

    @Override
    public Set<Map.Entry<FlowKey, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<FlowKey, V>> iterator() {
                return new IndexIterator<>(at -> Map.entry(keys[at], value(at)));
            }

            @Override
            public int size() {
                return keys.length;
            }
        };
    }

    /** Iterates over the array indexes. */
    private final class IndexIterator<E> implements Iterator<E> {
        private final IntFunction<E> at;
        private int next;

        private IndexIterator(IntFunction<E> at) {
            this.at = at;
        }

        @Override
        public boolean hasNext() {
            return next < keys.length;
        }

        @Override
        public E next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return at.apply(next++);
        }
    }

    @Override
    public @Nullable Comparator<? super FlowKey> comparator() {
        return null;
    }

    @Override
    public FlowMap<V> subMap(FlowKey from, FlowKey to) {
        return tailMap(from).headMap(to);
    }

    @Override
    public FlowMap<V> headMap(FlowKey to) {
        int end = lowerBound(to);
        return new FlowMap<>(Arrays.copyOf(keys, end), Arrays.copyOf(values, end));
    }

    @Override
    public FlowMap<V> tailMap(FlowKey from) {
        int begin = lowerBound(from);
        return new FlowMap<>(
                Arrays.copyOfRange(keys, begin, keys.length), Arrays.copyOfRange(values, begin, keys.length));
    }

    private int lowerBound(FlowKey key) {
        int at = search(key);
        return at < 0 ? -1 - at : at;
    }

    @Override
    public FlowKey firstKey() {
        return keys[checkedIndex(0)];
    }

    @Override
    public FlowKey lastKey() {
        return keys[checkedIndex(keys.length - 1)];
    }

    private int checkedIndex(int at) {
        if (keys.length == 0) {
            throw new NoSuchElementException("the flow map is empty");
        }
        return at;
    }
}
