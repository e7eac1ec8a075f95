package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nftables table that removes the TCP timestamp option from the repeated SYNs to some listeners. A first SYN stays as it
 * is, because without timestamps a client cannot reuse its ports, and a SYN cookie cannot hold options. It needs Linux 5.18.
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

    private static final int SEQUENCE_NUMBER = 4;

    /** The sequence numbers of recent SYNs. A client repeats a SYN within 3 s. If the set is full, SYNs stay as they are. */
    private static final NftSet SEEN =
            new NftSet("seen", List.of(NftSet.KeyPart.TCP_SEQUENCE), 1 << 18, Duration.ofSeconds(4));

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
                rules.stream().flatMap(TimestampRemoval::rulesOf).toList()));
        if (!TABLE.drift(chains).isEmpty()) {
            TABLE.load(List.of(SEEN), chains, "loading nftables table " + NAME);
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

    private static Stream<List<NftExpression>> rulesOf(ListenerRule rule) {
        NftExpression sequence =
                NftExpression.loadPayload(NftExpression.TRANSPORT_HEADER, SEQUENCE_NUMBER, Integer.BYTES, REGISTER);
        return Stream.of(
                forSyn(
                        rule,
                        sequence,
                        NftExpression.requireIn(SEEN, REGISTER),
                        NftExpression.removeTcpOption(TIMESTAMP_OPTION)),
                forSyn(rule, sequence, NftExpression.add(SEEN, REGISTER), NftExpression.accept()));
    }

    /** The flags come first, because few packets are SYNs. */
    private static List<NftExpression> forSyn(ListenerRule rule, NftExpression... action) {
        List<NftExpression> all = new ArrayList<>(List.of(
                NftExpression.loadPayload(NftExpression.TRANSPORT_HEADER, FLAGS_WORD, Integer.BYTES, REGISTER),
                NftExpression.and(REGISTER, asLoaded(SYN | ACK)),
                NftExpression.require(REGISTER, NftExpression.hostOrder(asLoaded(SYN)))));
        all.addAll(rule.expressions(action));
        return all;
    }

    /** Returns the value of a register into which a packet's word was loaded. */
    private static int asLoaded(int word) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? word : Integer.reverseBytes(word);
    }
}
