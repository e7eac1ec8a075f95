package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import java.util.List;

/** One of our nftables tables in the netdev family. It is always written as a whole, in one transaction. */
record NftTable(String name) {
    private static final int NFPROTO_NETDEV = 5;
    private static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    private static final int NFNL_MSG_BATCH_END = 0x11;
    private static final int NFT_MSG_NEWTABLE = 0;
    private static final int NFT_MSG_GETTABLE = 1;
    private static final int NFT_MSG_DELTABLE = 2;
    private static final int NFT_MSG_NEWCHAIN = 3;
    private static final int NFT_MSG_GETCHAIN = 4;
    private static final int NFT_MSG_NEWRULE = 6;
    private static final int NFT_MSG_GETRULE = 7;
    private static final int NFT_MSG_NEWSET = 9;
    private static final int NFTA_TABLE_FLAGS = 2;
    private static final int NFT_TABLE_F_DORMANT = 1;
    private static final int NLM_F_APPEND = 0x800;
    private static final int CREATE = NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_ACK;
    private static final int EINVAL = 22;
    private static final int EPROTONOSUPPORT = 93;

    /** NFTA_TABLE_NAME, NFTA_CHAIN_TABLE, NFTA_RULE_TABLE and NFTA_SET_TABLE. */
    private static final int TABLE_NAME = 1;

    /**
     * Atomically replaces the table.
     *
     * @param operation names the request in an error
     */
    void load(List<NftChain> chains, String operation) throws LinuxException {
        load(List.of(), chains, operation);
    }

    /** Atomically replaces a table whose rules use sets. The sets start empty. */
    void load(List<NftSet> sets, List<NftChain> chains, String operation) throws LinuxException {
        replacement(sets, chains).executeNetfilter(operation);
    }

    /** Returns the transaction that {@link #load} sends. */
    NetlinkBatch replacement(List<NftChain> chains) {
        return replacement(List.of(), chains);
    }

    private NetlinkBatch replacement(List<NftSet> sets, List<NftChain> chains) {
        NetlinkBatch batch = message(beginByDeleting(), NFT_MSG_NEWTABLE, CREATE);
        for (int id = 0; id < sets.size(); id++) {
            sets.get(id).write(message(batch, NFT_MSG_NEWSET, CREATE), id);
        }
        for (NftChain chain : chains) {
            chain.write(message(batch, NFT_MSG_NEWCHAIN, CREATE));
            chain.rules()
                    .forEach(rule -> chain.writeRule(message(batch, NFT_MSG_NEWRULE, CREATE | NLM_F_APPEND), rule));
        }
        return end(batch);
    }

    /** Removes the table if it exists. */
    void remove() throws LinuxException {
        end(beginByDeleting()).executeNetfilter("removing nftables table " + name);
    }

    /** Returns whether the table exists; false on a kernel without nftables. */
    boolean exists() throws LinuxException {
        try {
            return !read(NFT_MSG_GETTABLE, NetlinkBatch.NLM_F_ACK).isEmpty();
        } catch (LinuxException error) {
            if (!meansNoTable(error)) {
                throw error;
            }
            return false;
        }
    }

    /** A kernel without nfnetlink rejects the socket; one without nf_tables rejects the query as invalid. */
    static boolean meansNoTable(LinuxException error) {
        return error.errno() == Errno.ENOENT || error.errno() == EPROTONOSUPPORT || error.errno() == EINVAL;
    }

    /** Reads the table back and describes its difference from these chains; empty if there is none. */
    String drift(List<NftChain> chains) throws LinuxException {
        List<NetlinkAttributes> table = read(NFT_MSG_GETTABLE, NetlinkBatch.NLM_F_DUMP);
        if (table.isEmpty()) {
            return "the table is missing";
        }
        if ((table.getFirst().networkNumber(NFTA_TABLE_FLAGS) & NFT_TABLE_F_DORMANT) != 0) {
            return "the table is dormant";
        }
        List<NetlinkAttributes> found = read(NFT_MSG_GETCHAIN, NetlinkBatch.NLM_F_DUMP);
        List<NetlinkAttributes> rules = read(NFT_MSG_GETRULE, NetlinkBatch.NLM_F_DUMP);
        for (NftChain chain : chains) {
            if (found.stream().noneMatch(chain::matches)) {
                return "chain %s is missing or altered".formatted(chain.name());
            }
            if (!chain.matchesRules(rules)) {
                return "the rules of chain %s are missing or altered".formatted(chain.name());
            }
        }
        return found.size() == chains.size() ? "" : "the table has an extra chain";
    }

    private List<NetlinkAttributes> read(int type, int flags) throws LinuxException {
        NetlinkBatch request = message(new NetlinkBatch(), type, flags);
        return NetlinkDump.read("reading nftables table " + name, request, Netlink.openNetfilter()).stream()
                .map(message -> NetlinkAttributes.of(message, Netlink.NFGENMSG_BYTES))
                .filter(object -> object.text(TABLE_NAME).equals(name))
                .toList();
    }

    /** Creating the table beforehand makes the deletion succeed even if it is missing. */
    private NetlinkBatch beginByDeleting() {
        var batch = new NetlinkBatch().message(NFNL_MSG_BATCH_BEGIN, 0).bytes(0, 0, 0, NFNL_SUBSYS_NFTABLES);
        return message(message(batch, NFT_MSG_NEWTABLE, CREATE), NFT_MSG_DELTABLE, NetlinkBatch.NLM_F_ACK);
    }

    private static NetlinkBatch end(NetlinkBatch batch) {
        return batch.message(NFNL_MSG_BATCH_END, 0).bytes(0, 0, 0, NFNL_SUBSYS_NFTABLES);
    }

    private NetlinkBatch message(NetlinkBatch batch, int type, int flags) {
        return batch.message(NFNL_SUBSYS_NFTABLES << 8 | type, flags)
                .bytes(NFPROTO_NETDEV, 0, 0, 0)
                .attribute(TABLE_NAME, name);
    }
}
