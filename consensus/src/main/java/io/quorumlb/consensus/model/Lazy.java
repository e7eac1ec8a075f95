package io.quorumlb.consensus.model;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of a pure function, computed on first use. Thread-safe; threads that race may each compute it. */
final class Lazy<T> {
    private final Supplier<T> function;
    private volatile @Nullable T value;

    Lazy(Supplier<T> function) {
        this.function = function;
    }

    T get() {
        T result = value;
        if (result == null) {
            result = function.get();
            value = result;
        }
        return result;
    }
}
