package io.quorumlb.consensus.model;

import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the few values of an {@link IdMap} that meet a condition, without visiting the others. Declare each filter as a
 * constant, like the {@link IdSummary} that it uses.
 *
 * @param <V> the value type
 */
public final class IdFilter<V> {
    private final IdSummary<V, Boolean> any;

    /** Creates a filter for a condition that depends on the value alone. */
    public IdFilter(Predicate<V> condition) {
        any = new IdSummary<>(condition::test, Boolean::logicalOr);
    }

    /** Returns true if a value meets the condition. */
    public boolean anyIn(IdMap<V> map) {
        return any.of(map).orElse(false);
    }

    /** Returns the IDs of the values that meet the condition, in ascending order. */
    public List<Integer> ids(IdMap<V> map) {
        return any.select(map, Boolean::booleanValue, Integer.MAX_VALUE);
    }

    /** Returns the values that meet the condition, in ID order. */
    public List<V> values(IdMap<V> map) {
        return anyIn(map)
                ? ids(map).stream().map(id -> map.find(id).orElseThrow()).toList()
                : List.of();
    }
}
