package io.quorumlb.linux.nftables;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The requests of one listener, in an nftables chain.
 *
 * @param selected false for a listener that only keeps its packets from a less specific rule
 */
public record ListenerRule(IpAddress vip, Traffic traffic, boolean selected) {
    static final Comparator<ListenerRule> MOST_SPECIFIC_FIRST = Comparator.comparing(
                    (ListenerRule rule) -> rule.traffic().transport().isEmpty())
            .thenComparingInt(rule ->
                    rule.traffic().ports().last() - rule.traffic().ports().first());

    private static final int REGISTER = 0;

    /** Returns the rule that applies an action to the requests of a selected listener, and accepts those of another. */
    List<NftExpression> expressions(NftExpression... action) {
        boolean ipv4 = vip.family() == IpFamily.IPV4;
        byte[] address = vip.bytes();
        List<NftExpression> all = new ArrayList<>(List.of(
                NftExpression.loadMeta(NftExpression.META_PROTOCOL, REGISTER),
                NftExpression.require(REGISTER, twoBytes(ipv4 ? 0x0800 : 0x86dd)),
                NftExpression.loadPayload(NftExpression.NETWORK_HEADER, ipv4 ? 16 : 24, address.length, REGISTER),
                NftExpression.require(REGISTER, address)));
        traffic.transport().ifPresent(protocol -> {
            PortRange ports = traffic.ports();
            all.add(NftExpression.loadMeta(NftExpression.META_L4PROTO, REGISTER));
            all.add(NftExpression.require(REGISTER, new byte[] {(byte) protocol.number()}));
            all.add(NftExpression.loadPayload(NftExpression.TRANSPORT_HEADER, 2, 2, REGISTER));
            all.addAll(NftExpression.requireBetween(REGISTER, twoBytes(ports.first()), twoBytes(ports.last())));
        });
        all.addAll(selected ? List.of(action) : List.of(NftExpression.accept()));
        return all;
    }

    private static byte[] twoBytes(int value) {
        return new byte[] {(byte) (value >>> 8), (byte) value};
    }
}
