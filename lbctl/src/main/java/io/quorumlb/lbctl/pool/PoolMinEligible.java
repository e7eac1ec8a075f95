package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetPoolMinEligibleRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets the number of eligible members that an empty pool needs to serve again. */
@Command(
        description = "Set how many members an empty pool needs to serve again.",
        footer = "lbctl pool min-eligible web 2")
public final class PoolMinEligible implements WriteCommand {
    @Parameters(index = "0", paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Parameters(
            index = "1",
            paramLabel = "N",
            converter = CountConverter.Members.class,
            description = "Number of eligible members, 1..65535; capped at the number of enabled members.")
    private int members;

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        var request = SetPoolMinEligibleRequest.newBuilder()
                .setPool(pool)
                .setMinEligible(members)
                .build();
        return session.write(
                stub -> stub.setPoolMinEligible(request),
                (response, page) -> page.line(session.checked()
                        .summary(
                                "pool %s now needs %d eligible members to recover from empty".formatted(pool, members),
                                response.getRevision())));
    }
}
