package io.quorumlb.node.announce;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The file by which the controller confirms to the watchdog that the VIPs may be announced: a number that grows with
 * each confirmation, and on the next line BIRD's control socket. The watchdog has other nodes serve first when the number stops
 * growing.
 */
final class Lease {
    private final SmallFile file;
    private final Path birdSocket;
    private long last = -1;

    Lease(SmallFile file, Path birdSocket) {
        this.file = file;
        this.birdSocket = birdSocket;
    }

    SmallFile file() {
        return file;
    }

    /** Confirms once more. The number goes on from what an earlier process left. */
    void renew() throws IOException {
        long next = (last >= 0 ? last : found()) + 1;
        file.write(next + "\n" + birdSocket + "\n");
        last = next;
    }

    private long found() throws IOException {
        String text = file.read().orElse("").lines().findFirst().orElse("").strip();
        boolean number = !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Long.parseLong(text) : 0;
    }
}
