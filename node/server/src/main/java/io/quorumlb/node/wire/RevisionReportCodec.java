package io.quorumlb.node.wire;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.proto.v1.LaggingPool;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts a node's verified revision to and from its wire form. */
final class RevisionReportCodec {
    private static final String FIELD = "report.datapath.verified_revision.";

    private RevisionReportCodec() {}

    static io.quorumlb.proto.v1.VerifiedRevision toWire(VerifiedRevision verified) {
        var message = io.quorumlb.proto.v1.VerifiedRevision.newBuilder().setRevision(verified.revision());
        verified.lagging()
                .forEach((pool, lag) -> message.addLaggingPools(LaggingPool.newBuilder()
                        .setPoolId(pool)
                        .setRevision(lag.revision())
                        .setReason(lag.reason())));
        return message.build();
    }

    static VerifiedRevision fromWire(io.quorumlb.proto.v1.VerifiedRevision message) {
        SortedMap<Integer, VerifiedRevision.Lag> lagging = new TreeMap<>();
        for (LaggingPool pool : message.getLaggingPoolsList()) {
            lagging.put(
                    WireField.number(FIELD + "lagging_pools.pool_id", pool.getPoolId(), 1, SlotTable.POOL_ID_MAX),
                    new VerifiedRevision.Lag(
                            WireField.number(FIELD + "lagging_pools.revision", pool.getRevision()), pool.getReason()));
        }
        return new VerifiedRevision(WireField.number(FIELD + "revision", message.getRevision()), lagging);
    }
}
