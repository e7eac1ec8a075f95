package io.quorumlb.ovs.install;

import io.quorumlb.ovs.packet.IpFragment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Collects fragments until their packet is complete. A full buffer discards its oldest packets, so stray fragments
 * shorten the time that a packet has to complete, but never block it. Not thread-safe.
 *
 * @param <T> what the caller needs to know about the arrival of a packet's first fragment
 */
final class ReassemblyBuffer<T> {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final int BYTES_MAX = 8 << 20;

    /** The packet must fit into one OpenFlow message, with its headers and registers. */
    static final int PAYLOAD_MAX = 64_000;

    /** Accounts for a fragment's headers and objects. */
    private static final int OVERHEAD_BYTES = 512;

    private final SequencedMap<IpFragment.PacketId, Pending<T>> pending = new LinkedHashMap<>();
    private int bytes;
    private int failures;

    /** A packet with all its fragments, in order. */
    record Complete<T>(T arrival, List<IpFragment> parts) {}

    private static final class Pending<T> {
        final long sinceNanos;
        final NavigableMap<Integer, IpFragment> parts = new TreeMap<>();
        Optional<T> arrival = Optional.empty();
        int received;

        Pending(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }

        /** Overlapping fragments could show the switch other ports than the receiver sees (RFC 5722). */
        boolean fits(IpFragment fragment) {
            var before = parts.floorEntry(fragment.offset());
            var after = parts.higherEntry(fragment.offset());
            return fragment.end() <= PAYLOAD_MAX
                    && (before == null
                            || (!before.getValue().isLast() && before.getValue().end() <= fragment.offset()))
                    && (after == null || (!fragment.isLast() && fragment.end() <= after.getKey()));
        }
    }

    /** Adds a fragment, and returns its packet if that is now complete. A repeated fragment is ignored. */
    Optional<Complete<T>> add(IpFragment fragment, T arrival, long nowNanos) {
        while (!pending.isEmpty()
                && (bytes > BYTES_MAX || nowNanos - pending.firstEntry().getValue().sinceNanos > TIMEOUT.toNanos())) {
            discard(pending.firstEntry().getKey());
        }
        Pending<T> packet = pending.computeIfAbsent(fragment.packet(), _ -> new Pending<>(nowNanos));
        IpFragment same = packet.parts.get(fragment.offset());
        if (same != null && same.end() == fragment.end()) {
            return Optional.empty();
        }
        if (fragment.offset() == 0) {
            packet.arrival = Optional.of(arrival);
        }
        if (!packet.fits(fragment)) {
            discard(fragment.packet());
            return Optional.empty();
        }
        packet.parts.put(fragment.offset(), fragment);
        packet.received += fragment.length();
        bytes += fragment.length() + OVERHEAD_BYTES;
        IpFragment highest = packet.parts.lastEntry().getValue();
        return highest.isLast() && highest.end() == packet.received
                ? remove(fragment.packet()).map(first -> new Complete<>(first, List.copyOf(packet.parts.values())))
                : Optional.empty();
    }

    /** Returns true if the buffer holds fragments of the packet, but not the first. */
    boolean lacksFirst(IpFragment.PacketId id) {
        Pending<T> packet = pending.get(id);
        return packet != null && packet.arrival.isEmpty();
    }

    /**
     * Returns the number of discarded packets that no earlier call has returned, up to a maximum. A packet without its
     * first fragment may be another node's, and does not count.
     */
    int takeFailures(int max) {
        int count = Math.min(failures, max);
        failures -= count;
        return count;
    }

    private void discard(IpFragment.PacketId id) {
        failures += remove(id).isPresent() ? 1 : 0;
    }

    private Optional<T> remove(IpFragment.PacketId id) {
        Pending<T> packet = Objects.requireNonNull(pending.remove(id));
        bytes -= packet.received + packet.parts.size() * OVERHEAD_BYTES;
        return packet.arrival;
    }
}
