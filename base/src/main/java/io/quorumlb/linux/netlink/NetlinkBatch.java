package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** A builder for netlink requests that are sent as one datagram (netlink(7)). */
public final class NetlinkBatch {
    static final int NLM_F_REQUEST = 0x1;
    public static final int NLM_F_ACK = 0x4;
    private static final int NLM_F_ECHO = 0x8;
    public static final int NLM_F_REPLACE = 0x100;
    public static final int NLM_F_EXCL = 0x200;
    public static final int NLM_F_DUMP = 0x300;
    public static final int NLM_F_CREATE = 0x400;

    private static final int BYTES_MAX = 1 << 14;
    private static final int NLA_F_NESTED = 0x8000;

    /** The sequence number of a change that its sender reads back. The kernel's notification carries it too. */
    public static final int VERIFIED_SEQUENCE = 0x116c_6c62;

    private final ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).order(ByteOrder.nativeOrder());
    private int messageAt;
    private int sequence;
    private int acknowledgements;

    /** Starts the next message; {@link #NLM_F_REQUEST} is added to the flags. */
    public NetlinkBatch message(int type, int flags) {
        finish();
        messageAt = out.position();
        out.putInt(0).putShort((short) type).putShort((short) (flags | NLM_F_REQUEST));
        out.putInt(++sequence).putInt(0);
        acknowledgements += (flags & NLM_F_ACK) == 0 ? 0 : 1;
        return this;
    }

    /** Makes the kernel return the object that the last message changes, and sets {@link #VERIFIED_SEQUENCE}. */
    public NetlinkBatch verifiedBySender() {
        out.putShort(messageAt + 6, (short) (out.getShort(messageAt + 6) | NLM_F_ECHO));
        out.putInt(messageAt + 8, VERIFIED_SEQUENCE);
        return this;
    }

    public NetlinkBatch bytes(int... values) {
        for (int value : values) {
            out.put((byte) value);
        }
        return this;
    }

    public NetlinkBatch number(int value) {
        out.putInt(value);
        return this;
    }

    public NetlinkBatch shortNumber(int value) {
        out.putShort((short) value);
        return this;
    }

    public NetlinkBatch attribute(int type, byte[] value) {
        out.putShort((short) (Netlink.ATTRIBUTE_HEADER_BYTES + value.length)).putShort((short) type);
        out.put(value);
        return align();
    }

    public NetlinkBatch attribute(int type, int value) {
        return attribute(type, encode(ByteOrder.nativeOrder(), value));
    }

    /** Adds a number in network byte order, as netfilter requires. */
    public NetlinkBatch networkAttribute(int type, int value) {
        return attribute(type, encode(ByteOrder.BIG_ENDIAN, value));
    }

    public static byte[] encode(ByteOrder order, int value) {
        return ByteBuffer.allocate(Integer.BYTES).order(order).putInt(value).array();
    }

    public NetlinkBatch attribute(int type, String text) {
        return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a nested attribute. */
    public NetlinkBatch nested(int type, Runnable content) {
        int at = out.position();
        out.putShort((short) 0).putShort((short) (type | NLA_F_NESTED));
        content.run();
        out.putShort(at, (short) (out.position() - at));
        return this;
    }

    private NetlinkBatch align() {
        while (out.position() % 4 != 0) {
            out.put((byte) 0);
        }
        return this;
    }

    private void finish() {
        if (out.position() > messageAt) {
            out.putInt(messageAt, out.position() - messageAt);
        }
    }

    /** Returns the finished datagram. */
    public MemorySegment toDatagram(Arena arena) {
        finish();
        MemorySegment datagram = arena.allocate(out.position(), 4);
        MemorySegment.copy(MemorySegment.ofArray(out.array()), 0, datagram, 0, out.position());
        return datagram;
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
