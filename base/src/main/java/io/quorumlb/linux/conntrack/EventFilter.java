package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * A classic BPF program (linux/filter.h) that admits only the events that packets cause in one zone. The host's firewall
 * and the controller's own writes then take neither room in the socket's buffer nor the reader's time.
 */
final class EventFilter {
    private static final int LOAD_WORD = 0x20;
    private static final int LOAD_SHORT_AFTER_X = 0x48;
    private static final int SET_A = 0x00;
    private static final int SET_X = 0x01;
    private static final int COPY_A_TO_X = 0x07;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;

    /** SKF_AD_NLATTR: loads the offset of the first attribute of type X from offset A on; 0 if there is none. */
    private static final int FIND_ATTRIBUTE = -0x1000 + 12;

    /** The offset of nlmsg_pid, which names the socket whose request has made the change, if any. */
    private static final int SENDER_AT = 12;

    private static final int INSTRUCTION_BYTES = 8;

    /** A {@code struct sock_filter}. A jump skips so many instructions. */
    private record Instruction(int code, int skipIfTrue, int skipIfFalse, int operand) {
        Instruction(int code, int operand) {
            this(code, 0, 0, operand);
        }
    }

    private EventFilter() {}

    static void attach(int socket, int zone) throws LinuxException {
        List<Instruction> program = List.of(
                new Instruction(LOAD_WORD, SENDER_AT),
                new Instruction(JUMP_IF_EQUAL, 0, 8, 0),
                new Instruction(SET_A, Netlink.HEADER_BYTES + Netlink.NFGENMSG_BYTES),
                new Instruction(SET_X, Ctnetlink.CTA_ZONE),
                new Instruction(LOAD_WORD, FIND_ATTRIBUTE),
                // An event without the attribute is in zone 0.
                new Instruction(JUMP_IF_EQUAL, 2, 0, 0),
                new Instruction(COPY_A_TO_X, 0),
                new Instruction(LOAD_SHORT_AFTER_X, Netlink.ATTRIBUTE_HEADER_BYTES),
                new Instruction(JUMP_IF_EQUAL, 0, 1, zone),
                new Instruction(RETURN, Integer.MAX_VALUE),
                new Instruction(RETURN, 0));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment code = arena.allocate((long) INSTRUCTION_BYTES * program.size(), Integer.BYTES);
            ByteBuffer out = code.asByteBuffer().order(ByteOrder.nativeOrder());
            for (Instruction instruction : program) {
                out.putShort((short) instruction.code())
                        .put((byte) instruction.skipIfTrue())
                        .put((byte) instruction.skipIfFalse())
                        .putInt(instruction.operand());
            }
            // struct sock_fprog
            MemorySegment description = arena.allocate(ValueLayout.ADDRESS, 2);
            description.set(ValueLayout.JAVA_SHORT, 0, (short) program.size());
            description.setAtIndex(ValueLayout.ADDRESS, 1, code);
            Netlink.attachFilter(socket, description);
        }
    }
}
