package io.quorumlb.consensus.field;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * New values for some fields of an object. The values are validated when the patch is applied.
 *
 * @param assignments applied in order, at most one per field
 * @param <T> the object type
 */
public record Patch<T>(List<Assignment<T, ?>> assignments) {
    /** The new value of one field. */
    public record Assignment<T, V>(ObjectField<T, V> field, V value) {
        /**
         * Returns a copy of the object with the value set.
         *
         * @throws IllegalArgumentException if the object cannot have that value
         */
        public T applyTo(T object) {
            return field.set(object, value);
        }
    }

    /** Copies the list and rejects duplicate fields. */
    public Patch {
        assignments = List.copyOf(assignments);
        if (assignments.stream().map(Assignment::field).distinct().count() < assignments.size()) {
            throw new IllegalArgumentException("a patch sets a field twice: " + assignments);
        }
    }

    /** Returns a patch that changes nothing. */
    public static <T> Patch<T> empty() {
        return new Patch<>(List.of());
    }

    /** Returns a patch that copies the given fields from an object. */
    public static <T> Patch<T> copying(List<ObjectField<T, ?>> fields, T source) {
        return fields.stream().map(field -> field.asIn(source)).reduce(empty(), Patch::and);
    }

    /** Returns a patch with the assignments of both. */
    public Patch<T> and(Patch<T> other) {
        return new Patch<>(
                Stream.concat(assignments.stream(), other.assignments.stream()).toList());
    }

    /** Returns the same assignments in the order of the given fields. */
    public Patch<T> inOrder(List<ObjectField<T, ?>> fields) {
        return new Patch<>(assignments.stream()
                .sorted(Comparator.comparingInt(assignment -> fields.indexOf(assignment.field())))
                .toList());
    }

    /** Returns one patch per assignment. */
    public List<Patch<T>> split() {
        return assignments.stream()
                .map(assignment -> new Patch<T>(List.of(assignment)))
                .toList();
    }

    /** Returns the value that this patch sets for a field, if any. */
    @SuppressWarnings("unchecked") // An assignment's value has the type of its field.
    public <V> Optional<V> get(ObjectField<T, V> field) {
        return assignments.stream()
                .filter(assignment -> assignment.field().equals(field))
                .map(assignment -> (V) assignment.value())
                .findFirst();
    }

    /** Returns true if this patch sets the field, even to its current value. */
    public boolean sets(ObjectField<T, ?> field) {
        return get(field).isPresent();
    }

    /**
     * Returns a copy of the object with all values set.
     *
     * @throws IllegalArgumentException if the object cannot have one of the values
     */
    public T applyTo(T object) {
        T result = object;
        for (Assignment<T, ?> assignment : assignments) {
            result = assignment.applyTo(result);
        }
        return result;
    }
}
