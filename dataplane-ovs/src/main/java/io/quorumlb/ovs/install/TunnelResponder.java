package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.Ipv4Fragmenter;
import io.quorumlb.ovs.packet.RejectResponder;
import io.quorumlb.ovs.pipeline.tunnel.TunnelFlows;
import java.util.List;

/** Handles the packets of tunnels that reach the controller. */
final class TunnelResponder {
    private TunnelResponder() {}

    /** Does what a router does with a packet above the MTU: fragments it if it may, and otherwise tells the sender. */
    static List<OutgoingFrame> tooBig(IncomingFrame packet) {
        int mtu = TunnelFlows.innerMtu(packet.register(TunnelFlows.SIZE));
        List<byte[]> fragments = Ipv4Fragmenter.split(packet.frame(), mtu);
        if (!fragments.isEmpty()) {
            List<Action> send = TunnelFlows.send(packet.register(Field.REG3), packet.register(Field.REG2));
            return fragments.stream()
                    .map(fragment -> new OutgoingFrame(fragment, send))
                    .toList();
        }
        return RejectResponder.tooBig(packet.frame(), mtu).stream()
                .map(frame -> new OutgoingFrame(frame, List.of(new Action.Output(packet.port()))))
                .toList();
    }

    /** Marks a response to overflow as overflow, so that the switch does not send it back to the other cluster. */
    static PacketInResponse asOverflow(IncomingFrame packet, PacketInResponse response) {
        Action mark = new Action.SetField(Field.TUN_DST, packet.register(Field.TUN_DST));
        return switch (response) {
            case OutgoingFrame frame -> frame.after(mark);
            case PacketInResponse.Reinject(int port, OutgoingFrame frame) ->
                new PacketInResponse.Reinject(port, frame.after(mark));
            case PacketInResponse.FlushConnection flush -> flush;
        };
    }
}
