package io.quorumlb.node.api.traffic;

import io.grpc.Context;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Computes a result once for all callers that request the same key while it is computed, or within 1 s of the start. */
final class SharedResults<K, V> {
    private static final Duration LIFETIME = Duration.ofSeconds(1);

    /** Further keys are computed for each caller. */
    private static final int KEYS_MAX = 64;

    private final Supplier<MonotonicTime> clock;
    private final Function<K, V> compute;
    private final Map<K, Entry<V>> entries = new HashMap<>();

    private record Entry<V>(CompletableFuture<V> result, MonotonicTime expiry) {}

    SharedResults(Supplier<MonotonicTime> clock, Function<K, V> compute) {
        this.clock = clock;
        this.compute = compute;
    }

    /** Returns the result, computed on the first caller's thread. */
    V get(K key) {
        var own = new CompletableFuture<V>();
        Entry<V> shared;
        synchronized (entries) {
            MonotonicTime now = clock.get();
            entries.values().removeIf(entry -> entry.result.isDone() && now.reached(entry.expiry));
            shared = entries.get(key);
            if (shared == null && entries.size() < KEYS_MAX) {
                entries.put(key, new Entry<>(own, now.plus(LIFETIME)));
            }
        }
        if (shared == null) {
            // Runs here. The root context keeps one caller's cancellation from failing the others.
            var _ = own.completeAsync(() -> compute.apply(key), Context.ROOT::run);
            return own.join();
        }
        return shared.result.join();
    }
}
