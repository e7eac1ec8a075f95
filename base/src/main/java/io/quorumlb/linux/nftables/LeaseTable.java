package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.LeaseUpdate;
import java.util.List;

/**
 * The transactions on the nftables table of the {@linkplain LeaseUpdate lease gate}.
 */
public final class LeaseTable {
    private static final NftTable TABLE = new NftTable(LeaseUpdate.TABLE);

    private LeaseTable() {}

    /** Returns whether the table exists; false on a kernel without nftables. */
    public static boolean isLoaded() throws LinuxException {
        return TABLE.exists();
    }

    /** Removes the table if it exists, which ends the lease. */
    public static void remove() throws LinuxException {
        if (isLoaded()) {
            TABLE.remove();
        }
    }

    /** Starts new clocks, which no rule uses yet. It first replaces a table that is missing, altered or full. */
    static void addClocks(NftReader reader, LeaseUpdate.Clocks clocks) throws LinuxException {
        List<NftChain> closed = List.of(LeaseRules.closedChain());
        List<NftElement> elements = LeaseRules.firstClocks(clocks);
        if (TABLE.hasChains(reader, closed)) {
            try {
                TABLE.add(LeaseRules.BANKS, elements);
                return;
            } catch (LinuxException failed) {
                if (failed.errno() != Errno.EEXIST && failed.errno() != Errno.ENFILE) {
                    throw failed;
                }
            }
        }
        TABLE.load(closed, "loading nftables table " + TABLE.name());
        TABLE.add(LeaseRules.BANKS, elements);
    }

    /** Atomically replaces the rules and confirms one of their banks. */
    static void install(LeaseRules rules, LeaseRules.Bank bank) throws LinuxException {
        TABLE.replaceRules(rules.chain(), rules.literals(), LeaseRules.BANKS, rules.confirmation(bank));
    }

    /** Returns true if the table is active and has exactly these rules. */
    static boolean has(NftReader reader, LeaseRules rules) throws LinuxException {
        return TABLE.drift(reader, List.of(rules.chain())).isEmpty();
    }
}
