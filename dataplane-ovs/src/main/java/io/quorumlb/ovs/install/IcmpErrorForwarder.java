package io.quorumlb.ovs.install;

import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.IcmpError;
import io.quorumlb.ovs.pipeline.direct.DirectFlows;
import io.quorumlb.ovs.pipeline.egress.ClientRouteFlows;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.pipeline.trace.ReplySource;
import io.quorumlb.ovs.pipeline.tracking.ErrorMemberFlows;
import io.quorumlb.ovs.pipeline.tunnel.TunnelFlows;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Forwards ICMP errors about a VIP's packets to the member that sent them, and errors about a client's packets to the
 * client. An error can arrive at any node, because its outer source address is a router's and so it hashes differently
 * from the connection. Every node finds the same member.
 */
final class IcmpErrorForwarder {
    private IcmpErrorForwarder() {}

    /**
     * Returns the frames that forward an error; none if it does not concern traffic through this node.
     *
     * @param port input port
     * @param frame the received frame
     * @param intent the installed intent
     */
    static List<OutgoingFrame> forward(int port, byte[] frame, SwitchIntent intent) {
        boolean toVip = IcmpError.parse(frame)
                .filter(error ->
                        intent.listeners().stream().map(ServedListener::vip).anyMatch(error.sender()::equals))
                .isPresent();
        if (toVip) {
            return toMembers(frame, intent);
        }
        boolean fromSegment = intent.segments().values().stream()
                .anyMatch(segment -> segment.port().number() == port);
        return fromSegment ? toClient(frame, intent) : List.of();
    }

    /**
     * Translates a member's error about a probe of its VIP, such as port unreachable, for the host's socket. The switch
     * has already written the stand-in address into the error's source.
     */
    static Optional<OutgoingFrame> toProber(byte[] frame, SwitchPort host) {
        MacAddress mac = host.mac();
        return IcmpError.parse(frame)
                .flatMap(error -> error.onBehalfOf(mac, mac, error.reporter(), error.receiverPort()))
                .flatMap(IcmpError::parse)
                .flatMap(error -> error.toSender(
                        mac, mac, ProbeNetwork.host(error.sender().family()).address(), error.senderPort()))
                .map(translated -> new OutgoingFrame(translated, List.of(new Action.Output(host.number()))));
    }

    /**
     * Translates an error from a member, or from a router in front of it, which quotes the client's packet with the
     * member's address. If several listeners lead to that member port, the client gets one error per VIP and ignores
     * those about connections that it does not have.
     */
    private static List<OutgoingFrame> toClient(byte[] frame, SwitchIntent intent) {
        return IcmpError.parse(frame).stream()
                .flatMap(error ->
                        ReplySource.of(intent, error.protocol(), error.receiver(), error.receiverPort()).stream()
                                .flatMap(vip -> ClientRouteFlows.natHop(intent, vip.address(), error.sender())
                                        .flatMap(hop -> error.onBehalfOf(
                                                        hop.port().mac(), hop.mac(), vip.address(), vip.port())
                                                .map(translated -> new OutgoingFrame(
                                                        translated,
                                                        List.of(new Action.Output(
                                                                hop.port().number())))))
                                        .stream()))
                .toList();
    }

    /**
     * Returns frames for the members that may have sent the quoted packet: the slot's owner and, during a handover, the
     * previous owner. A member ignores errors about connections that it does not have.
     */
    private static List<OutgoingFrame> toMembers(byte[] frame, SwitchIntent intent) {
        return IcmpError.parse(frame).stream()
                .flatMap(error -> toMembers(error, PacketPath.candidates(intent, clientTuple(error)), intent))
                .toList();
    }

    /**
     * Returns the packet-out that looks an error up in the connection table, which may know another member than the
     * slot tables. The switch returns it for {@link #toRecordedMember}.
     */
    static Optional<OutgoingFrame> lookUp(byte[] frame, SwitchIntent intent) {
        return IcmpError.parse(frame)
                .filter(error -> intent.replication().isPresent()
                        && (error.protocol() == Tuple.TCP || error.protocol() == Tuple.UDP)
                        && listener(intent, error).isPresent())
                .map(error -> new OutgoingFrame(frame, ErrorMemberFlows.lookUp(intent, error.receiverPort())));
    }

    /** Returns the frame for the member that an error's entry names, unless {@link #forward} has covered it. */
    static List<OutgoingFrame> toRecordedMember(byte[] frame, int member, SwitchIntent intent) {
        return IcmpError.parse(frame)
                .filter(error ->
                        !PacketPath.candidates(intent, clientTuple(error)).contains(member))
                .stream()
                .flatMap(error -> toMembers(error, List.of(member), intent))
                .toList();
    }

    private static Tuple clientTuple(IcmpError error) {
        boolean ports = Tuple.hasPorts(error.protocol());
        return new Tuple(
                error.receiver(),
                error.sender(),
                error.protocol(),
                ports ? error.receiverPort() : 0,
                ports ? error.senderPort() : 0);
    }

    /** Returns the listener of the client's packets. Conntrack translates the errors of source NAT. */
    private static Optional<ServedListener> listener(SwitchIntent intent, IcmpError error) {
        OptionalInt id = PacketPath.predicted(intent, clientTuple(error)).listener();
        return intent.listeners().stream()
                .filter(listener -> id.equals(OptionalInt.of(listener.id())))
                .filter(listener ->
                        intent.forwardingOf(listener) != Forwarding.SOURCE_NAT || intent.returnsDirectly(listener))
                .findFirst();
    }

    private static Stream<OutgoingFrame> toMembers(IcmpError error, Collection<Integer> members, SwitchIntent intent) {
        return listener(intent, error).stream()
                .flatMap(listener -> intent.pools().stream()
                        .filter(pool -> listener.reaches(pool.id()) && pool.forwarding() != Forwarding.SOURCE_NAT)
                        .flatMap(pool -> pool.members().stream()
                                .filter(member -> members.contains(member.id()))
                                .flatMap(member -> frameForMember(intent, listener, pool, member, error).stream())));
    }

    private static Optional<OutgoingFrame> frameForMember(
            SwitchIntent intent, ServedListener listener, ServedPool pool, ServedMember member, IcmpError error) {
        SegmentPort segment = intent.segments().get(member.segment());
        if (segment == null) {
            return Optional.empty();
        }
        // The member of a direct or tunnel pool sent the quoted packet from the VIP.
        boolean direct = pool.forwarding().returnsDirectly();
        IpAddress sender = direct ? error.sender() : member.address();
        int senderPort = direct ? error.senderPort() : memberPort(listener, member, error);
        List<Action> output = List.of(new Action.Output(segment.port().number()));
        boolean onNode = pool.forwarding() == Forwarding.DIRECT
                && member.mac().filter(segment::isNode).isPresent();
        List<Action> delivery = onNode ? List.of(DirectFlows.MARK_BALANCED, output.getFirst()) : output;
        return member.mac()
                .filter(_ -> !onNode || error.ttl() > BalancedPackets.TTL)
                .flatMap(mac -> error.toSender(segment.port().mac(), mac, sender, senderPort))
                .map(frame -> new OutgoingFrame(
                        frame,
                        pool.forwarding() == Forwarding.TUNNEL
                                ? TunnelFlows.send(listener.id(), member.id())
                                : delivery));
    }

    /** Returns the port that the member serves the listener on. */
    private static int memberPort(ServedListener listener, ServedMember member, IcmpError error) {
        return listener.traffic() instanceof Traffic.Ports(var _, PortRange(int first, int last), var memberPort)
                        && first == last
                ? memberPort.orElse(member.port())
                : error.senderPort();
    }
}
