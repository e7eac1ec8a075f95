package io.quorumlb.verify.cluster;

import java.time.Duration;

/** Prints measured figures, one per line. */
final class Figures {
    private Figures() {}

    static void say(String text, Object... arguments) {
        System.out.println("measured: " + text.formatted(arguments));
    }

    static String millis(Duration time) {
        return time.toMillis() + " ms";
    }
}
