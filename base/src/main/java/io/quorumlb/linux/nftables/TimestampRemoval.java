package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nftables table that removes the TCP timestamp option from the SYNs to some listeners, so that their connections use
 * none. It needs Linux 5.18.
 *
 * @param ports the interfaces of the bridge's ports; those that do not exist are left out
 * @param rules the TCP listeners of the affected VIPs, in any order
 */
public record TimestampRemoval(SortedSet<String> ports, List<ListenerRule> rules) {
    private static final String NAME = "quorumlb_timestamps";
    private static final NftTable TABLE = new NftTable(NAME);
    private static final int PRIORITY = 400;
    private static final int REGISTER = 0;
    private static final int TIMESTAMP_OPTION = 8;

    /** The offset of the TCP header's word with the flags. */
    private static final int FLAGS_WORD = 12;

    private static final int SYN = 0x02 << 16;
    private static final int ACK = 0x10 << 16;

    public TimestampRemoval {
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        rules = rules.stream().sorted(ListenerRule.MOST_SPECIFIC_FIRST).toList();
    }

    /** Atomically replaces the table, unless it has this content. Without rules it removes the table. */
    public void ensureLoaded() throws LinuxException {
        SortedSet<String> existing = SlotMarkRule.existing(ports);
        if (existing.isEmpty() || rules.isEmpty()) {
            remove();
            return;
        }
        List<NftChain> chains = List.of(new NftChain(
                "to_switch",
                existing,
                PRIORITY,
                NftChain.ACCEPT,
                rules.stream().map(TimestampRemoval::expressions).toList()));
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

    /** The flags come first, because few packets are SYNs. */
    private static List<NftExpression> expressions(ListenerRule rule) {
        List<NftExpression> all = new ArrayList<>(List.of(
                NftExpression.loadPayload(NftExpression.TRANSPORT_HEADER, FLAGS_WORD, Integer.BYTES, REGISTER),
                NftExpression.and(REGISTER, asLoaded(SYN | ACK)),
                NftExpression.require(REGISTER, NftExpression.hostOrder(asLoaded(SYN)))));
        all.addAll(rule.expressions(NftExpression.removeTcpOption(TIMESTAMP_OPTION), NftExpression.accept()));
        return all;
    }

    /** Returns the value of a register into which a packet's word was loaded. */
    private static int asLoaded(int word) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? word : Integer.reverseBytes(word);
    }
}
