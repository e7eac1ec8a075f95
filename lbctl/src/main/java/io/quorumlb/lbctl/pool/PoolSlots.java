package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GetPoolSlotsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the slot table of a pool's current generation. */
@Command(description = "Show a pool's current slot table.", footer = "lbctl pool slots web")
public final class PoolSlots implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Override
    public ExitCode run(Session session) {
        var request = GetPoolSlotsRequest.newBuilder().setPool(pool).build();
        var response = session.show(stub -> stub.getPoolSlots(request), new SlotsView(pool));
        boolean asCommitted = DigestCheck.check(response) != DigestCheck.DIFFERENT;
        return asCommitted ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }
}
