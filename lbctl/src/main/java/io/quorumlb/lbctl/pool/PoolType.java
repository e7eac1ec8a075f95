package io.quorumlb.lbctl.pool;

import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Pool;
import java.util.List;
/** Describes pools for the generic object commands. */
public final class PoolType extends ObjectType<ListPoolsResponse, Pool> {
    /** Creates the type. */
    public PoolType() {
        super("pool", "pool", "POOL", "web");
    }

    @Override
    protected ListPoolsResponse list(ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listPools(ListPoolsRequest.newBuilder().setName(name).setLabelSelector(selector).setPageToken(pageToken).build());
    }

    @Override
    protected List<Pool> objects(ListPoolsResponse response) {
        return response.getPoolsList();
    }

    @Override
    protected Table table(List<Pool> objects) {
        var table = new ObjectTable(
                "POOL",
                ">ID",
                "ALGORITHM",
                ">SLOTS",
                "MONITOR",
                "ASKS",
                ">INTERVAL",
                ">TIMEOUT",
                ">FAST",
                ">RISE",
                ">FALL",
                ">MIN-ELIGIBLE",
                "FOLLOWS");
        objects.forEach(pool -> {
            HealthMonitor monitor = pool.getMonitor();
            table.row(
                    pool.getId(),
                    pool.getLabelsMap(),
                    pool.getRevision(),
                    Cell.of(pool.getName()),
                    Cell.of(pool.getId()),
                    Cell.of(EnumNames.lower(HashAlgorithm.class, pool.getAlgorithmValue())),
                    Cell.of(pool.getSlots()),
                    Cell.of(EnumNames.lower(MonitorType.class, monitor.getTypeValue())),
                    Cell.of(MonitorText.of(monitor)),
                    Cell.of(DurationText.exact(monitor.getIntervalMillis())),
                    Cell.of(DurationText.exact(monitor.getTimeoutMillis())),
                    Cell.of(DurationText.exact(monitor.getFastIntervalMillis())),
                    Cell.of(monitor.getRise()),
                    Cell.of(monitor.getFall()),
                    Cell.of(Math.max(1, pool.getMinEligible())),
                    Cell.of(
                            pool.getFollow().isEmpty()
                                    ? ""
                                    : "%s on port %d".formatted(pool.getFollow(), pool.getPort())));
        });
        return table.table().wideOnly("TIMEOUT", "FAST", "RISE", "FALL", "MIN-ELIGIBLE").truncate("ASKS");
    }
}
