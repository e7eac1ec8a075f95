package io.quorumlb.consensus.wire;

import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.proto.v1.Listener;
import java.util.OptionalInt;

/** Converts a listener's protocol and ports, which are several fields of the listener message. */
final class TrafficCodec {
    private TrafficCodec() {}

    static void toWire(Traffic traffic, Listener.Builder message) {
        switch (traffic) {
            case Traffic.Ports(Protocol protocol, PortRange ports, OptionalInt memberPort) -> {
                message.setProtocol(toWire(protocol)).setPort(ports.first()).setMemberPort(memberPort.orElse(0));
                if (ports.last() > ports.first()) {
                    message.setPortLast(ports.last());
                }
            }
            case Traffic.AllPorts(Protocol protocol) ->
                message.setProtocol(toWire(protocol)).setAllPorts(true);
            case Traffic.Everything() -> message.setProtocol(io.quorumlb.proto.v1.Protocol.PROTOCOL_ANY);
        }
    }

    static Traffic fromWire(Listener message) {
        return switch (message.getProtocol()) {
            case PROTOCOL_TCP -> ofTransport(Protocol.TCP, message);
            case PROTOCOL_UDP -> ofTransport(Protocol.UDP, message);
            case PROTOCOL_ANY -> {
                requireNoPorts("with PROTOCOL_ANY", message);
                if (message.getAllPorts()) {
                    throw new InvalidFieldException(
                            "listener.all_ports", "listener.all_ports: PROTOCOL_ANY has no ports, false expected");
                }
                yield new Traffic.Everything();
            }
            case PROTOCOL_UNSPECIFIED, UNRECOGNIZED ->
                throw WireField.unknownEnum(
                        "listener.protocol", message.getProtocol(), "PROTOCOL_TCP, PROTOCOL_UDP or PROTOCOL_ANY");
        };
    }

    private static Traffic ofTransport(Protocol protocol, Listener message) {
        if (message.getAllPorts()) {
            requireNoPorts("with all_ports", message);
            return new Traffic.AllPorts(protocol);
        }
        int first = port("listener.port", message.getPort());
        int last = message.getPortLast() == 0 ? first : port("listener.port_last", message.getPortLast());
        if (last < first) {
            throw new InvalidFieldException(
                    "listener.port_last", "listener.port_last %d is below the first port %d".formatted(last, first));
        }
        OptionalInt memberPort = message.getMemberPort() == 0
                ? OptionalInt.empty()
                : OptionalInt.of(port("listener.member_port", message.getMemberPort()));
        if (memberPort.isPresent() && last > first) {
            throw new InvalidFieldException(
                    "listener.member_port",
                    ("listener.member_port %d cannot be used with ports %d-%d: only a single port can be translated, because a reply"
                                    + " could not be mapped back to its original port")
                            .formatted(memberPort.getAsInt(), first, last));
        }
        return new Traffic.Ports(protocol, new PortRange(first, last), memberPort);
    }

    private static int port(String field, int port) {
        if (port < 1 || port > PortRange.PORT_MAX) {
            throw new InvalidFieldException(
                    field,
                    "%s %s is outside 1..%d".formatted(field, Integer.toUnsignedString(port), PortRange.PORT_MAX));
        }
        return port;
    }

    private static void requireNoPorts(String condition, Listener message) {
        requireZero("listener.port", message.getPort(), condition);
        requireZero("listener.port_last", message.getPortLast(), condition);
        requireZero("listener.member_port", message.getMemberPort(), condition);
    }

    private static void requireZero(String field, int value, String condition) {
        if (value != 0) {
            throw new InvalidFieldException(
                    field, "%s %s: 0 expected %s".formatted(field, Integer.toUnsignedString(value), condition));
        }
    }

    private static io.quorumlb.proto.v1.Protocol toWire(Protocol protocol) {
        return switch (protocol) {
            case TCP -> io.quorumlb.proto.v1.Protocol.PROTOCOL_TCP;
            case UDP -> io.quorumlb.proto.v1.Protocol.PROTOCOL_UDP;
        };
    }
}
