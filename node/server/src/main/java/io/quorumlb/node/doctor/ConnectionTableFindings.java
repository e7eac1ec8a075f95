package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.proto.v1.Examination;

/** Finds a connection table that is about to reject connections. */
public final class ConnectionTableFindings {
    private static final int FULL_PERCENT = 90;

    private ConnectionTableFindings() {}

    /**
     * Returns the examination with the finding added, if there is one.
     *
     * @param fullest the entries of the fullest shard divided by its limit
     */
    public static Examination extend(Examination examination, double fullest) {
        int percent = (int) (fullest * 100);
        if (percent < FULL_PERCENT) {
            return examination;
        }
        return examination.toBuilder()
                .addFindings(FindingCodec.toWire(Condition.ofNode(
                        examination.getNode(),
                        FindingCode.CONNECTION_TABLE_FULL,
                        "the connection table has reached %d %% of a limit".formatted(percent))))
                .build();
    }
}
