package io.quorumlb.ovs.install;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.StoredEntry;
import java.util.Optional;

/**
 * Parses the lines of {@code dpctl/dump-conntrack -s}. Their format is the same from Open vSwitch 3.1 to 3.7; fields
 * that a later version adds are ignored.
 */
public final class ConntrackLines {
    /** The length limit of a line. One with IPv6 addresses, counters and time stamps has about 500 characters. */
    static final int LINE_MAX = 2048;

    private static final int CLOSED_SECONDS_MAX = 120;
    private static final int PORT_MAX = 65_535;
    private static final long UINT32_MAX = 0xffff_ffffL;
    private static final int WORD_DIGITS = 16;

    private ConntrackLines() {}

    /**
     * Returns the entry of a line; empty if it is neither TCP nor UDP.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public static Optional<ConntrackEntry> parse(int zone, String line) {
        int original = line.indexOf(",orig=(");
        int reply = line.indexOf("),reply=(");
        int end = line.indexOf(')', reply + 1);
        if (line.length() > LINE_MAX || original < 1 || reply < original || end < 0) {
            throw new IllegalArgumentException("expected a protocol and two tuples");
        }
        String name = line.substring(0, original);
        String request = "," + line.substring(original + ",orig=(".length(), reply);
        if ((!name.equals("tcp") && !name.equals("udp")) || isForged(request)) {
            return Optional.empty();
        }
        Protocol protocol = name.equals("tcp") ? Protocol.TCP : Protocol.UDP;
        String rest = line.substring(end + 1);
        String label = field(rest, ",labels=").orElse("0x0");
        if (!label.startsWith("0x") || label.length() > 2 + 2 * WORD_DIGITS) {
            throw new IllegalArgumentException("expected a label of at most 128 bits");
        }
        int secondsLeft = (int) Math.min(Integer.MAX_VALUE, decimal(required(rest, ",timeout="), UINT32_MAX));
        int split = Math.max(2, label.length() - WORD_DIGITS);
        return Optional.of(new ConntrackEntry(
                zone,
                tuple(protocol, request),
                tuple(protocol, "," + line.substring(reply + "),reply=(".length(), end)),
                (int) decimal(field(rest, ",mark=").orElse("0"), UINT32_MAX),
                split == 2 ? 0 : unsigned(label.substring(2, split), 16),
                unsigned(label.substring(split), 16),
                tcpState(rest, secondsLeft),
                secondsLeft));
    }

    /**
     * Returns the entry of a line; empty if it is not part of the connection table.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public static Optional<StoredEntry> parseStored(String line) {
        return parse(0, line).flatMap(ConntrackReader::toStored);
    }

    /** An IPv6 address that embeds an IPv4 address is forged. It must not make the whole listing unreadable. */
    private static boolean isForged(String tuple) {
        String source = required(tuple, ",src=");
        return source.indexOf(':') >= 0 && source.indexOf('.') >= 0;
    }

    private static ConntrackTuple tuple(Protocol protocol, String fields) {
        IpAddress source = IpAddress.parse(required(fields, ",src="));
        IpAddress destination = IpAddress.parse(required(fields, ",dst="));
        if (source.family() != destination.family()) {
            throw new IllegalArgumentException("expected addresses of one family");
        }
        return new ConntrackTuple(
                source, destination, protocol.number(), (int) decimal(required(fields, ",sport="), PORT_MAX), (int)
                        decimal(required(fields, ",dport="), PORT_MAX));
    }

    /**
     * The switch prints the further advanced state of the two ends, so the marks must tell who has closed. One
     * acknowledged FIN suffices for {@code TIME_WAIT}; only its long timeout distinguishes a half-closed connection.
     */
    private static TcpState tcpState(String fields, int secondsLeft) {
        return field(fields, "protoinfo=(state=")
                .map(state -> switch (state.replace(")", "")) {
                    case "SYN_SENT", "SYN_RECV" -> TcpState.HANDSHAKE;
                    case "TIME_WAIT" -> secondsLeft > CLOSED_SECONDS_MAX ? TcpState.ESTABLISHED : TcpState.CLOSED;
                    case "CLOSED" -> TcpState.CLOSED;
                    default -> TcpState.ESTABLISHED;
                })
                .orElse(TcpState.UNKNOWN);
    }

    private static String required(String fields, String key) {
        return field(fields, key).orElseThrow(() -> new IllegalArgumentException("expected " + key.substring(1)));
    }

    private static Optional<String> field(String fields, String key) {
        int at = fields.indexOf(key);
        if (at < 0) {
            return Optional.empty();
        }
        int end = fields.indexOf(',', at + 1);
        return Optional.of(fields.substring(at + key.length(), end < 0 ? fields.length() : end));
    }

    private static long decimal(String digits, long max) {
        long value = unsigned(digits, 10);
        if (Long.compareUnsigned(value, max) > 0) {
            throw new IllegalArgumentException("expected a number of at most " + max);
        }
        return value;
    }

    private static long unsigned(String digits, int radix) {
        if (digits.startsWith("+")) {
            throw new IllegalArgumentException("expected a number without a sign");
        }
        return Long.parseUnsignedLong(digits, radix);
    }
}
