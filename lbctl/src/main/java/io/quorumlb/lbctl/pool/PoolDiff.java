package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DiffGenerationsRequest;
import io.quorumlb.proto.v1.DiffGenerationsResponse;
import io.quorumlb.proto.v1.MemberDifference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Compares two generations of a pool. */
@Command(
        description = "Compare two generations of a pool. Exits with 1 if any slot moved.",
        footer = {"# Compare generation 7 with the current generation", "lbctl pool diff web 7"})
public final class PoolDiff implements SessionCommand {
    private static final int BAR_MAX = 30;

    @Parameters(index = "0", paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Parameters(
            index = "1",
            paramLabel = "FROM",
            converter = RevisionConverter.class,
            description = "First generation; see 'lbctl pool history'.")
    private long from;

    @Parameters(
            index = "2",
            paramLabel = "TO",
            arity = "0..1",
            converter = RevisionConverter.class,
            description = "Second generation. Default: the current generation.")
    private long to;

    @Override
    public ExitCode run(Session session) {
        var request = DiffGenerationsRequest.newBuilder()
                .setPool(pool)
                .setFrom(from)
                .setTo(to)
                .build();
        var response = session.compare(stub -> stub.diffGenerations(request), this::show);
        return response.getMoved() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private void show(DiffGenerationsResponse diff, Page page) {
        page.line("pool %s, generation %d -> %d: %d of %d slots moved (%d collateral)"
                .formatted(
                        pool,
                        diff.getFrom(),
                        diff.getTo(),
                        diff.getMoved(),
                        diff.getSlotsAfter(),
                        diff.getForeignMoved()));
        Table table = new Table("MEMBER", "ADDRESS", "WEIGHT", "EFFECTIVE", ">SLOTS", ">DIFFERENCE", "BEFORE AND AFTER")
                .wideOnly("ADDRESS");
        int maxSlots = diff.getMembersList().stream()
                .mapToInt(member -> Math.max(member.getMemberSlotsBefore(), member.getMemberSlotsAfter()))
                .max()
                .orElse(0);
        for (MemberDifference member : diff.getMembersList()) {
            int delta = member.getMemberSlotsAfter() - member.getMemberSlotsBefore();
            table.row(
                    Cell.of(member.getName().isEmpty() ? "(deleted)" : member.getName()),
                    Cell.of(member.getAddress()),
                    Cell.of(change(member.getWeightBefore(), member.getWeightAfter())),
                    Cell.of(change(member.getEffectiveBefore(), member.getEffectiveAfter())),
                    Cell.of(member.getMemberSlotsAfter()),
                    Cell.of(delta == 0 ? "" : "%+d".formatted(delta)),
                    Cell.of(bars(member, maxSlots)));
        }
        page.table(table);
    }

    private static String change(int before, int after) {
        return before == after ? Integer.toString(after) : before + " -> " + after;
    }

    /** Draws the retained share as #, followed by + for gained or - for lost slots. */
    private static String bars(MemberDifference member, int maxSlots) {
        int before = length(member.getMemberSlotsBefore(), maxSlots);
        int after = length(member.getMemberSlotsAfter(), maxSlots);
        return "#".repeat(Math.min(before, after)) + (after >= before ? "+" : "-").repeat(Math.abs(after - before));
    }

    private static int length(int slots, int maxSlots) {
        return maxSlots == 0 ? 0 : (int) Math.ceil((double) slots * BAR_MAX / maxSlots);
    }
}
