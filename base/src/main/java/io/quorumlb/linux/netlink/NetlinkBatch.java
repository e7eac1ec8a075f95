package io.quorumlb.linux.netlink;

import static io.quorumlb.linux.netlink.ArrayOrder.HOST;
import static io.quorumlb.linux.netlink.ArrayOrder.NETWORK;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A builder for netlink requests that are sent as one datagram (netlink(7)). */
public final class NetlinkBatch {
    static final int NLM_F_REQUEST = 0x1;
    public static final int NLM_F_ACK = 0x4;
    private static final int NLM_F_ECHO = 0x8;
    public static final int NLM_F_REPLACE = 0x100;
    public static final int NLM_F_EXCL = 0x200;
    public static final int NLM_F_DUMP = 0x300;
    public static final int NLM_F_CREATE = 0x400;

    private static final int INITIAL_BYTES = 512;
    private static final int FLAGS_AT = 6;
    private static final int NLA_F_NESTED = 0x8000;

    /** The sequence number of a change that its sender reads back. The kernel's notification carries it too. */
    public static final int VERIFIED_SEQUENCE = 0x116c_6c62;

    /** Invariant: all bytes from {@link #size} on are zero, so padding needs no write. */
    private byte[] out;

    private int size;
    private int messageAt;
    private int sequence;
    private int acknowledgements;

    /** Creates an empty batch. */
    public NetlinkBatch() {
        this(INITIAL_BYTES);
    }

    /** Creates an empty batch that has room for so many bytes before it must grow. */
    public NetlinkBatch(int expectedBytes) {
        out = new byte[expectedBytes];
    }

    /** Starts the next message; {@link #NLM_F_REQUEST} is added to the flags. Sequence numbers start at 1. */
    public NetlinkBatch message(int type, int flags) {
        finish();
        messageAt = append(Netlink.HEADER_BYTES);
        HOST.putShort(out, messageAt + Netlink.TYPE_AT, type);
        HOST.putShort(out, messageAt + FLAGS_AT, flags | NLM_F_REQUEST);
        HOST.putInt(out, messageAt + Netlink.SEQUENCE_AT, ++sequence);
        acknowledgements += (flags & NLM_F_ACK) == 0 ? 0 : 1;
        return this;
    }

    /** Makes the kernel return the object that the last message changes, and sets {@link #VERIFIED_SEQUENCE}. */
    public NetlinkBatch verifiedBySender() {
        HOST.putShort(out, messageAt + FLAGS_AT, HOST.getUnsignedShort(out, messageAt + FLAGS_AT) | NLM_F_ECHO);
        HOST.putInt(out, messageAt + Netlink.SEQUENCE_AT, VERIFIED_SEQUENCE);
        return this;
    }

    public NetlinkBatch bytes(int... values) {
        int at = append(values.length);
        for (int value : values) {
            out[at++] = (byte) value;
        }
        return this;
    }

    public NetlinkBatch number(int value) {
        int at = append(Integer.BYTES);
        HOST.putInt(out, at, value);
        return this;
    }

    public NetlinkBatch shortNumber(int value) {
        int at = append(Short.BYTES);
        HOST.putShort(out, at, value);
        return this;
    }

    public NetlinkBatch attribute(int type, byte[] value) {
        int at = appendAttribute(type, value.length);
        System.arraycopy(value, 0, out, at, value.length);
        return this;
    }

    public NetlinkBatch attribute(int type, int value) {
        int at = appendAttribute(type, Integer.BYTES);
        HOST.putInt(out, at, value);
        return this;
    }

    /** Adds a number in network byte order, as netfilter requires. */
    public NetlinkBatch networkAttribute(int type, int value) {
        int at = appendAttribute(type, Integer.BYTES);
        NETWORK.putInt(out, at, value);
        return this;
    }

    /** Adds a 16-bit number in network byte order. */
    public NetlinkBatch networkShortAttribute(int type, int value) {
        int at = appendAttribute(type, Short.BYTES);
        NETWORK.putShort(out, at, value);
        return this;
    }

