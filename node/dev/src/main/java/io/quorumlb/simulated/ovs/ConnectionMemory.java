package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a switch's connection tracker has been told of connections: their marks, by zone. Both sides of a connection are the same to it. It
 * forgets nothing, and no packet is invalid.
 */
public final class ConnectionMemory {
    private static final int SYN_ACK = 0x12;

    private final Map<Connection, Known> known = new HashMap<>();

    private record Connection(int zone, long protocol, List<String> sides) {}

    /** What is known of a connection: its mark, and the side that was seen first. */
    private record Known(long mark, String first) {}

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

    /** Returns the mark of the packet's connection; 0 if it is not known. */
    long mark(int zone, long[] fields) {
        Known connection = known.get(connection(zone, fields));
        return connection == null ? 0 : connection.mark;
    }

    /** Returns true if the packet's connection is known, and it was the other side that was seen first. */
    boolean isFromOtherSide(int zone, long[] fields) {
        Known connection = known.get(connection(zone, fields));
        return connection != null && !connection.first.equals(source(fields));
    }

    /** Writes a mark down. The answer to a SYN begins no connection. */
    void remember(int zone, long[] fields, long mark) {
        Connection connection = connection(zone, fields);
        Known before = known.get(connection);
        if (before != null || (fields[FieldIndex.of(Field.TCP_FLAGS)] & SYN_ACK) != SYN_ACK) {
            known.put(connection, new Known(mark, before == null ? source(fields) : before.first));
        }
    }
}
