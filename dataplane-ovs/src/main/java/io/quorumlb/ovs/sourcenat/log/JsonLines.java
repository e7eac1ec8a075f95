package io.quorumlb.ovs.sourcenat.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.hash.Tuple;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Encodes records as lines of JSON in ASCII. It runs for every connection, so it writes bytes into one buffer. */
@SuppressWarnings("EnumOrdinal") // the arrays are built from values()
final class JsonLines {
    private static final int MILLIS_PER_DAY = 86_400_000;

    /** Exceeds a line without its names. */
    private static final int LINE_BYTES_MAX = 1024;

    private static final int ESCAPE_BYTES = 6;
    private static final byte[] HEX = ascii("0123456789abcdef");
    private static final byte[] TIME = ascii("{\"time\":\"");
    private static final byte[] NODE = key("node");
    private static final byte[][] EVENTS = fields("event", LogRecord.Event.values());
    private static final byte[] ID = key("id");
    private static final byte[] SERVICE = key("service");
    private static final byte[] TCP = field("protocol", "tcp");
    private static final byte[] UDP = field("protocol", "udp");
    private static final byte[] CLIENT = key("client");
    private static final byte[] VIP = key("vip");
    private static final byte[] SOURCE = key("source");
    private static final byte[] SERVER = key("server");
    private static final byte[] MEMBER = key("member");
    private static final byte[] START = key("start");
    private static final byte[] DURATION = ascii("\",\"durationMillis\":");
    private static final byte[][] ENDS = fields("end", LogRecord.End.values());
    private static final byte[] RETRY = field("event", "retry");
    private static final byte[] REFUSED = field("cause", "refused");
    private static final byte[] UNANSWERED = field("cause", "unanswered");
    private static final byte[] GAP = field("event", "gap");
    private static final byte[][] REASONS = fields("reason", LogRecord.Reason.values());
    private static final byte[] RECORDS = ascii("\",\"records\":");

    /** The three digits of each octet. */
    private static final byte[] TRIPLES = ascii(IntStream.range(1000, 1256)
            .mapToObj(number -> Integer.toString(number).substring(1))
            .collect(Collectors.joining()));

    private final String node;
    private byte[] bytes = new byte[LINE_BYTES_MAX];
    private int size;
    private long day = Long.MIN_VALUE;
    private byte[] date = {};

    /** The start of the previous line, up to the node's name. The records of one step have the same time. */
    private byte[] head = {};

    private long headTime = Long.MIN_VALUE;

    JsonLines(String node) {
        this.node = node;
    }

    int size() {
        return size;
    }

    /** Returns the lines since the last call. They are valid until the next {@link #add}. */
    ByteBuffer take() {
        ByteBuffer lines = ByteBuffer.wrap(bytes, 0, size);
        size = 0;
        return lines;
    }

    void add(LogRecord record) {
        if (record instanceof LogRecord.Connection connection) {
            addConnection(connection);
        } else if (record instanceof LogRecord.Retry retry) {
            addRetry(retry);
        } else {
            addGap((LogRecord.Gap) record);
        }
        put('}');
        put('\n');
    }

    private void addConnection(LogRecord.Connection record) {
        LoggedServices.Names names = record.names();
        Tuple request = record.request();
        Tuple reply = record.reply();
        begin(record.time(), names.service().length() + names.member().length());
        put(EVENTS[record.event().ordinal()]);
        put(ID);
        putHex(record.id(), Long.SIZE);
        put(SERVICE);
        putText(names.service());
        put(request.protocol() == Tuple.TCP ? TCP : UDP);
        putEndpoint(CLIENT, request.source(), request.sourcePort());
        putEndpoint(VIP, request.destination(), request.destinationPort());
        putEndpoint(SOURCE, reply.destination(), reply.destinationPort());
        putEndpoint(SERVER, reply.source(), reply.sourcePort());
        put(MEMBER);
        putText(names.member());
        put(START);
        putTime(record.time() - record.durationMillis());
        put(DURATION);
        putNumber(record.durationMillis());
        if (record.end().isPresent()) {
            // The preceding number has no closing quote.
            byte[] end = ENDS[record.end().get().ordinal()];
            System.arraycopy(end, 1, bytes, size, end.length - 1);
            size += end.length - 1;
            put('"');
        }
    }

