package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListPoolsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a pool. */
@Command(description = "Show a pool's configuration.", footer = "lbctl pool show web")
public final class PoolShow implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListPoolsRequest.newBuilder().setName(name).build();
        session.show(
                stub -> stub.listPools(request),
                (response, page) -> response.getPoolsList()
                        .forEach(pool -> new ObjectFields().add(pool).show(page)));
        return ExitCode.SUCCESS;
    }
}
