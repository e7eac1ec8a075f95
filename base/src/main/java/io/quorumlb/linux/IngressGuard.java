package io.quorumlb.linux;

import java.util.Collection;

/**
 * Our nftables table, which drops everything that the guarded interfaces receive before it reaches the kernel's network
 * stack. Packet sockets still see the frames. {@code nft list table netdev quorumlb_guard} shows the table.
 */
public final class IngressGuard {
    private static final String TABLE = "quorumlb_guard";
    private static final int NFPROTO_NETDEV = 5;
    private static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    private static final int NFNL_MSG_BATCH_END = 0x11;
    private static final int NFT_MSG_NEWTABLE = NFNL_SUBSYS_NFTABLES << 8;
    private static final int NFT_MSG_GETTABLE = NFNL_SUBSYS_NFTABLES << 8 | 1;
    private static final int NFT_MSG_DELTABLE = NFNL_SUBSYS_NFTABLES << 8 | 2;
    private static final int NFTA_TABLE_NAME = 1;
    private static final int NFTA_CHAIN_TABLE = 1;
    private static final int NFTA_CHAIN_NAME = 3;
    private static final int NFTA_CHAIN_HOOK = 4;
    private static final int NFTA_CHAIN_POLICY = 5;
    private static final int NFTA_CHAIN_TYPE = 7;
    private static final int NFTA_HOOK_HOOKNUM = 1;
    private static final int NFTA_HOOK_PRIORITY = 2;
    private static final int NFTA_HOOK_DEVS = 4;
    private static final int NFTA_DEVICE_NAME = 1;
    private static final int NF_NETDEV_INGRESS = 0;
    private static final int NF_DROP = 0;
    private static final int HOOK_PRIORITY = -500;
    private static final int ENOENT = 2;
    private static final int EINVAL = 22;
    private static final int EPROTONOSUPPORT = 93;

    private IngressGuard() {}

    /**
     * Atomically replaces the table so that it guards exactly these interfaces.
     *
     * @throws LinuxException if an interface does not exist, or the kernel rejects the request
     */
    public static void load(Collection<String> interfaces) throws LinuxException {
        NetlinkBatch batch = begin();
        table(batch, NFT_MSG_NEWTABLE);
        message(batch, Netlink.NFT_NEWCHAIN, NetlinkBatch.NLM_F_CREATE)
                .attribute(NFTA_CHAIN_TABLE, TABLE)
                .attribute(NFTA_CHAIN_NAME, "ingress")
                .nested(
                        NFTA_CHAIN_HOOK,
                        () -> batch.networkAttribute(NFTA_HOOK_HOOKNUM, NF_NETDEV_INGRESS)
                                .networkAttribute(NFTA_HOOK_PRIORITY, HOOK_PRIORITY)
                                .nested(
                                        NFTA_HOOK_DEVS,
                                        () -> interfaces.forEach(name -> batch.attribute(NFTA_DEVICE_NAME, name))))
                .networkAttribute(NFTA_CHAIN_POLICY, NF_DROP)
                .attribute(NFTA_CHAIN_TYPE, "filter");
        commit(batch, "loading the ingress guard of " + String.join(", ", interfaces));
    }

    /**
     * Returns whether the table exists; false on a kernel without nftables.
     *
     * @throws LinuxException if the kernel rejects the query
     */
    public static boolean isLoaded() throws LinuxException {
        try {
            message(new NetlinkBatch(), NFT_MSG_GETTABLE, 0)
                    .attribute(NFTA_TABLE_NAME, TABLE)
                    .executeNetfilter("reading the ingress guard");
            return true;
        } catch (LinuxException error) {
            if (!meansNoTable(error)) {
                throw error;
            }
            return false;
        }
    }

    /** A kernel without nfnetlink rejects the socket; one without nf_tables rejects the query as invalid. */
    static boolean meansNoTable(LinuxException error) {
        return error.errno() == ENOENT || error.errno() == EPROTONOSUPPORT || error.errno() == EINVAL;
    }

    /** Removes the table if it exists. */
    public static void remove() throws LinuxException {
        commit(begin(), "removing the ingress guard");
    }

    /**
     * Starts an atomic batch that first deletes the table. Creating it beforehand makes the deletion succeed even if it
     * is missing.
     */
    private static NetlinkBatch begin() {
        var batch = new NetlinkBatch();
        batch.message(NFNL_MSG_BATCH_BEGIN, 0).bytes(0, 0, 0, NFNL_SUBSYS_NFTABLES);
        table(batch, NFT_MSG_NEWTABLE);
        table(batch, NFT_MSG_DELTABLE);
        return batch;
    }

    private static void commit(NetlinkBatch batch, String operation) throws LinuxException {
        batch.message(NFNL_MSG_BATCH_END, 0)
                .bytes(0, 0, 0, NFNL_SUBSYS_NFTABLES)
                .executeNetfilter(operation);
    }

    private static void table(NetlinkBatch batch, int type) {
        message(batch, type, type == NFT_MSG_NEWTABLE ? NetlinkBatch.NLM_F_CREATE : 0)
                .attribute(NFTA_TABLE_NAME, TABLE);
    }

    private static NetlinkBatch message(NetlinkBatch batch, int type, int flags) {
        return batch.message(type, flags | NetlinkBatch.NLM_F_ACK).bytes(NFPROTO_NETDEV, 0, 0, 0);
    }
}
