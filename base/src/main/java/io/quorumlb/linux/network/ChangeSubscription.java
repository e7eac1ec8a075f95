package io.quorumlb.linux.network;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** A netlink subscription that becomes readable when some kernel objects change. It does not report which ones. */
public final class ChangeSubscription implements Pollable, AutoCloseable {
    private static final int RTNLGRP_LINK = 1;
    private static final int NFNLGRP_NFTABLES = 7;
    private static final int DISCARDS_MAX = 4096;

    private final int socket;

    private ChangeSubscription(int socket, int group) throws LinuxException {
        this.socket = socket;
        try {
            Netlink.subscribe(socket, 1 << (group - 1));
        } catch (LinuxException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    /** Subscribes to the nftables ruleset. */
    public static ChangeSubscription toRuleset() throws LinuxException {
        return new ChangeSubscription(Netlink.openNetfilter(), NFNLGRP_NFTABLES);
    }

    /** Subscribes to the network interfaces. */
    public static ChangeSubscription toInterfaces() throws LinuxException {
        return new ChangeSubscription(Netlink.open(), RTNLGRP_LINK);
    }

    /** Discards the pending notifications. After an overflow or in a flood, some remain for the next call. */
    public void clear() throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            int left = DISCARDS_MAX;
            while (left > 0 && Libc.recvNonBlocking(socket, buffer).isPresent()) {
                left--;
            }
        } catch (LinuxException failed) {
            if (failed.errno() != Errno.ENOBUFS) {
                throw failed;
            }
        }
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
