package io.quorumlb.ovs.install;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.SourceAddressId;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.IcmpError;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatErrorFlows;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates the ICMP errors of source NAT connections that the switch knows only from the connection table. */
final class SourceNatErrors {
    private static final int LOW_HALF = 0xffff;

    /** The pipeline writes both MAC addresses afterwards. */
    private static final MacAddress UNSET = new MacAddress(0);

    private SourceNatErrors() {}

    /** Returns the packet-out that looks up the connection of an error to a VIP with source NAT. */
    static Optional<PacketInResponse> lookUp(IncomingFrame packet, SwitchIntent intent) {
        return IcmpError.parse(packet.frame())
                .filter(error -> intent.listeners().stream()
                        .anyMatch(listener -> listener.vip().equals(error.sender())
                                && intent.forwardingOf(listener) == Forwarding.SOURCE_NAT))
                .map(error ->
                        reinject(packet, packet.frame(), SourceNatErrorFlows.findMember(intent, error.receiverPort())));
    }

    /** Returns an error as the sender of the quoted packet expects it; empty if the entry's objects are gone. */
    static Optional<PacketInResponse> translate(IncomingFrame packet, SwitchIntent intent) {
        return IcmpError.parse(packet.frame())
                .flatMap(error -> SourceNatErrorFlows.isFromMember(packet.cookie())
                        ? toClient(packet, error, intent)
                        : toMember(packet, error, intent));
    }

    private static Optional<PacketInResponse> toMember(IncomingFrame packet, IcmpError error, SwitchIntent intent) {
        int memberId = (int) packet.register(Field.CT_MARK) & ((1 << ConnectionEntry.MEMBER_BITS) - 1);
        long label = packet.register(Field.CT_LABEL);
        int sourceId = (int) (label >>> ConnectionEntry.DETAIL_OFFSET) & SourceAddressId.MASK;
        int sourcePort = (int) (packet.high(Field.CT_LABEL) >>> (ConnectionEntry.SOURCE_PORT_OFFSET - Long.SIZE));
        IpFamily family = error.sender().family();
        Optional<ServedListener> listener = listener(intent, (int) label & LOW_HALF);
        Optional<IpAddress> source = intent.segments().values().stream()
                .flatMap(segment -> Stream.concat(segment.sources().stream(), segment.peerSources().stream()))
                .filter(address -> address.family() == family && SourceAddressId.of(address) == sourceId)
                .findFirst();
        if (listener.isEmpty() || source.isEmpty()) {
            return Optional.empty();
        }
        List<Action> send =
                List.of(new Action.SetField(Field.REG2, memberId), new Action.Resubmit(PipelineTable.EGRESS.id()));
        return intent.pool((int) (label >>> ConnectionEntry.POOL_OFFSET) & LOW_HALF).stream()
                .flatMap(pool -> pool.members().stream())
                .filter(member -> member.id() == memberId && member.address().family() == family)
                .findFirst()
                .flatMap(member -> {
                    int port = listener.get().memberPort(member);
                    return rewrite(
                            error, member.address(), port == 0 ? error.senderPort() : port, source.get(), sourcePort);
                })
                .map(frame -> new OutgoingFrame(frame, send));
    }

    private static Optional<PacketInResponse> toClient(IncomingFrame packet, IcmpError error, SwitchIntent intent) {
        long mark = packet.register(Field.CT_MARK);
        int clientPort = (int) mark & LOW_HALF;
        long label = packet.register(Field.CT_LABEL);
        IpAddress client = error.sender().family() == IpFamily.IPV4
                ? new Ipv4Address((int) label)
                : new Ipv6Address(packet.high(Field.CT_LABEL), label);
        return listener(intent, (int) (mark >>> Short.SIZE))
                .filter(listener -> listener.vip().family() == client.family())
                .flatMap(listener -> rewrite(
                                error,
                                client,
                                clientPort,
                                listener.vip(),
                                listener.singlePort().orElse(error.receiverPort()))
                        .map(frame -> reinject(
                                packet, frame, SourceNatErrorFlows.toClient(intent, listener.vip(), clientPort))));
    }

    private static Optional<byte[]> rewrite(
            IcmpError error, IpAddress sender, int senderPort, IpAddress receiver, int receiverPort) {
        return error.onBehalfOf(UNSET, UNSET, receiver, receiverPort)
                .flatMap(IcmpError::parse)
                .flatMap(half -> half.toSender(UNSET, UNSET, sender, senderPort));
    }

    private static Optional<ServedListener> listener(SwitchIntent intent, int id) {
        return intent.listeners().stream()
                .filter(listener -> listener.id() == id)
                .findFirst();
    }

    private static PacketInResponse reinject(IncomingFrame packet, byte[] frame, List<Action> actions) {
        return new PacketInResponse.Reinject(packet.port(), new OutgoingFrame(frame, actions));
    }
}
