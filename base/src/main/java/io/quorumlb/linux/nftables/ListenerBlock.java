package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nftables table that drops the requests to some listeners before the kernel datapath receives them. Unlike a
 * flow, it takes effect while {@code ovs-vswitchd} is dead or hung.
 *
 * @param ports the interfaces of the bridge's ports; those that do not exist are left out
 * @param rules the listeners of the affected VIPs, in any order
 */
public record ListenerBlock(SortedSet<String> ports, List<ListenerRule> rules) {
    private static final String NAME = "quorumlb_lease";
    private static final NftTable TABLE = new NftTable(NAME);
    private static final int PRIORITY = -400;

    public ListenerBlock {
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        rules = rules.stream().sorted(ListenerRule.MOST_SPECIFIC_FIRST).toList();
    }

    /** Atomically replaces the table, unless it has this content. */
    public void ensureLoaded() throws LinuxException {
        SortedSet<String> existing = SlotMarkRule.existing(ports);
        List<NftChain> chains = existing.isEmpty()
                ? List.of()
                : List.of(new NftChain(
                        "to_switch",
                        existing,
                        PRIORITY,
                        NftChain.ACCEPT,
                        rules.stream()
                                .map(rule -> rule.expressions(NftExpression.drop()))
                                .toList()));
        if (!TABLE.drift(chains).isEmpty()) {
            TABLE.load(chains, "loading nftables table " + NAME);
        }
    }

    /** Returns whether the table exists; false on a kernel without nftables. */
    public static boolean isLoaded() throws LinuxException {
        return TABLE.exists();
    }

    /** Removes the table if it exists. */
    public static void remove() throws LinuxException {
        if (isLoaded()) {
            TABLE.remove();
        }
    }
}
