package io.quorumlb.consensus.field;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A field of a configuration object that clients can update in place. Each field has one instance, so fields are
 * compared by identity.
 *
 * @param <T> the object type
 * @param <V> the value type
 */
public final class ObjectField<T, V> {
    private final List<String> paths;
    private final String displayName;
    private final Function<T, V> getter;
    private final BiFunction<T, V, T> setter;

    /**
     * Declares a field.
     *
     * @param paths the API fields that hold the value, separated by commas as in a field mask
     * @param displayName the name used in messages
     */
    ObjectField(String paths, String displayName, Function<T, V> getter, BiFunction<T, V, T> setter) {
        this.paths = List.of(paths.split(",", -1));
        this.displayName = displayName;
        this.getter = getter;
        this.setter = setter;
    }

    /** Returns the names of the API fields that hold the value; usually one. */
    public List<String> paths() {
        return paths;
    }

    /** Returns the name used in messages. */
    public String displayName() {
        return displayName;
    }

    /** Returns an object's value. */
    public V get(T object) {
        return getter.apply(object);
    }

    /**
     * Returns a copy of the object with the given value.
     *
     * @throws IllegalArgumentException if the object cannot have that value
     */
    public T set(T object, V value) {
        return setter.apply(object, value);
    }

    /** Returns a patch that sets only this field. */
    public Patch<T> to(V value) {
        return new Patch<>(List.of(new Patch.Assignment<>(this, value)));
    }

    /** Returns a patch that sets this field to the value that it has in the given object. */
    public Patch<T> asIn(T source) {
        return to(get(source));
    }

    @Override
    public String toString() {
        return paths.getFirst();
    }
}
