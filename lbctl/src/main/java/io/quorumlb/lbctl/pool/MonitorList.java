package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.MonitorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the health monitors. */
@Command(description = "List health monitors. Each pool has one.", footer = "lbctl monitor list")
public final class MonitorList implements SessionCommand {
    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListHealthMonitorsRequest.newBuilder().setLabelSelector(options.selector());
        session.showAll(
                PagedList.of(
                        (stub, token) -> stub.listHealthMonitors(
                                request.setPageToken(token).build()),
                        ListHealthMonitorsResponse::getNextPageToken),
                MonitorList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListHealthMonitorsResponse response, Page page) {
        var table = new ObjectTable(page, "POOL", "TYPE", "ASKS", ">INTERVAL", ">TIMEOUT", ">FAST", ">RISE", ">FALL");
        response.getMonitorsList().forEach(entry -> {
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
        table.show();
    }
}
