package io.quorumlb.node.wire;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Prints measured times. */
public final class Durations {
    private Durations() {}

    /** Prints the middle and the slow end of times in nanoseconds; sorts them. */
    public static void print(String what, long[] nanos) {
        Arrays.sort(nanos);
        System.out.printf(
                "%-28s n=%d p50 %.3f ms, p99 %.3f ms%n",
                what, nanos.length, millis(nanos[nanos.length / 2]), millis(nanos[nanos.length * 99 / 100]));
    }

    private static double millis(long nanos) {
        return nanos / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }
}
