package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.util.List;
import java.util.stream.Gatherers;

/** One of our nftables tables in the netdev family. Each change is one transaction. */
record NftTable(String name) {
    private static final int NFPROTO_NETDEV = 5;
    static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    private static final int NFNL_MSG_BATCH_END = 0x11;
    private static final int NFT_MSG_NEWTABLE = 0;
    private static final int NFT_MSG_GETTABLE = 1;
    private static final int NFT_MSG_DELTABLE = 2;
    private static final int NFT_MSG_NEWCHAIN = 3;
    private static final int NFT_MSG_GETCHAIN = 4;
    private static final int NFT_MSG_NEWRULE = 6;
    private static final int NFT_MSG_GETRULE = 7;
    private static final int NFT_MSG_DELRULE = 8;
    private static final int NFT_MSG_NEWSET = 9;
    private static final int NFT_MSG_NEWSETELEM = 12;
    private static final int NFTA_TABLE_FLAGS = 2;
    private static final int NFT_TABLE_F_DORMANT = 1;
    private static final int NLM_F_APPEND = 0x800;
    private static final int CREATE = NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_ACK;
    private static final int EINVAL = 22;
    private static final int EPROTONOSUPPORT = 93;

    /** NFTA_TABLE_NAME, NFTA_CHAIN_TABLE, NFTA_RULE_TABLE and NFTA_SET_TABLE. */
    private static final int TABLE_NAME = 1;

    /** Keeps a list of elements below the 64 KiB of a netlink attribute. */
    private static final int ELEMENTS_PER_MESSAGE = 1024;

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
            writeRules(batch, chain);
        }
        return end(batch);
    }

    /**
     * Adds elements to a set, which it creates if necessary.
     *
     * @throws LinuxException with EEXIST if the set has another type, or ENFILE if it is full
     */
    void add(NftSet set, List<NftElement> elements) throws LinuxException {
        NetlinkBatch batch = begin();
        set.write(message(batch, NFT_MSG_NEWSET, CREATE), 0);
        writeElements(batch, set.name(), 0, elements);
        end(batch).executeNetfilter("adding to set %s of nftables table %s".formatted(set.name(), name));
    }

    /**
     * Atomically replaces the rules of one chain, and adds an element to a set.
     *
     * @param literals the sets of MAC addresses to which the rules refer by index
     */
    void replaceRules(NftChain chain, List<List<NftElement>> literals, NftSet set, NftElement element)
            throws LinuxException {
        NetlinkBatch batch = begin();
        writeElements(batch, set.name(), 0, List.of(element));
        chain.writeFlush(message(batch, NFT_MSG_DELRULE, NetlinkBatch.NLM_F_ACK));
        for (int id = 0; id < literals.size(); id++) {
            NftSet.writeLiteral(
                    message(batch, NFT_MSG_NEWSET, CREATE), id, literals.get(id).size());
            writeElements(batch, NftSet.LITERAL, id, literals.get(id));
        }
        writeRules(batch, chain);
        end(batch).executeNetfilter("replacing chain %s of nftables table %s".formatted(chain.name(), name));
    }

    private void writeRules(NetlinkBatch batch, NftChain chain) {
        chain.rules().forEach(rule -> chain.writeRule(message(batch, NFT_MSG_NEWRULE, CREATE | NLM_F_APPEND), rule));
    }

    private void writeElements(NetlinkBatch batch, String set, int id, List<NftElement> elements) {
        elements.stream()
                .gather(Gatherers.windowFixed(ELEMENTS_PER_MESSAGE))
                .forEach(part -> NftElement.write(message(batch, NFT_MSG_NEWSETELEM, CREATE), set, id, part));
    }

    /** Removes the table if it exists. */
    void remove() throws LinuxException {
        end(beginByDeleting()).executeNetfilter("removing nftables table " + name);
    }

    /** Returns whether the table exists; false on a kernel without nftables. */
    boolean exists() throws LinuxException {
        try (var reader = new NftReader()) {
            return !read(reader, NFT_MSG_GETTABLE, NetlinkBatch.NLM_F_ACK).isEmpty();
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
        try (var reader = new NftReader()) {
            return drift(reader, chains);
        }
    }

    String drift(NftReader reader, List<NftChain> chains) throws LinuxException {
        String drift = chainDrift(reader, chains);
        if (!drift.isEmpty()) {
            return drift;
        }
        List<NetlinkAttributes> dumped = read(reader, NFT_MSG_GETRULE, NetlinkBatch.NLM_F_DUMP);
        return chains.stream()
                .filter(chain -> !chain.matchesRules(dumped))
                .map(chain -> "the rules of chain %s are missing or altered".formatted(chain.name()))
                .findFirst()
                .orElse("");
    }

    /** Returns true if the table is active and has exactly these chains, with any rules. */
    boolean hasChains(NftReader reader, List<NftChain> chains) throws LinuxException {
        return chainDrift(reader, chains).isEmpty();
    }

    private String chainDrift(NftReader reader, List<NftChain> chains) throws LinuxException {
        List<NetlinkAttributes> table = read(reader, NFT_MSG_GETTABLE, NetlinkBatch.NLM_F_DUMP);
        if (table.isEmpty()) {
            return "the table is missing";
        }
        if ((table.getFirst().networkNumber(NFTA_TABLE_FLAGS) & NFT_TABLE_F_DORMANT) != 0) {
            return "the table is dormant";
        }
        List<NetlinkAttributes> found = read(reader, NFT_MSG_GETCHAIN, NetlinkBatch.NLM_F_DUMP);
        for (NftChain chain : chains) {
            if (found.stream().noneMatch(chain::matches)) {
                return "chain %s is missing or altered".formatted(chain.name());
            }
        }
        return found.size() == chains.size() ? "" : "the table has an extra chain";
    }

    private List<NetlinkAttributes> read(NftReader reader, int type, int flags) throws LinuxException {
        return reader.read("reading nftables table " + name, message(new NetlinkBatch(), type, flags)).stream()
                .filter(object -> object.text(TABLE_NAME).equals(name))
                .toList();
    }

    /** Creating the table beforehand makes the deletion succeed even if it is missing. */
    private NetlinkBatch beginByDeleting() {
        return message(message(begin(), NFT_MSG_NEWTABLE, CREATE), NFT_MSG_DELTABLE, NetlinkBatch.NLM_F_ACK);
    }

    private static NetlinkBatch begin() {
        return new NetlinkBatch().message(NFNL_MSG_BATCH_BEGIN, 0).bytes(0, 0, 0, NFNL_SUBSYS_NFTABLES);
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
