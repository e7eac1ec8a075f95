package io.quorumlb.linux.network;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkParser;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** A netlink subscription that becomes readable when some kernel objects change. Not thread-safe. */
final class ChangeSubscription implements Pollable, AutoCloseable {
    private static final int NFNLGRP_NFTABLES = 7;

    /** Bounds the cost of one call on a busy host. */
    static final int DATAGRAMS_MAX = 512;

    private static final int QUEUE_BYTES = 1 << 20;
    private static final int DATAGRAM_BYTES = 1 << 14;

    private interface Opener {
        int open() throws LinuxException;
    }

    private final Opener opener;
    private final int groups;
    private final MemorySegment buffer = Arena.ofAuto().allocate(DATAGRAM_BYTES, 8);
    private int socket;

    private ChangeSubscription(Opener opener, int... groups) throws LinuxException {
        int mask = 0;
        for (int group : groups) {
            mask |= 1 << (group - 1);
        }
        this.opener = opener;
        this.groups = mask;
        this.socket = subscribe();
    }

    /** Subscribes to the nftables ruleset. */
    static ChangeSubscription toRuleset() throws LinuxException {
        return new ChangeSubscription(Netlink::openNetfilter, NFNLGRP_NFTABLES);
    }

    /** Subscribes to groups of rtnetlink(7), numbered 1 to 32. */
    static ChangeSubscription toRouting(int... groups) throws LinuxException {
        return new ChangeSubscription(Netlink::open, groups);
    }

    private int subscribe() throws LinuxException {
        int opened = opener.open();
        try {
            Netlink.setReceiveBuffer(opened, QUEUE_BYTES);
            Netlink.subscribe(opened, groups);
            return opened;
        } catch (LinuxException failed) {
            Libc.close(opened);
            throw failed;
        }
    }

    /**
     * Passes the pending notifications to a consumer, without blocking. Returns false if some were lost or skipped: the
     * caller must then assume that everything has changed.
     */
    boolean drain(Consumer<MemorySegment> notifications) throws LinuxException {
        try {
            for (int i = 0; i < DATAGRAMS_MAX; i++) {
                OptionalInt length = Libc.recvNonBlocking(socket, buffer);
                if (length.isEmpty()) {
                    return true;
                }
                NetlinkParser.messages(buffer.asSlice(0, length.getAsInt()), "recv of notifications")
                        .forEach(notifications);
            }
        } catch (LinuxException failed) {
            // EPROTO: the datagram was longer than the buffer.
            if (failed.errno() != Errno.ENOBUFS && failed.errno() != Errno.EPROTO) {
                throw failed;
            }
        }
        // The kernel reports no further overflow until the queue has been empty. A new socket empties it in one call.
        int congested = socket;
        socket = subscribe();
        Libc.close(congested);
        return false;
    }

    @Override
    public int descriptor() {
        return socket;
    }

    @Override
    public void close() throws LinuxException {
        Libc.close(socket);
    }
}
