package io.quorumlb.linux.neighbour;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A netlink subscription to changes in the kernel's neighbour table. Confined to one thread. */
public final class NeighbourSubscription implements Pollable, AutoCloseable {
    private static final int RTMGRP_NEIGH = 4;

    private final int socket;
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);

    private NeighbourSubscription(int socket) {
        this.socket = socket;
    }

    /** Subscribes. Only the calling thread may use the result. */
    public static NeighbourSubscription open() throws LinuxException {
        int socket = Netlink.open();
        try {
            Netlink.subscribe(socket, RTMGRP_NEIGH);
            return new NeighbourSubscription(socket);
        } catch (LinuxException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    /**
     * The changes from one read.
     *
     * @param neighbours added or changed entries that have a MAC address
     * @param lost true if the socket buffer overflowed, so that only a dump gives the full state
     */
    public record Changes(List<KernelNeighbour> neighbours, boolean lost) {
        public Changes {
            neighbours = List.copyOf(neighbours);
        }
    }

    /** Returns the changes in the next message, or empty if none is available. */
    public Optional<Changes> read() throws LinuxException {
        try {
            OptionalInt length = Libc.recvNonBlocking(socket, buffer);
            return length.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Changes(
                            NeighbourMessages.parse(buffer.asSlice(0, length.getAsInt()))
                                    .neighbours(),
                            false));
        } catch (LinuxException failed) {
            if (failed.errno() == Errno.ENOBUFS) {
                return Optional.of(new Changes(List.of(), true));
            }
            throw failed;
        }
    }

    @Override
    public int descriptor() {
        return socket;
    }

    @Override
    public void close() throws LinuxException {
        arena.close();
        Libc.close(socket);
    }
}
