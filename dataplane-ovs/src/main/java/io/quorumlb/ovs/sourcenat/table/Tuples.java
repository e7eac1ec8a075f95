package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TransportFrame;

/** Converts between the tuples of packets, of packet-ins and of conntrack. */
public final class Tuples {
    private Tuples() {}

    public static Tuple of(ConntrackTuple tuple) {
        return new Tuple(
                tuple.source(), tuple.destination(), tuple.protocol(), tuple.sourcePort(), tuple.destinationPort());
    }

    static Tuple of(TransportFrame frame) {
        return new Tuple(frame.from(), frame.to(), frame.protocol(), frame.sourcePort(), frame.destinationPort());
    }

    public static ConntrackTuple toConntrack(Tuple tuple) {
        return new ConntrackTuple(
                tuple.source(), tuple.destination(), tuple.protocol(), tuple.sourcePort(), tuple.destinationPort());
    }

    public static TransportFrame toFrame(Tuple tuple, MacAddress source, MacAddress destination) {
        return new TransportFrame(
                destination,
                source,
                tuple.source(),
                tuple.destination(),
                tuple.protocol(),
                tuple.sourcePort(),
                tuple.destinationPort());
    }
}
