package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.limits.KernelLimit;
import io.quorumlb.node.limits.LimitStatus;
import io.quorumlb.proto.v1.Examination;
import java.util.List;

/** Finds the kernel limits that are nearly full. */
public final class KernelLimitFindings {
    private KernelLimitFindings() {}

    /** Returns the examination with these findings. A conntrack table that the node could not size gets a note. */
    public static Examination extend(Examination examination, List<LimitStatus> limits) {
        Examination.Builder extended = examination.toBuilder();
        for (LimitStatus status : limits) {
            if (status.nearlyFull()) {
                extended.addFindings(FindingCodec.toWire(
                        Condition.ofNode(examination.getNode(), FindingCode.KERNEL_LIMIT, status.describe())));
            } else if (status.value() < status.desired()
                    && (status.limit() == KernelLimit.CONNTRACK_ENTRIES
                            || status.limit() == KernelLimit.CONNTRACK_BUCKETS)) {
                extended.addNotes(status.describe());
            }
        }
        return extended.build();
    }
}
