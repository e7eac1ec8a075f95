package io.quorumlb.lbctl.dev;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Pauses a node. */
@Command(
        description = "Pause a node. It accepts connections but does not respond until 'lbctl dev heal'.",
        footer = "lbctl dev freeze n2")
public final class DevFreeze implements SessionCommand {
    @Parameters(paramLabel = "NODE", description = "Node ID, or 'leader'.")
    private String node = "";

    @Override
    public ExitCode run(Session session) {
        return DevFail.fail(
                session,
                Fault.newBuilder()
                        .setKind(FaultKind.FAULT_KIND_FROZEN)
                        .setName(node)
                        .build());
    }
}
