package io.quorumlb.contracts;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.simulated.ovs.Packet;
import java.util.HexFormat;

/** The dummy port p1 of a real switch. */
final class DummyPort {
    private DummyPort() {}

    /** Makes the port receive a TCP or UDP packet. */
    static void receive(PrivateSwitch ovs, Packet packet) {
        var frame = new TransportFrame(
                packet.destinationMac(),
                packet.sourceMac(),
                packet.source(),
                packet.destination(),
                (int) packet.get(Field.IP_PROTO),
                packet.sourcePort(),
                packet.destinationPort());
        ovs.appctl("netdev-dummy/receive", "p1", HexFormat.of().formatHex(frame.bytes(packet.tcpHeader())));
    }
}
