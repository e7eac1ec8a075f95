package io.quorumlb.contracts;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.simulated.ovs.Packet;

/** The dummy port p1 of a real switch. */
final class DummyPort {
    private DummyPort() {}

    /** Makes the port receive a TCP or UDP packet. */
    static void receive(PrivateSwitch ovs, Packet packet) {
        boolean tcp = packet.get(Field.IP_PROTO) == Packet.IPPROTO_TCP;
        String network = packet.isIpv6()
                ? "eth_type(0x86dd),ipv6(src=%s,dst=%s,label=0,proto=%d,tclass=0,hlimit=%d,frag=no)"
                : "eth_type(0x0800),ipv4(src=%s,dst=%s,proto=%d,tos=0,ttl=%d,frag=no)";
        ovs.appctl(
                "netdev-dummy/receive",
                "p1",
                "eth(src=%s,dst=%s),%s,%s(src=%d,dst=%d)%s"
                        .formatted(
                                packet.sourceMac(),
                                packet.destinationMac(),
                                network.formatted(
                                        packet.source(),
                                        packet.destination(),
                                        packet.get(Field.IP_PROTO),
                                        packet.get(Field.IP_TTL)),
                                tcp ? "tcp" : "udp",
                                packet.sourcePort(),
                                packet.destinationPort(),
                                tcp ? ",tcp_flags(%#x)".formatted(packet.get(Field.TCP_FLAGS)) : ""));
    }
}
