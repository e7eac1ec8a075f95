package io.quorumlb.verify.cluster;

import java.time.Duration;

/** Prints measured figures, one per line. */
final class Measurements {
    private Measurements() {}

    static void print(String text, Object... arguments) {
        System.out.println("measured: " + text.formatted(arguments));
    }

    static String millis(Duration time) {
        return time.toMillis() + " ms";
    }
}
