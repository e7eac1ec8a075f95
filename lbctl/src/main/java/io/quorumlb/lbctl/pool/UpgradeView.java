package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.PoolUpgradePlan;
import io.quorumlb.proto.v1.UpgradePoolResponse;
import io.quorumlb.proto.v1.UpgradedMember;
import io.quorumlb.proto.v1.UpgradingNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Shows the effect of a pool upgrade and the nodes it is waiting for.
 *
 * @param pool the pool name
 * @param changeRequested true if the user requested a new table, false for a status query
 */
record UpgradeView(String pool, boolean changeRequested) implements View<UpgradePoolResponse> {
    private static final double PERCENT = 100;

    /** The memory that one slot's flow uses in Open vSwitch. */
    private static final double FLOW_KIB = 0.7;

    @Override
    public void show(UpgradePoolResponse response, Page page) {
        if (!response.hasPlan()) {
            page.line(
                    changeRequested
                            ? "pool %s already has the requested slot table".formatted(pool)
                            : "pool %s has no pending upgrade; start one with --algorithm or --slots".formatted(pool));
            return;
        }
        PoolUpgradePlan plan = response.getPlan();
        page.line("pool %s: %s".formatted(pool, describe(plan)));
        page.line("%s of the slots move to another member; all connections are kept"
                .formatted(percent(plan.getMoved(), plan)));
        page.blankLine().table(members(plan)).blankLine();
        page.line("per switch: %d slot flows instead of %d (%s); all pools use %d of %d"
                .formatted(
                        plan.getRows(),
                        plan.getRowsBefore(),
                        memory(plan.getRows() - plan.getRowsBefore()),
                        plan.getAllRows(),
                        plan.getAllRowsMax()));
        if (plan.getNodesCount() > 0 && !changeRequested) {
            page.line("waiting until %s for all in-service nodes to build the same table"
                    .formatted(Instant.ofEpochMilli(plan.getUpgrade().getUntilMillis())));
            page.table(nodes(plan));
        }
    }

    /** Returns for example {@code algorithm v1 -> v2, slots 1024 -> 4096}. */
    static String describe(PoolUpgradePlan plan) {
        List<String> changes = new ArrayList<>();
        if (plan.getAlgorithmBefore() != plan.getAlgorithm()) {
            changes.add("algorithm %s -> %s"
                    .formatted(
                            EnumNames.lower(HashAlgorithm.class, plan.getAlgorithmBeforeValue()),
                            EnumNames.lower(HashAlgorithm.class, plan.getAlgorithmValue())));
        }
        if (plan.getSlotsBefore() != plan.getSlots()) {
            changes.add("slots %d -> %d".formatted(plan.getSlotsBefore(), plan.getSlots()));
        }
        return String.join(", ", changes);
    }

    private static String percent(int part, PoolUpgradePlan plan) {
        return String.format(Locale.ROOT, "%.1f %%", PERCENT * part / plan.getWhole());
    }

    private static String memory(int flows) {
        return flows == 0
                ? "no additional memory"
                : String.format(
                        Locale.ROOT,
                        "about %.1f MiB %s",
                        Math.abs(flows) * FLOW_KIB / 1024,
                        flows > 0 ? "more" : "less");
    }

    private static Table members(PoolUpgradePlan plan) {
        Table table = new Table("MEMBER", ">SLOTS", ">AFTER", ">GAINS", ">GIVES");
        for (UpgradedMember member : plan.getMembersList()) {
            table.row(
                    Cell.of(member.getMember()),
                    Cell.of(member.getSlotsBefore()),
                    Cell.of(member.getSlots()),
                    Cell.of(percent(member.getGained(), plan)),
                    Cell.of(percent(member.getLost(), plan)));
        }
        return table;
    }

    private static Table nodes(PoolUpgradePlan plan) {
        Table table = new Table("NODE", "TABLE", "DETAIL");
        for (UpgradingNode node : plan.getNodesList()) {
            table.row(
                    Cell.of(node.getNode()),
                    node.getAgrees() ? new Cell("built", Cell.Tone.GOOD) : new Cell("missing", Cell.Tone.BAD),
                    Cell.of(node.getReason()));
        }
        return table;
    }
}
