package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DeletePoolRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a pool. */
@Command(description = "Delete a pool.", footer = "lbctl pool delete web")
public final class PoolDelete implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        var request = DeletePoolRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deletePool(request),
                (response, page) -> page.line("pool %s deleted, revision %d".formatted(name, response.getRevision())));
    }
}
