package io.quorumlb.linux.netlink;

import static io.quorumlb.linux.netlink.WordOrder.HOST;
import static io.quorumlb.linux.netlink.WordOrder.words;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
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
    private static final int NLA_F_NESTED = 0x8000;

    /** A socket's default buffers hold more than this. */
    private static final int BUFFER_BYTES = 128 * 1024;

    /** The kernel's memory for one queued acknowledgement. */
    private static final int ACKNOWLEDGEMENT_BYTES = 1024;

    /** The sequence number of a change that its sender reads back. The kernel's notification carries it too. */
    public static final int VERIFIED_SEQUENCE = 0x116c_6c62;

    /** Invariant: all bytes from {@link #size} on are zero, so padding needs no write. */
    private int[] out;

    /** In bytes. */
    private int size;

    /** The index of the last message's first word. */
    private int messageAt;

    private int sequence;
    private int acknowledgements;

    /** Creates an empty batch. */
    public NetlinkBatch() {
        this(INITIAL_BYTES);
    }

    /** Creates an empty batch that has room for so many bytes before it must grow. */
    public NetlinkBatch(int expectedBytes) {
        out = new int[words(expectedBytes)];
    }

    /** Starts the next message; {@link #NLM_F_REQUEST} is added to the flags. Sequence numbers start at 1. */
    public NetlinkBatch message(int type, int flags) {
        finish();
        messageAt = append(Netlink.HEADER_WORDS);
        out[messageAt + Netlink.TYPE_WORD] = HOST.join(type, flags | NLM_F_REQUEST);
        out[messageAt + Netlink.SEQUENCE_WORD] = ++sequence;
        acknowledgements += (flags & NLM_F_ACK) == 0 ? 0 : 1;
        return this;
    }

    /** Makes the kernel return the object that the last message changes, and sets {@link #VERIFIED_SEQUENCE}. */
    public NetlinkBatch verifiedBySender() {
        out[messageAt + Netlink.TYPE_WORD] |= HOST.join(0, NLM_F_ECHO);
        out[messageAt + Netlink.SEQUENCE_WORD] = VERIFIED_SEQUENCE;
        return this;
    }

    public NetlinkBatch bytes(int... values) {
        for (int value : values) {
            appendByte(value);
        }
        return this;
    }

    /** Adds a 32-bit number, aligned as in a C structure. */
    public NetlinkBatch number(int value) {
        int at = append(1);
        out[at] = value;
        return this;
    }

    public NetlinkBatch shortNumber(int value) {
        int inMemory = HOST.network(HOST.join(value & 0xffff, 0));
        return bytes(inMemory >>> 24, inMemory >>> 16);
    }

    public NetlinkBatch attribute(int type, byte[] value) {
        int start = startAttribute(type);
        for (byte next : value) {
            appendByte(next);
        }
        endAttribute(start);
        return this;
    }

    public NetlinkBatch attribute(int type, int value) {
        return wordAttribute(type, Integer.BYTES, value);
    }

    /** Adds a number in network byte order, as netfilter requires. */
    public NetlinkBatch networkAttribute(int type, int value) {
        return wordAttribute(type, Integer.BYTES, HOST.network(value));
    }

    /** Adds a 16-bit number in network byte order. */
    public NetlinkBatch networkShortAttribute(int type, int value) {
        return wordAttribute(type, Short.BYTES, HOST.network(value << 16));
    }

    /** Adds an 8-bit number. */
    public NetlinkBatch octetAttribute(int type, int value) {
        return wordAttribute(type, Byte.BYTES, HOST.network(value << 24));
    }

    private NetlinkBatch wordAttribute(int type, int valueBytes, int word) {
        int at = append(2);
        out[at] = HOST.join(Netlink.ATTRIBUTE_HEADER_BYTES + valueBytes, type);
        out[at + 1] = word;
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
        endAttribute(start);
        return this;
    }

    /** Adds a nested attribute whose content is encoded already. */
    public NetlinkBatch nested(int type, int[] words) {
        int at = append(1 + words.length);
        out[at] = HOST.join(Integer.BYTES * (1 + words.length), type | NLA_F_NESTED);
        System.arraycopy(words, 0, out, at + 1, words.length);
        return this;
    }

    /**
     * Starts a nested attribute, and returns the argument for {@link #endAttribute}. Frequent requests use this pair, because
     * code from the C1 compiler calls into the JVM for each lambda that captures a variable.
     */
    public int startNested(int type) {
        return startAttribute(type | NLA_F_NESTED);
    }

    /** Starts an attribute whose value the next calls add, and returns the argument for {@link #endAttribute}. */
    public int startAttribute(int type) {
        int at = append(1);
        out[at] = HOST.join(0, type);
        return at;
    }

    /** Writes an attribute's length, and pads its value. */
    public void endAttribute(int start) {
        int length = size - Integer.BYTES * start;
        if (length >>> Short.SIZE != 0) {
            throw new IllegalArgumentException("a netlink attribute has at most 65535 bytes, got " + length);
        }
        out[start] |= HOST.join(length, 0);
        size = Integer.BYTES * words(size);
    }

    private void appendByte(int value) {
        int offset = size % Integer.BYTES;
        int at = offset == 0 ? append(1) : size / Integer.BYTES;
        out[at] |= HOST.network(value << 24 >>> (Byte.SIZE * offset));
        size = Integer.BYTES * at + offset + 1;
    }

    /** Adds zero words after any padding, and returns the index of the first. It may replace {@link #out}. */
    private int append(int count) {
        int at = words(size);
        size = Integer.BYTES * (at + count);
        if (at + count > out.length) {
            out = Arrays.copyOf(out, 2 * (at + count));
        }
        return at;
    }

    private void finish() {
        if (sequence > 0) {
            out[messageAt] = size - Integer.BYTES * messageAt;
        }
    }

    /** Returns the finished datagram. */
    public MemorySegment toDatagram(Arena arena) {
        return copyTo(arena.allocate(Netlink.aligned(size), Integer.BYTES));
    }

    /** Writes the finished datagram to the start of a buffer, and returns that part. */
    public MemorySegment copyTo(MemorySegment buffer) {
        finish();
        MemorySegment.copy(out, 0, buffer, JAVA_INT_UNALIGNED, 0, words(size));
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
            int needed = size + acknowledgements * ACKNOWLEDGEMENT_BYTES;
            if (needed > BUFFER_BYTES) {
                Netlink.setSendBuffer(socket, needed);
                Netlink.setReceiveBuffer(socket, needed);
            }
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