    private void addRetry(LogRecord.Retry record) {
        LoggedServices.Names names = record.names();
        Tuple request = record.request();
        begin(record.time(), names.service().length() + names.member().length());
        put(RETRY);
        put(SERVICE);
        putText(names.service());
        put(TCP);
        putEndpoint(CLIENT, request.source(), request.sourcePort());
        putEndpoint(VIP, request.destination(), request.destinationPort());
        putEndpoint(SERVER, record.asked().destination(), record.asked().destinationPort());
        put(MEMBER);
        putText(names.member());
        put(record.refused() ? REFUSED : UNANSWERED);
        put('"');
    }

    private void addGap(LogRecord.Gap gap) {
        begin(gap.time(), 0);
        put(GAP);
        put(REASONS[gap.reason().ordinal()]);
        if (gap.records() > 0) {
            put(RECORDS);
            putNumber(gap.records());
        } else {
            put('"');
        }
    }

    private void begin(long time, int characters) {
        int needed = size + LINE_BYTES_MAX + ESCAPE_BYTES * (characters + node.length());
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * needed);
        }
        if (time == headTime) {
            put(head);
            return;
        }
        int start = size;
        put(TIME);
        putTime(time);
        put(NODE);
        putText(node);
        head = Arrays.copyOfRange(bytes, start, size);
        headTime = time;
    }

    private void putTime(long epochMillis) {
        long epochDay = Math.floorDiv(epochMillis, MILLIS_PER_DAY);
        if (epochDay != day) {
            day = epochDay;
            date = ascii(LocalDate.ofEpochDay(epochDay) + "T");
        }
        int millis = (int) (epochMillis - epochDay * MILLIS_PER_DAY);
        put(date);
        putDigits(millis / 3_600_000, 2);
        put(':');
        putDigits(millis / 60_000 % 60, 2);
        put(':');
        putDigits(millis / 1000 % 60, 2);
        put('.');
        putDigits(millis % 1000, 3);
        put('Z');
    }

    private void putEndpoint(byte[] key, IpAddress address, int port) {
        put(key);
        if (address instanceof Ipv4Address ipv4) {
            for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
                putOctet(ipv4.bits() >>> shift & 0xff);
                put(shift > 0 ? '.' : ':');
            }
        } else {
            put('[');
            putText(address.toString());
            put(']');
            put(':');
        }
        putNumber(port);
    }

    private void putOctet(int value) {
        if (value >= 100) {
            bytes[size++] = TRIPLES[3 * value];
        }
        if (value >= 10) {
            bytes[size++] = TRIPLES[3 * value + 1];
        }
        bytes[size++] = TRIPLES[3 * value + 2];
    }

    private void putText(String text) {
        for (int index = 0; index < text.length(); index++) {
            char next = text.charAt(index);
            if (next < ' ' || next > '~' || next == '"' || next == '\\') {
                put('\\');
                put('u');
                putHex(next, Character.SIZE);
            } else {
                put(next);
            }
        }
    }

    private void putHex(long value, int bits) {
        for (int shift = bits - 4; shift >= 0; shift -= 4) {
            bytes[size++] = HEX[(int) (value >>> shift) & 0xf];
        }
    }

    /** The C1 compiler divides a long by calling the runtime. */
    private void putNumber(long value) {
        if (value > Integer.MAX_VALUE) {
            putText(Long.toString(value));
            return;
        }
        int digits = 1;
        for (long limit = 10; value >= limit; limit *= 10) {
            digits++;
        }
        putDigits((int) value, digits);
    }

    private void putDigits(int value, int digits) {
        int rest = value;
        for (int index = size + digits - 1; index >= size; index--) {
            bytes[index] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
    }

    private void put(char character) {
        bytes[size++] = (byte) character;
    }

    private void put(byte[] constant) {
        System.arraycopy(constant, 0, bytes, size, constant.length);
        size += constant.length;
    }

    /** Returns the bytes that close the previous string, and open that of a field. */
    private static byte[] key(String name) {
        return field(name, "");
    }

    private static byte[] field(String name, String value) {
        return ascii("\",\"" + name + "\":\"" + value);
    }

    private static byte[][] fields(String name, Enum<?>[] values) {
        return Arrays.stream(values)
                .map(value -> field(name, value.name().toLowerCase(Locale.ROOT).replace('_', '-')))
                .toArray(byte[][]::new);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }
}
