package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.List;

/** Matches for the TCP packets that change a connection's state. */
public final class TcpFlags {
    private static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int RST = 0x04;
    private static final int PSH = 0x08;
    private static final int ACK = 0x10;

    private TcpFlags() {}

    /** Matches the first packet of a connection. */
    public static Match syn(IpFamily family) {
        return tcp(family, SYN, SYN | ACK);
    }

    /** Matches the reply to a SYN. */
    public static Match synAck(IpFamily family) {
        return tcp(family, SYN | ACK, SYN | ACK);
    }

    /** Matches the packets of an established connection, with or without data. */
    public static Match plainAck(IpFamily family) {
        return tcp(family, ACK, FIN | SYN | RST | ACK);
    }

    /** Matches the packets that end a write, except the last one of a connection. */
    public static Match data(IpFamily family) {
        return tcp(family, PSH | ACK, FIN | SYN | RST | PSH | ACK);
    }

    /** Matches the packets to which a reset can respond with the exact sequence number. */
    public static Match ack(IpFamily family) {
        return tcp(family, ACK, RST | ACK);
    }

    /** Returns two matches without a common packet, which together cover FIN and RST. */
    public static List<Match> finOrRst(IpFamily family) {
        return List.of(fin(family), rst(family));
    }

    public static Match fin(IpFamily family) {
        return tcp(family, FIN, FIN | SYN | RST);
    }

    public static Match rst(IpFamily family) {
        return tcp(family, RST, SYN | RST);
    }

    /** Matches the reset with which a socket aborts its connection, or a host refuses a SYN. */
    public static Match rstWithAck(IpFamily family) {
        return tcp(family, RST | ACK, SYN | RST | ACK);
    }

    /** Matches the reset with which a host rejects an ACK that fits none of its sockets (RFC 9293, 3.10.7). */
    public static Match rstWithoutAck(IpFamily family) {
        return tcp(family, RST, SYN | RST | ACK);
    }

    public static Match withoutSyn(IpFamily family) {
        return tcp(family, 0, SYN);
    }

    private static Match tcp(IpFamily family, int flags, int mask) {
        return Headers.transport(family, Protocol.TCP).with(Field.TCP_FLAGS, flags, mask);
    }
}
