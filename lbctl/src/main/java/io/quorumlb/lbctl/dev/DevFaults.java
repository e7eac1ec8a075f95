package io.quorumlb.lbctl.dev;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListFaultsRequest;
import picocli.CommandLine.Command;

/** Lists the injected faults. */
@Command(description = "List injected faults.", footer = "lbctl dev faults")
public final class DevFaults implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var _ = session.show(
                DevCalls.of(node -> node.listFaults(ListFaultsRequest.getDefaultInstance())), (response, page) -> {
                    response.getFaultsList().forEach(fault -> page.line(FaultText.describe(fault)));
                    if (response.getFaultsCount() == 0) {
                        page.line("no injected faults");
                    }
                });
        return ExitCode.SUCCESS;
    }
}
