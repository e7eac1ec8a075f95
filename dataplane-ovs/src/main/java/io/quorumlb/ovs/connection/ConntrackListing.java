package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.util.Optional;

/**
 * Parses the lines of {@code dpctl/dump-conntrack -s}. Their format is the same from Open vSwitch 3.1 to 3.7; fields
 * that a later version adds are ignored.
 */
public final class ConntrackListing {
    /** The length limit of a line. One with IPv6 addresses, counters and time stamps has about 500 characters. */
    public static final int LINE_MAX = 2048;

    private static final int PORT_MAX = 65_535;
    private static final long UINT32_MAX = 0xffff_ffffL;
    private static final int WORD_DIGITS = 16;

    private ConntrackListing() {}

    /**
     * Returns the entry of a line. Empty for an entry that is not part of the connection table: one of another
     * protocol, with a translation, or without a listener in its label.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public static Optional<StoredEntry> parse(String line) {
        int original = line.indexOf(",orig=(");
        int reply = line.indexOf("),reply=(");
        int end = line.indexOf(')', reply + 1);
        if (line.length() > LINE_MAX || original < 1 || reply < original || end < 0) {
            throw new IllegalArgumentException("expected a protocol and two tuples");
        }
        String name = line.substring(0, original);
        if (!name.equals("tcp") && !name.equals("udp")) {
            return Optional.empty();
        }
        String request = "," + line.substring(original + ",orig=(".length(), reply);
        String response = "," + line.substring(reply + "),reply=(".length(), end);
        String rest = line.substring(end + 1);
        String source = required(request, ",src=");
        String destination = required(request, ",dst=");
        String sourcePort = required(request, ",sport=");
        String destinationPort = required(request, ",dport=");
        if (source.indexOf(':') >= 0 && source.indexOf('.') >= 0) {
            // An IPv6 address that embeds an IPv4 address is forged. It must not make the whole listing unreadable.
            return Optional.empty();
        }
        String label = field(rest, ",labels=").orElse("0x0");
        if (!label.startsWith("0x") || label.length() > 2 + 2 * WORD_DIGITS) {
            throw new IllegalArgumentException("expected a label of at most 128 bits");
        }
        int split = Math.max(2, label.length() - WORD_DIGITS);
        var entry = new ConnectionEntry(
                name.equals("tcp") ? Protocol.TCP : Protocol.UDP,
                IpAddress.parse(source),
                (int) decimal(sourcePort, PORT_MAX),
                IpAddress.parse(destination),
                (int) decimal(destinationPort, PORT_MAX),
                (int) decimal(field(rest, ",mark=").orElse("0"), UINT32_MAX),
                split == 2 ? 0 : unsigned(label.substring(2, split), 16),
                unsigned(label.substring(split), 16));
        if (entry.client().family() != entry.vip().family()) {
            throw new IllegalArgumentException("expected addresses of one family");
        }
        int secondsLeft = (int) Math.min(Integer.MAX_VALUE, decimal(required(rest, ",timeout="), UINT32_MAX));
        boolean untranslated = required(response, ",src=").equals(destination)
                && required(response, ",dst=").equals(source)
                && required(response, ",sport=").equals(destinationPort)
                && required(response, ",dport=").equals(sourcePort);
        return untranslated && entry.listener() != 0
                ? Optional.of(new StoredEntry(entry, secondsLeft))
                : Optional.empty();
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
