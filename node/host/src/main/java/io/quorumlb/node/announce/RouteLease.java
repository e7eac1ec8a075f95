package io.quorumlb.node.announce;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The file through which the controller tells the watchdog that the VIPs may stay announced. It holds a counter that
 * grows with each renewal and, on the next line, BIRD's control socket. When the counter stops, the watchdog makes the
 * routers prefer other nodes.
 */
final class RouteLease {
    private final AtomicTextFile file;
    private final Path birdSocket;
    private long last = -1;

    RouteLease(AtomicTextFile file, Path birdSocket) {
        this.file = file;
        this.birdSocket = birdSocket;
    }

    AtomicTextFile file() {
        return file;
    }

    /** Renews the lease. The counter continues from the value of an earlier process. */
    void renew() throws IOException {
        long next = (last >= 0 ? last : storedNumber()) + 1;
        file.write(next + "\n" + birdSocket + "\n");
        last = next;
    }

    private long storedNumber() throws IOException {
        String text = file.read().orElse("").lines().findFirst().orElse("").strip();
        boolean number = !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Long.parseLong(text) : 0;
    }
}
