package io.quorumlb.consensus.wire;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ConnectionSelector;
import io.quorumlb.proto.v1.ResetConnections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts connection resets and their filters. Decoding throws IllegalArgumentException. */
public final class ConnectionResetCodec {
    private ConnectionResetCodec() {}

    static ResetConnections toWire(ConnectionReset reset) {
        return ResetConnections.newBuilder()
                .setSelector(toWire(reset.filter()))
                .setStamp(reset.stamp())
                .build();
    }

    static ConnectionReset fromWire(ResetConnections message) {
        return new ConnectionReset(fromWire(message.getSelector()), message.getStamp());
    }

    public static ConnectionSelector toWire(ConnectionFilter filter) {
        return ConnectionSelector.newBuilder()
                .addAllListenerIds(filter.listeners())
                .addAllMemberIds(filter.members())
                .setClient(filter.client().map(Cidr::toString).orElse(""))
                .setClientPort(filter.clientPort())
                .addAllSources(
                        filter.sources().stream().map(IpAddress::toString).toList())
                .setSourcePort(filter.sourcePort())
                .build();
    }

    public static ConnectionFilter fromWire(ConnectionSelector message) {
        return new ConnectionFilter(
                ids("selector.listener_ids", message.getListenerIdsList()),
                ids("selector.member_ids", message.getMemberIdsList()),
                Optional.of(message.getClient())
                        .filter(text -> !text.isEmpty())
                        .map(text -> WireField.parse("selector.client", text, Cidr::parse)),
                WireField.number("selector.client_port", message.getClientPort()),
                message.getSourcesList().stream()
                        .map(text -> WireField.parse("selector.sources", text, IpAddress::parse))
                        .collect(Collectors.toCollection(TreeSet::new)),
                WireField.number("selector.source_port", message.getSourcePort()));
    }

    private static SortedSet<Integer> ids(String field, List<Integer> ids) {
        return ids.stream().map(id -> WireField.number(field, id)).collect(Collectors.toCollection(TreeSet::new));
    }
}
