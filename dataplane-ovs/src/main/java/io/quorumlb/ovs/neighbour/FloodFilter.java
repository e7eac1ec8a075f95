package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.socket.PacketSocket.Sender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the hosts whose broadcasts the kernel should drop, because they repeat one pair of addresses at a high rate.
 * Such a flood would fill the socket's buffer and displace the announcements of other hosts. Not thread-safe.
 */
final class FloodFilter {
    static final int FRAMES_PER_SECOND_MAX = 20;
    static final int IGNORED_MAX = 32;
    static final Duration IGNORED_FOR = Duration.ofSeconds(10);

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private final Map<Sender, Integer> frames = new HashMap<>();
    private final List<Ignored> ignored = new ArrayList<>();
    private long second;

    private record Ignored(Sender sender, long sinceNanos) {}

    /** Counts a frame, and returns true if {@link #ignored} has changed. */
    boolean onFrame(Sender sender, long nowNanos) {
        if (Math.floorDiv(nowNanos, SECOND_NANOS) != second) {
            second = Math.floorDiv(nowNanos, SECOND_NANOS);
            frames.clear();
        }
        // After a move, the old pair would be news again.
        boolean changed = ignored.removeIf(old ->
                old.sender().address().equals(sender.address()) && !old.sender().equals(sender));
        if (frames.merge(sender, 1, Integer::sum) == FRAMES_PER_SECOND_MAX
                && ignored.size() < IGNORED_MAX
                && !ignored().contains(sender)) {
            changed = ignored.add(new Ignored(sender, nowNanos));
        }
        return changed;
    }

    /** Stops ignoring the hosts whose time is up, and returns true if there were any. */
    boolean expire(long nowNanos) {
        return ignored.removeIf(old -> nowNanos - old.sinceNanos() >= IGNORED_FOR.toNanos());
    }

    List<Sender> ignored() {
        return ignored.stream().map(Ignored::sender).toList();
    }
}