    /** Adds an 8-bit number. */
    public NetlinkBatch octetAttribute(int type, int value) {
        int at = appendAttribute(type, Byte.BYTES);
        out[at] = (byte) value;
        return this;
    }

    public static byte[] encode(ByteOrder order, int value) {
        return ByteBuffer.allocate(Integer.BYTES).order(order).putInt(value).array();
    }

    public NetlinkBatch attribute(int type, String text) {
        return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a nested attribute. */
    public NetlinkBatch nested(int type, Runnable content) {
        int start = startNested(type);
        content.run();
        endNested(start);
        return this;
    }

    /**
     * Starts a nested attribute, and returns the argument for {@link #endNested}. Frequent requests use this pair, because
     * code from the C1 compiler calls into the JVM for each lambda that captures a variable.
     */
    public int startNested(int type) {
        return appendAttribute(type | NLA_F_NESTED, 0) - Netlink.ATTRIBUTE_HEADER_BYTES;
    }

    public void endNested(int start) {
        setAttributeLength(start, size - start);
    }

    /** Adds an attribute's header and padding, and returns the offset of its value. */
    private int appendAttribute(int type, int valueBytes) {
        int length = Netlink.ATTRIBUTE_HEADER_BYTES + valueBytes;
        int at = append(length + (-(size + length) & 3));
        setAttributeLength(at, length);
        HOST.putShort(out, at + Short.BYTES, type);
        return at + Netlink.ATTRIBUTE_HEADER_BYTES;
    }

    private void setAttributeLength(int attribute, int length) {
        if (length >>> Short.SIZE != 0) {
            throw tooLong(length);
        }
        HOST.putShort(out, attribute, length);
    }

    private static IllegalArgumentException tooLong(int length) {
        return new IllegalArgumentException("a netlink attribute has at most 65535 bytes, got " + length);
    }

    /** Adds zeros, and returns their offset. It may replace {@link #out}. */
    private int append(int length) {
        int at = size;
        size += length;
        if (size > out.length) {
            grow();
        }
        return at;
    }

    private void grow() {
        out = Arrays.copyOf(out, 2 * size);
    }

    private void finish() {
        if (size > messageAt) {
            HOST.putInt(out, messageAt, size - messageAt);
        }
    }

    /** Returns the finished datagram. */
    public MemorySegment toDatagram(Arena arena) {
        return copyTo(arena.allocate(size, 4));
    }

    /** Writes the finished datagram to the start of a buffer, and returns that part. */
    public MemorySegment copyTo(MemorySegment buffer) {
        finish();
        MemorySegment.copy(out, 0, buffer, JAVA_BYTE, 0, size);
        return buffer.asSlice(0, size);
    }

    /** Sends the batch on a routing socket and waits for its acknowledgements. */
    public void execute(String operation) throws LinuxException {
        execute(operation, Netlink.open());
    }

    /** Like {@link #execute(String)}, but one error number means that the desired state holds already. */
    public void executeUnless(int ignoredErrno, String operation) throws LinuxException {
        try {
            execute(operation);
        } catch (LinuxException e) {
            if (e.errno() != ignoredErrno) {
                throw e;
            }
        }
    }

    /** Sends the batch on a netfilter socket and waits for its acknowledgements. */
    public void executeNetfilter(String operation) throws LinuxException {
        execute(operation, Netlink.openNetfilter());
    }

    private void execute(String operation, int socket) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, toDatagram(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            int left = acknowledgements;
            while (left > 0) {
                MemorySegment response = buffer.asSlice(0, Libc.recv(socket, buffer));
                for (MemorySegment message : NetlinkParser.messages(response, operation)) {
                    // Response data precedes the acknowledgement.
                    if (message.get(JAVA_SHORT_UNALIGNED, 4) == Netlink.NLMSG_ERROR) {
                        Netlink.checkAck(operation, message);
                        left--;
                    }
                }
            }
        } finally {
            Libc.close(socket);
        }
    }
}
