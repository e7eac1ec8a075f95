package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.listener.ServicesView;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the services. */
@Command(
        description = "List services. Prints the same as 'lbctl status', but exits with 0 whatever their health.",
        footer = "lbctl service list")
public final class ServiceList implements SessionCommand {
    @Mixin
    private final ServiceFilter filter = new ServiceFilter();

    @Override
    public ExitCode run(Session session) {
        session.show(filter::read, new ServicesView(filter));
        return ExitCode.SUCCESS;
    }
}
