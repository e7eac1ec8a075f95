package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceState;
import picocli.CommandLine.Command;

/** Shows the health of every service. */
@Command(
        description = {
            "Show the health of every service.",
            "Exits with 0 if all listeners are serving, even with a node in maintenance, and with 1 if any is"
                    + " degraded or down. For the nodes, run 'lbctl cluster status'."
        },
        footer = {"# Check every service", "lbctl status", "# Refresh the output until Ctrl-C", "lbctl status --watch"})
public final class StatusCommand implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = ListServicesRequest.getDefaultInstance();
        return exitCode(session.show(stub -> stub.listServices(request), new ServicesView()));
    }

    private static ExitCode exitCode(ListServicesResponse response) {
        return response.getServicesList().stream()
                        .allMatch(service -> service.getState() == ServiceState.SERVICE_STATE_SERVING
                                || service.getState() == ServiceState.SERVICE_STATE_IDLE)
                ? ExitCode.SUCCESS
                : ExitCode.FAILURE;
    }
}
