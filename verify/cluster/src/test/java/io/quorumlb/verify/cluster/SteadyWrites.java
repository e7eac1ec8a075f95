package io.quorumlb.verify.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Writes through one node twenty times a second until closed, without waiting for responses. */
final class SteadyWrites implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final Duration LIMIT = Await.HANG;
    private static final String POOL = LabPool.WEB.poolName();
    private static final String LABEL = "steady-writes";

    private final NodeApi node;
    private final List<Long> tookMicros = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final SortedMap<Long, String> answered = new ConcurrentSkipListMap<>();
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread pace;
    private volatile boolean going = true;

    SteadyWrites(NodeApi node) {
        this.node = node;
        answered.put(write(node, "first", LIMIT), "first");
        pace = Thread.ofPlatform().name("steady-writes").start(this::run);
    }

    /** Sets a label that nothing depends on; returns the revision. */
    static long write(NodeApi node, String value, Duration limit) {
        return node.service(limit)
                .setLabels(SetLabelsRequest.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_POOL)
                        .setName(POOL)
                        .putLabels(LABEL, value)
                        .build())
                .getRevision();
    }

    /** Returns the label's value on a node. */
    static String read(NodeApi node) {
        return node.service(LIMIT).listPools(ListPoolsRequest.getDefaultInstance()).getPoolsList().stream()
                .filter(pool -> pool.getName().equals(POOL))
                .findFirst()
                .orElseThrow()
                .getLabelsOrDefault(LABEL, "");
    }

    /** Removes the label. */
    static void clear(NodeApi node) {
        var _ = node.service(LIMIT)
                .setLabels(SetLabelsRequest.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_POOL)
                        .setName(POOL)
                        .build());
    }

    private void run() {
        long due = System.nanoTime();
        for (int number = 1; going; number++) {
            String value = "w" + number;
            long planned = due;
            calls.execute(() -> one(value, planned));
            due += PERIOD.toNanos();
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }

    private void one(String value, long planned) {
        try {
            answered.put(write(node, value, LIMIT), value);
            tookMicros.add(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - planned));
        } catch (StatusRuntimeException e) {
            failures.add(value + ": " + e.getStatus());
        }
    }

    /** Returns the acknowledged writes by revision. */
    SortedMap<Long, String> answered() {
        return answered;
    }

    List<String> failures() {
        return failures;
    }

    /** Returns a percentile of the write latency. */
    Duration percentile(double percent) {
        List<Long> sorted = new ArrayList<>(tookMicros);
        sorted.sort(null);
        int index = (int) Math.ceil(sorted.size() * percent / 100) - 1;
        return Duration.of(sorted.get(Math.max(0, index)), ChronoUnit.MICROS);
    }

    @Override
    public void close() {
        going = false;
        try {
            pace.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        calls.close();
    }

    @Override
    public String toString() {
        return "%d writes, %d failed, p50 %d ms, p99 %d ms, longest %d ms"
                .formatted(
                        tookMicros.size() + failures.size(),
                        failures.size(),
                        percentile(50).toMillis(),
                        percentile(99).toMillis(),
                        percentile(100).toMillis());
    }
}
