package io.quorumlb.ovs.install;

import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.IcmpError;
import io.quorumlb.ovs.pipeline.PacketPath;
import io.quorumlb.ovs.pipeline.ReplySource;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Hands ICMP errors about packets of VIPs to the members that have sent them, and those about packets of clients to the clients. An error
 * may come to any node: its outer addresses are a router's, so it takes another way than the connection. Every node finds the same member.
 */
final class ErrorForwarding {
    private ErrorForwarding() {}

    /**
     * Returns the frames that pass an error on; none if it is about nothing that passes this node.
     *
     * @param port by which it came in
     * @param frame as it came in
     * @param intent by which the switch forwards
     */
    static List<OutgoingFrame> passedOn(int port, byte[] frame, SwitchIntent intent) {
        return port == intent.uplink().number() ? toMembers(frame, intent) : toClient(frame, intent);
    }

    /**
     * A member, or a router on the way to it, knows the client's packet with the member's address. Where several listeners lead there the
     * client is told in the name of each, and passes over what is about a connection that it does not have.
     */
    private static List<OutgoingFrame> toClient(byte[] frame, SwitchIntent intent) {
        return IcmpError.parse(frame).stream()
                .flatMap(error ->
                        ReplySource.of(intent, error.protocol(), error.receiver(), error.receiverPort()).stream()
                                .flatMap(vip -> intent
                                        .nextHop(vip.address().family())
                                        .flatMap(router -> error.inNameOf(
                                                intent.uplink().mac(), router, vip.address(), vip.port()))
                                        .stream()))
                .map(told -> new OutgoingFrame(
                        told, List.of(new Action.Output(intent.uplink().number()))))
                .toList();
    }

    /**
     * Returns the frames for the members that may have sent the packet: the owner of the connection's slot, and its elder while it changes
     * hands. A member passes over what is about a connection that it does not have. Empty if the error is about nothing that a member here
     * has sent.
     */
    private static List<OutgoingFrame> toMembers(byte[] frame, SwitchIntent intent) {
        return IcmpError.parse(frame).stream()
                .flatMap(error -> {
                    // The way of the client's packets.
                    PacketPath path = PacketPath.predicted(intent, client(error));
                    return members(intent, path).flatMap(member -> told(intent, path, member, error).stream());
                })
                .toList();
    }

    private static Tuple client(IcmpError error) {
        boolean ports = Tuple.hasPorts(error.protocol());
        return new Tuple(
                error.receiver(),
                error.sender(),
                error.protocol(),
                ports ? error.receiverPort() : 0,
                ports ? error.senderPort() : 0);
    }

    private static Stream<ServedMember> members(SwitchIntent intent, PacketPath path) {
        return intent.pool(path.pool().orElse(0)).stream()
                .flatMap(pool -> pool.members().stream().filter(member -> hasSlot(pool, member.id(), path)));
    }

    private static boolean hasSlot(ServedPool pool, int member, PacketPath path) {
        if (path.slot().isEmpty() || path.failsOpen()) {
            return path.member().equals(OptionalInt.of(member));
        }
        int slot = path.slot().getAsInt();
        return pool.table().owner(slot) == member
                || pool.handover()
                        .filter(handover -> handover.elder(slot) == member)
                        .isPresent();
    }

    private static Optional<OutgoingFrame> told(
            SwitchIntent intent, PacketPath path, ServedMember member, IcmpError error) {
        SegmentPort segment = intent.segments().get(member.segment());
        if (segment == null) {
            return Optional.empty();
        }
        return member.mac()
                .flatMap(mac ->
                        error.toSender(segment.port().mac(), mac, member.address(), port(intent, path, member, error)))
                .map(frame -> new OutgoingFrame(
                        frame, List.of(new Action.Output(segment.port().number()))));
    }

    /** Returns the port that the member serves the listener on. */
    private static int port(SwitchIntent intent, PacketPath path, ServedMember member, IcmpError error) {
        return intent.listeners().stream()
                .filter(listener -> path.listener().equals(OptionalInt.of(listener.id())))
                .map(ServedListener::traffic)
                .filter(traffic ->
                        traffic instanceof Traffic.Ports(var _, PortRange(int first, int last), var _) && first == last)
                .map(traffic -> ((Traffic.Ports) traffic).memberPort().orElse(member.port()))
                .findFirst()
                .orElse(error.senderPort());
    }
}
