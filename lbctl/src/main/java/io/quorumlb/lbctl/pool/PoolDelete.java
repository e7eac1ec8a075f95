package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.object.DeleteOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.ObjectKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a pool. */
@Command(
        description = "Delete a pool.",
        footer = {
            "lbctl pool delete web",
            "# Also delete its members, listeners and linked pools",
            "lbctl pool delete web --cascade"
        })
public final class PoolDelete implements WriteCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Mixin
    private final DeleteOptions options = new DeleteOptions();

    @Override
    public ExitCode run(Session session) {
        var request = DeletePoolRequest.newBuilder().setName(name).build();
        return options.delete(
                session,
                ObjectKind.OBJECT_KIND_POOL,
                name,
                () -> session.write(
                        stub -> stub.deletePool(request),
                        (response, page) ->
                                page.line("pool %s deleted, revision %d".formatted(name, response.getRevision()))));
    }
}
