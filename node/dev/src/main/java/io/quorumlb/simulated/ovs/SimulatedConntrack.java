package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A simulated conntrack table: the mark of each connection, by zone. Both directions share an entry. Entries never
 * expire and no packet is invalid.
 */
public final class SimulatedConntrack {
    private static final int SYN_ACK = 0x12;

    private final Map<Connection, Entry> entries = new HashMap<>();

    private record Connection(int zone, long protocol, List<String> sides) {}

    /** A conntrack entry: the mark and the endpoint that was seen first. */
    private record Entry(long mark, String first) {}

    private static String source(long[] fields) {
        Packet packet = Packet.of(fields);
        return packet.source() + " " + packet.sourcePort();
    }

    private static Connection connection(int zone, long[] fields) {
        Packet packet = Packet.of(fields);
        return new Connection(
                zone,
                packet.get(Field.IP_PROTO),
                Stream.of(
                                packet.source() + " " + packet.sourcePort(),
                                packet.destination() + " " + packet.destinationPort())
                        .sorted()
                        .toList());
    }

    /** Returns the mark of the packet's connection; 0 if it is not tracked. */
    long mark(int zone, long[] fields) {
        Entry connection = entries.get(connection(zone, fields));
        return connection == null ? 0 : connection.mark;
    }

    /** Returns true if the connection is tracked and the packet travels in its reply direction. */
    boolean isReply(int zone, long[] fields) {
        Entry connection = entries.get(connection(zone, fields));
        return connection != null && !connection.first.equals(source(fields));
    }

    /** Stores a mark. A SYN-ACK does not create an entry. */
    void commit(int zone, long[] fields, long mark) {
        Connection connection = connection(zone, fields);
        Entry before = entries.get(connection);
        if (before != null || (fields[FieldIndex.of(Field.TCP_FLAGS)] & SYN_ACK) != SYN_ACK) {
            entries.put(connection, new Entry(mark, before == null ? source(fields) : before.first));
        }
    }
}
