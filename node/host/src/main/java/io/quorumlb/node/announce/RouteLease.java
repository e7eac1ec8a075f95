package io.quorumlb.node.announce;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file through which the controller tells the watchdog that the VIPs may stay announced. It holds a counter that
 * grows with each renewal and, on the next line, BIRD's control socket. When the counter stops, the watchdog makes the
 * routers prefer other nodes. On a shared link a third line holds the process ID of ovs-vswitchd, because BGP and BFD
 * do not pass through the switch there and cannot detect its end.
 */
final class RouteLease {
    private final AtomicTextFile file;
    private final Path birdSocket;
    private final Optional<AtomicTextFile> switchPidFile;
    private long last = -1;

    RouteLease(AtomicTextFile file, Path birdSocket, Optional<AtomicTextFile> switchPidFile) {
        this.switchPidFile = switchPidFile;
        this.file = file;
        this.birdSocket = birdSocket;
    }

    AtomicTextFile file() {
        return file;
    }

    /** Renews the lease. The counter continues from the value of an earlier process. */
    void renew() throws IOException {
        long next = (last >= 0 ? last : storedNumber()) + 1;
        file.write(next + "\n" + birdSocket + "\n" + switchPid());
        last = next;
    }

    /** Returns the third line. The PID file is missing only while the switch restarts. */
    private String switchPid() throws IOException {
        String pid = switchPidFile.isEmpty()
                ? ""
                : switchPidFile.get().read().orElse("").strip();
        return pid.matches("\\d+") ? pid + "\n" : "";
    }

    private long storedNumber() throws IOException {
        String text = file.read().orElse("").lines().findFirst().orElse("").strip();
        boolean number = !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Long.parseLong(text) : 0;
    }
}
