package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.PoolMonitor;
import java.util.List;

/** Describes health monitors for the generic object commands. */
public final class HealthMonitorType extends ObjectType<ListHealthMonitorsResponse, PoolMonitor> {
    /** Creates the type. */
    public HealthMonitorType() {
        super("health monitor", "monitor", "POOL", "web");
    }

    @Override
    protected ListHealthMonitorsResponse list(
            ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listHealthMonitors(ListHealthMonitorsRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<PoolMonitor> objects(ListHealthMonitorsResponse response) {
        return response.getMonitorsList();
    }

    @Override
    protected Table table(List<PoolMonitor> objects) {
        var table = new ObjectTable("POOL", "TYPE", "PROBE", ">INTERVAL", ">TIMEOUT", ">FAST", ">RISE", ">FALL");
        objects.forEach(entry -> {
            HealthMonitor monitor = entry.getMonitor();
            table.row(
                    entry.getPoolId(),
                    entry.getLabelsMap(),
                    entry.getRevision(),
                    Cell.of(entry.getPool()),
                    Cell.of(EnumNames.lower(MonitorType.class, monitor.getTypeValue())),
                    Cell.of(MonitorText.of(monitor)),
                    Cell.of(DurationText.exact(monitor.getIntervalMillis())),
                    Cell.of(DurationText.exact(monitor.getTimeoutMillis())),
                    Cell.of(DurationText.exact(monitor.getFastIntervalMillis())),
                    Cell.of(monitor.getRise()),
                    Cell.of(monitor.getFall()));
        });
        return table.table().truncate("PROBE");
    }
}
