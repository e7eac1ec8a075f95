package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a pool's health monitor. */
@Command(description = "Show a pool's health monitor.", footer = "lbctl monitor show web")
public final class MonitorShow implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListHealthMonitorsRequest.newBuilder().setName(pool).build();
        session.show(
                stub -> stub.listHealthMonitors(request),
                (response, page) -> response.getMonitorsList()
                        .forEach(monitor -> new ObjectFields().add(monitor).show(page)));
        return ExitCode.SUCCESS;
    }
}
