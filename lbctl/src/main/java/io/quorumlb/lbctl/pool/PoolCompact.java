package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.CompactPoolResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes deleted members from the base of a pool's slot table. */
@Command(
        description = "Remove deleted members from a pool's slot table. This moves slots of other members,"
                + " so preview it with --dry-run.",
        footer = {"# Preview the slot movement", "lbctl pool compact web --dry-run"})
public final class PoolCompact implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Option(names = "--dry-run", description = "Show how many slots would move, without changing anything.")
    private boolean dryRun;

    @Option(
            names = "--moved-max",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Maximum number of slots to move. Default: a quarter of the pool's slots.")
    private int movedMax;

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        var request = CompactPoolRequest.newBuilder()
                .setPool(name)
                .setDryRun(dryRun)
                .setMovedMax(movedMax)
                .build();
        if (dryRun) {
            session.show(stub -> stub.compactPool(request), (response, page) -> page.line(describe(response)));
            return session.checked().predictHolds(name);
        }
        return session.checked()
                .writeAndWait(
                        wait.level(WaitLevel.INSTALLED),
                        stub -> stub.compactPool(request),
                        name,
                        CompactPoolResponse::getRevision,
                        "pool %s compacted".formatted(name),
                        (response, page) ->
                                page.line(session.checked().summary(describe(response), response.getRevision())));
    }

    private String describe(CompactPoolResponse response) {
        return "pool %s: %s %d deleted members %s, %d slots %s (%d collateral)"
                .formatted(
                        name,
                        dryRun ? "would remove" : "removed",
                        response.getRetiredCount(),
                        response.getRetiredList(),
                        response.getMoved(),
                        dryRun ? "would move" : "moved",
                        response.getCollateral());
    }
}
