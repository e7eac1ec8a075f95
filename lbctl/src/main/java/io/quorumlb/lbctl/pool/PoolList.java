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
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.MonitorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the pools. */
@Command(description = "List pools.", footer = "lbctl pool list")
public final class PoolList implements SessionCommand {
    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListPoolsRequest.newBuilder().setLabelSelector(options.selector());
        session.showAll(
                PagedList.of(
                        (stub, token) ->
                                stub.listPools(request.setPageToken(token).build()),
                        ListPoolsResponse::getNextPageToken),
                PoolList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListPoolsResponse response, Page page) {
        var table = new ObjectTable(
                page,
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
        response.getPoolsList().forEach(pool -> {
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
        table.show();
    }
}
