package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.DatagramBatch;
import io.quorumlb.linux.netlink.Netlink;
import java.util.function.Consumer;

/** Receives the changes that packets make to the existing entries of one zone. Not thread-safe. */
public final class ConntrackEvents implements AutoCloseable {
    /** The bit of NFNLGRP_CONNTRACK_UPDATE. */
    private static final int UPDATES = 1 << 1;

    /** Holds about 15,000 events. */
    private static final int BUFFER_BYTES = 8 << 20;

    /** One read ends after this many events, so that a flood does not keep the reader. */
    private static final int READ_MAX = 1 << 14;

    private final int zone;
    private final OwnedSocket socket;
    private final DatagramBatch events = new DatagramBatch();
    private final int[] event = new int[DatagramBatch.DATAGRAM_WORDS];

    /** Subscribes. */
    public ConntrackEvents(ConntrackSockets sockets, int zone) throws LinuxException {
        this.zone = zone;
        socket = new OwnedSocket(sockets, opened -> {
            Netlink.setReceiveBuffer(opened, BUFFER_BYTES);
            EventFilter.attach(opened, zone);
            Netlink.subscribe(opened, UPDATES);
        });
    }

    /** Passes the queued events to a consumer, without waiting. Returns false if the kernel has dropped any. */
    public boolean read(Consumer<ConntrackEntry> consumer) throws LinuxException {
        boolean complete = true;
        int count = DatagramBatch.SIZE;
        for (int read = 0; count == DatagramBatch.SIZE && read < READ_MAX; read += DatagramBatch.SIZE) {
            try {
                count = events.receive(socket.descriptor());
            } catch (LinuxException failed) {
                if (failed.errno() != Errno.ENOBUFS) {
                    throw failed;
                }
                complete = false;
                continue;
            }
            for (int index = 0; index < count; index++) {
                EntryParser.parse(event, 0, events.copy(index, event), zone).ifPresent(consumer);
            }
        }
        return complete;
    }

    @Override
    public void close() {
        socket.close();
    }
}
