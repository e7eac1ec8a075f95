package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.MonitorOptions;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.PoolMonitor;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetHealthMonitorResponse;
import io.quorumlb.proto.v1.WriteOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Updates a pool's health monitor. */
@Command(
        description = "Update a pool's health monitor. Omitted options keep their current values.",
        footer = {
            "# Probe another path and accept only status 200",
            "lbctl monitor set web --path /ready --expect-status 200",
            "# Probe over HTTPS with a private CA",
            "lbctl monitor set web --monitor https --probe-ca members-ca.crt"
        })
public final class MonitorSet implements WriteCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Mixin
    private final MonitorOptions options = new MonitorOptions();

    @Override
    public ExitCode run(Session session) {
        // Validate the options before sending any request.
        var _ = options.applyTo(HealthMonitor.getDefaultInstance());
        var request = ListHealthMonitorsRequest.newBuilder().setName(pool).build();
        return session.readAndWrite(stub -> stub.listHealthMonitors(request), current -> write(session, current));
    }

    private Session.Write<SetHealthMonitorResponse> write(Session session, ListHealthMonitorsResponse current) {
        PoolMonitor before = current.getMonitorsList().stream()
                .filter(entry -> entry.getPool().equals(pool))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.UNKNOWN, "the node returned a different pool; retry on another node"));
        HealthMonitor desired = options.applyTo(before.getMonitor());
        var request = SetHealthMonitorRequest.newBuilder()
                .setPool(pool)
                .setMonitor(desired)
                .setOptions(WriteOptions.newBuilder().setExpectedObjectRevision(before.getRevision()))
                .build();
        if (desired.equals(before.getMonitor())) {
            return new Session.Write<>(
                    stub -> stub.setHealthMonitor(request),
                    (response, page) -> page.line("no changes, revision %d".formatted(response.getRevision())));
        }
        return new Session.Write<>(stub -> stub.setHealthMonitor(request), (response, page) -> {
            page.line(session.checked().summary("monitor of pool %s updated".formatted(pool), response.getRevision()));
            session.report(
                    "if most members fail the new check, they keep serving and 'lbctl status' reports it within seconds."
                            + " To revert: lbctl undo %d".formatted(response.getRevision()));
        });
    }
}
