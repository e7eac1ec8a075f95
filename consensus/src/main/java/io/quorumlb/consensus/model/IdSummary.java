package io.quorumlb.consensus.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An aggregate over the values of an {@link IdMap}, such as a sum or a minimum. Each page of the map keeps its partial
 * result, so after an update only the copied pages are visited. Declare each summary as a constant: pages keep one
 * result per instance.
 *
 * @param <V> the value type
 * @param <S> the type of the aggregate
 */
public final class IdSummary<V, S> {
    private final Function<V, S> measure;
    private final BinaryOperator<S> merge;

    /**
     * Creates a summary.
     *
     * @param measure a pure function of one value
     * @param merge pure and associative
     */
    public IdSummary(Function<V, S> measure, BinaryOperator<S> merge) {
        this.measure = measure;
        this.merge = merge;
    }

    /** Returns the aggregate; empty for an empty map. */
    public Optional<S> of(IdMap<V> map) {
        return map.isEmpty() ? Optional.empty() : Optional.of(of(map.root, map.shift));
    }

    /**
     * Returns the IDs of the first values whose measure passes a test, in ascending order.
     *
     * @param test must pass for every aggregate that includes such a value, because other pages are skipped
     */
    public List<Integer> select(IdMap<V> map, Predicate<S> test, int limit) {
        if (map.isEmpty() || !test.test(of(map.root, map.shift))) {
            return List.of();
        }
        List<Integer> found = new ArrayList<>();
        select(map.root, map.shift, 0, test, limit, found);
        return Collections.unmodifiableList(found);
    }

    private void select(IdPage page, int level, int prefix, Predicate<S> test, int limit, List<Integer> found) {
        int at = 0;
        for (int left = page.present; left != 0 && found.size() < limit; left &= left - 1) {
            Object slot = page.slots[at++];
            if (test.test(ofSlot(slot, level))) {
                int id = prefix | Integer.numberOfTrailingZeros(left) << level;
                if (level == 0) {
                    found.add(id);
                } else {
                    select((IdPage) slot, level - IdMap.BITS, id, test, limit, found);
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // Only this summary stores a result under its own identity.
    private S of(IdPage page, int level) {
        for (IdPage.Aggregate known = page.aggregates; known != null; known = known.next()) {
            if (known.summary().equals(this)) {
                return (S) known.value();
            }
        }
        S result = ofSlot(page.slots[0], level);
        for (int at = 1; at < page.slots.length; at++) {
            result = merge.apply(result, ofSlot(page.slots[at], level));
        }
        IdPage.Aggregate others = page.aggregates;
        page.aggregates = new IdPage.Aggregate(this, result, others);
        return result;
    }

    @SuppressWarnings("unchecked") // The lowest level holds the values.
    private S ofSlot(Object slot, int level) {
        return level == 0 ? measure.apply((V) slot) : of((IdPage) slot, level - IdMap.BITS);
    }
}
