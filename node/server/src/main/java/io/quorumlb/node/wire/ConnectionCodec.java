package io.quorumlb.node.wire;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.state.TableReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.proto.v1.ConnectionTableReport;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.TransferredConnection;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts the entries of a connection table and the report on it. Decoding throws IllegalArgumentException. */
public final class ConnectionCodec {
    private static final int PORT_MAX = 65_535;

    private static final WireEnum<TableStatus, ConnectionTableState> STATUS = WireEnum.withOmitted(
            TableStatus.class, ConnectionTableState.class, TableStatus.UNKNOWN, "a value that this version knows");

    private ConnectionCodec() {}

    /** Encodes an entry without the flags that describe the sender's switch. */
    public static TransferredConnection toWire(ConnectionEntry entry) {
        return TransferredConnection.newBuilder()
                .setProtocol(entry.protocol().number())
                .setClient(ByteString.copyFrom(entry.client().bytes()))
                .setClientPort(entry.clientPort())
                .setVip(ByteString.copyFrom(entry.vip().bytes()))
                .setVipPort(entry.vipPort())
                .setMemberId(entry.member())
                .setLabelHigh(entry.labelHigh())
                .setLabelLow(entry.labelLow())
                .setClosed(entry.is(ConnectionEntry.CLOSED))
                .build();
    }

    /** Decodes an entry. */
    public static ConnectionEntry fromWire(TransferredConnection message) {
        if (message.getClient().size() != message.getVip().size()) {
            throw new IllegalArgumentException("connections.client and connections.vip differ in their address family");
        }
        int member = WireField.number(
                "connections.member_id", message.getMemberId(), 0, (1 << ConnectionEntry.MEMBER_BITS) - 1);
        return new ConnectionEntry(
                Arrays.stream(Protocol.values())
                        .filter(protocol -> protocol.number() == message.getProtocol())
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "connections.protocol is %d, expected TCP or UDP".formatted(message.getProtocol()))),
                IpAddress.ofBytes(message.getClient().toByteArray()),
                WireField.number("connections.client_port", message.getClientPort(), 0, PORT_MAX),
                IpAddress.ofBytes(message.getVip().toByteArray()),
                WireField.number("connections.vip_port", message.getVipPort(), 0, PORT_MAX),
                member | ConnectionEntry.ESTABLISHED | (message.getClosed() ? ConnectionEntry.CLOSED : 0),
                message.getLabelHigh(),
                message.getLabelLow());
    }

    static ConnectionTableReport toWire(TableReport report) {
        return ConnectionTableReport.newBuilder()
                .setState(STATUS.toWire(report.status()))
                .setReason(report.reason())
                .addAllReceivers(
                        report.receivers().stream().map(MacAddress::toString).toList())
                .build();
    }

    static TableReport fromWire(ConnectionTableReport message) {
        SortedSet<MacAddress> receivers = new TreeSet<>();
        message.getReceiversList()
                .forEach(mac -> receivers.add(
                        WireField.parse("report.datapath.connection_table.receivers", mac, MacAddress::parse)));
        // An unknown value from a later version must not make the report unreadable.
        return new TableReport(
                STATUS.value(message.getState()).orElse(TableStatus.UNKNOWN), message.getReason(), receivers);
    }
}
