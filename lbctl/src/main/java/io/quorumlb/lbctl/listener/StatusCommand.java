package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the health and the traffic of services. */
@Command(
        description = {
            "Show the health and traffic of services.",
            "Exits with 0 if all shown services are serving, even with a node in maintenance. Exits with 1 if any is"
                    + " degraded or down, or if the selector matches none. For the nodes, run 'lbctl cluster status'."
        },
        footer = {
            "# Check every service",
            "lbctl status",
            "# Check one service, then those of a team",
            "lbctl status web",
            "lbctl status -l team=pay",
            "# Refresh the output until Ctrl-C",
            "lbctl status --watch"
        })
public final class StatusCommand implements SessionCommand {
    @Mixin
    private final ServiceFilter filter = new ServiceFilter();

    @Override
    public ExitCode run(Session session) {
        ListServicesResponse response = session.show(filter::read, new ServicesView(filter));
        // A mistyped selector must not pass a monitoring check.
        return response.getServicesCount() == 0 && !filter.selector().isEmpty() ? ExitCode.FAILURE : exitCode(response);
    }

    private static ExitCode exitCode(ListServicesResponse response) {
        return response.getServicesList().stream()
                        .allMatch(service -> service.getState() == ServiceState.SERVICE_STATE_SERVING
                                || service.getState() == ServiceState.SERVICE_STATE_IDLE)
                ? ExitCode.SUCCESS
                : ExitCode.FAILURE;
    }
}
