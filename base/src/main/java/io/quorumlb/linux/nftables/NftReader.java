package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import java.util.List;

/**
 * A socket for nftables queries, opened on demand. A query takes no lock, but closing the socket waits for any program's
 * running transaction. Not thread-safe.
 */
final class NftReader implements AutoCloseable {
    private static final int NFT_MSG_GETGEN = 16;
    private static final int NFTA_GEN_ID = 1;
    private static final int CLOSED = -1;

    private int socket = CLOSED;

    /** Returns the ruleset's generation, which every transaction in this network namespace changes. */
    int generation() throws LinuxException {
        String operation = "reading the nftables generation";
        NetlinkBatch request = new NetlinkBatch()
                .message(NftTable.NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETGEN, NetlinkBatch.NLM_F_ACK)
                .bytes(Netlink.AF_UNSPEC, 0, 0, 0);
        return read(operation, request).stream()
                .findFirst()
                .orElseThrow(() -> new LinuxException(operation, Errno.EPROTO))
                .networkNumber(NFTA_GEN_ID);
    }

    /** Returns the objects in the response to a request. */
    List<NetlinkAttributes> read(String operation, NetlinkBatch request) throws LinuxException {
        if (socket == CLOSED) {
            socket = Netlink.openNetfilter();
        }
        try {
            return NetlinkDump.query(operation, request, socket).stream()
                    .map(message -> NetlinkAttributes.of(message, Netlink.NFGENMSG_BYTES))
                    .toList();
        } catch (LinuxException failed) {
            close();
            throw failed;
        }
    }

    @Override
    public void close() throws LinuxException {
        int open = socket;
        socket = CLOSED;
        if (open != CLOSED) {
            Libc.close(open);
        }
    }
}
