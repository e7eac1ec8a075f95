package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.MemberRollback;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RollbackPoolResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores the member configuration of an earlier generation. */
@Command(
        description = "Restore a pool's members to an earlier generation. Restores weights, ceilings and admin states,"
                + " and drains members created since. Health checks and guards still apply.",
        footer = {"# Preview a rollback to generation 7", "lbctl pool rollback web 7 --dry-run"})
public final class PoolRollback implements SessionCommand {
    @Parameters(index = "0", paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Parameters(
            index = "1",
            paramLabel = "GENERATION",
            converter = RevisionConverter.class,
            description = "Generation to restore; see 'lbctl pool history'.")
    private long generation;

    @Option(names = "--dry-run", description = "Show the effect without changing anything.")
    private boolean dryRun;

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        var request = RollbackPoolRequest.newBuilder()
                .setPool(pool)
                .setGeneration(generation)
                .setDryRun(dryRun)
                .build();
        if (dryRun) {
            session.show(stub -> stub.rollbackPool(request), this::show);
            return ExitCode.SUCCESS;
        }
        return session.checked()
                .writeAndWait(
                        wait.level(WaitLevel.INSTALLED),
                        stub -> stub.rollbackPool(request),
                        pool,
                        RollbackPoolResponse::getRevision,
                        "pool %s rolled back to generation %d".formatted(pool, generation),
                        this::show);
    }

    private void show(RollbackPoolResponse response, Page page) {
        if (response.hasUpgrade()) {
            page.line(
                    "the slot table reverts to algorithm %s and %d slots once all nodes have built it; for progress run 'lbctl pool upgrade %s'"
                            .formatted(
                                    EnumNames.lower(
                                            HashAlgorithm.class,
                                            response.getUpgrade().getAlgorithmValue()),
                                    response.getUpgrade().getSlots(),
                                    pool));
        }
        if (response.getMembersCount() == 0 && !response.hasUpgrade()) {
            page.line("pool %s already matches generation %d".formatted(pool, generation));
            return;
        }
        Table table = new Table("MEMBER", "WEIGHT", "ADMIN", "CEILING", "NOTE");
        for (MemberRollback member : response.getMembersList()) {
            table.row(
                    Cell.of(member.getMember()),
                    Cell.of(change(
                            Integer.toString(member.getWeightBefore()), Integer.toString(member.getWeightAfter()))),
                    Cell.of(change(admin(member.getAdminBeforeValue()), admin(member.getAdminAfterValue()))),
                    Cell.of(change(
                            Integer.toString(member.getCeilingBefore()), Integer.toString(member.getCeilingAfter()))),
                    Cell.of(member.getCreatedSince() ? "created since" : ""));
        }
        page.table(table);
        if (response.hasChange()) {
            ApplyView.show(response.getChange(), page);
        } else {
            page.line("revision %d".formatted(response.getRevision()));
        }
    }

    private static String admin(int value) {
        return EnumNames.lower(AdminState.class, value);
    }

    private static String change(String before, String after) {
        return before.equals(after) ? after : before + " -> " + after;
    }
}
