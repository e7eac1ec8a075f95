package io.quorumlb.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Waits for several sockets at once (poll(2)). */
public final class Poller {
    private static final short POLLIN = 1;
    private static final int REVENTS_OFFSET = Integer.BYTES + Short.BYTES;

    private Poller() {}

    /**
     * Waits until a socket is readable or has an error, or until the timeout expires.
     *
     * @param channels sockets to poll; if empty, the call just sleeps
     * @param timeout timeout, in whole milliseconds
     * @return the sockets that are readable or have an error
     */
    public static Set<Pollable> await(List<? extends Pollable> channels, Duration timeout) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment sockets = arena.allocate((long) Libc.POLLFD_BYTES * channels.size(), 4);
            for (int i = 0; i < channels.size(); i++) {
                sockets.set(
                        JAVA_INT_UNALIGNED,
                        (long) Libc.POLLFD_BYTES * i,
                        channels.get(i).descriptor());
                sockets.set(JAVA_SHORT_UNALIGNED, (long) Libc.POLLFD_BYTES * i + Integer.BYTES, POLLIN);
            }
            var _ = Libc.poll(sockets, Math.toIntExact(timeout.toMillis()));
            Set<Pollable> ready = new HashSet<>();
            for (int i = 0; i < channels.size(); i++) {
                if (sockets.get(JAVA_SHORT_UNALIGNED, (long) Libc.POLLFD_BYTES * i + REVENTS_OFFSET) != 0) {
                    ready.add(channels.get(i));
                }
            }
            return ready;
        }
    }
}
