package io.quorumlb.linux.redirect;

import io.quorumlb.linux.netlink.NetlinkBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A classic BPF classifier (tc-bpf(8)) that passes the frames of real VLANs to the host, so that later filters see only
 * priority-tagged ones. The kernel has moved the tag out of the frame by then, so a u32 filter cannot read it.
 */
final class VlanGuard {
    static final String KIND = "bpf";
    /** The filter's handle, by which it is told from those of other programs. */
    static final int HANDLE = 0x716c_6c62;

    private static final int TCA_BPF_OPS_LEN = 4;
    private static final int TCA_BPF_OPS = 5;
    private static final int TCA_BPF_FLAGS = 8;
    private static final int TCA_BPF_FLAGS_GEN = 9;
    private static final int TCA_BPF_FLAG_ACT_DIRECT = 1;
    private static final int TCA_CLS_FLAGS_SKIP_HW = 1;
    private static final int INSTRUCTION_BYTES = 8;
    private static final int SKF_AD_VLAN_TAG = -0x1000 + 44;
    private static final int VLAN_VID_MASK = 0xfff;
    private static final int TC_ACT_UNSPEC = -1;
    private static final int TC_ACT_OK = 0;

    /** Loads the tag, tests its VLAN ID and returns the verdict. */
    private static final int[][] PROGRAM = {
        {0x20, 0, 0, SKF_AD_VLAN_TAG}, {0x45, 0, 1, VLAN_VID_MASK}, {0x06, 0, 0, TC_ACT_OK}, {0x06, 0, 0, TC_ACT_UNSPEC}
    };

    private VlanGuard() {}

    /** Appends the classifier's options to a request. */
    static void addOptions(NetlinkBatch batch) {
        ByteBuffer length = ByteBuffer.allocate(Short.BYTES).order(ByteOrder.nativeOrder());
        ByteBuffer program =
                ByteBuffer.allocate(PROGRAM.length * INSTRUCTION_BYTES).order(ByteOrder.nativeOrder());
        for (int[] instruction : PROGRAM) {
            program.putShort((short) instruction[0])
                    .put((byte) instruction[1])
                    .put((byte) instruction[2])
                    .putInt(instruction[3]);
        }
        batch.attribute(TCA_BPF_OPS_LEN, length.putShort((short) PROGRAM.length).array())
                .attribute(TCA_BPF_OPS, program.array())
                .attribute(TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT)
                .attribute(TCA_BPF_FLAGS_GEN, TCA_CLS_FLAGS_SKIP_HW);
    }
}
