package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.listener.ServicesView;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListServicesRequest;
import picocli.CommandLine.Command;

/** Lists the services. */
@Command(
        description = "List services. Prints the same as 'lbctl status', but exits with 0 whatever their health.",
        footer = "lbctl service list")
public final class ServiceList implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        session.show(stub -> stub.listServices(ListServicesRequest.getDefaultInstance()), new ServicesView());
        return ExitCode.SUCCESS;
    }
}
