package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
public record ListenerBlock(SortedSet<String> ports, List<Rule> rules) {
    private static final String NAME = "quorumlb_lease";
    private static final NftTable TABLE = new NftTable(NAME);
    private static final int PRIORITY = -400;
    private static final int REGISTER = 0;
    private static final Comparator<Rule> MOST_SPECIFIC_FIRST = Comparator.comparing(
                    (Rule rule) -> rule.traffic().transport().isEmpty())
            .thenComparingInt(rule ->
                    rule.traffic().ports().last() - rule.traffic().ports().first());

    /**
     * One listener.
     *
     * @param blocked false for a listener that only keeps its packets from a less specific rule
     */
    public record Rule(IpAddress vip, Traffic traffic, boolean blocked) {}

    public ListenerBlock {
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        rules = rules.stream().sorted(MOST_SPECIFIC_FIRST).toList();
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
                        rules.stream().map(ListenerBlock::expressions).toList()));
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

    private static List<NftExpression> expressions(Rule rule) {
        boolean ipv4 = rule.vip().family() == IpFamily.IPV4;
        byte[] vip = rule.vip().bytes();
        List<NftExpression> all = new ArrayList<>(List.of(
                NftExpression.loadMeta(NftExpression.META_PROTOCOL, REGISTER),
                NftExpression.require(REGISTER, twoBytes(ipv4 ? 0x0800 : 0x86dd)),
                NftExpression.loadPayload(NftExpression.NETWORK_HEADER, ipv4 ? 16 : 24, vip.length, REGISTER),
                NftExpression.require(REGISTER, vip)));
        rule.traffic().transport().ifPresent(protocol -> {
            PortRange ports = rule.traffic().ports();
            all.add(NftExpression.loadMeta(NftExpression.META_L4PROTO, REGISTER));
            all.add(NftExpression.require(REGISTER, new byte[] {(byte) protocol.number()}));
            all.add(NftExpression.loadPayload(NftExpression.TRANSPORT_HEADER, 2, 2, REGISTER));
            all.addAll(NftExpression.requireBetween(REGISTER, twoBytes(ports.first()), twoBytes(ports.last())));
        });
        all.add(rule.blocked() ? NftExpression.drop() : NftExpression.accept());
        return all;
    }

    private static byte[] twoBytes(int value) {
        return new byte[] {(byte) (value >>> 8), (byte) value};
    }
}
