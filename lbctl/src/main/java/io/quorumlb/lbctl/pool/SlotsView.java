package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.SlotMap;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.MemberShare;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Shows a slot table: the slots per member, and a map with one letter per slot.
 *
 * @param pool the pool name
 */
record SlotsView(String pool) implements View<GetPoolSlotsResponse> {
    @Override
    public void show(GetPoolSlotsResponse slots, Page page) {
        if (slots.getGeneration() == 0) {
            page.line("pool %s has no generation yet".formatted(pool));
            return;
        }
        String heading = "pool %s, generation %d, algorithm %s, %d slots, digest %s"
                .formatted(
                        pool,
                        slots.getGeneration(),
                        EnumNames.lower(HashAlgorithm.class, slots.getAlgorithmValue()),
                        slots.getOwnersCount(),
                        ClusterStatusView.shortDigest(slots.getExpectedDigest()));
        page.line(new Cell(heading, Cell.Tone.PLAIN), verdict(slots));
        page.line("reason: " + slots.getReason()).blankLine();
        page.table(shares(slots)).line(statistics(slots)).blankLine();
        drawMap(slots, page);
    }

    private static Cell verdict(GetPoolSlotsResponse slots) {
        return switch (DigestCheck.check(slots)) {
            case EQUAL -> new Cell(" (recomputed locally: equal)", Cell.Tone.PLAIN);
            case DIFFERENT -> new Cell(" (recomputed locally: DIFFERENT)", Cell.Tone.BAD);
            case NOT_CHECKED -> new Cell("", Cell.Tone.PLAIN);
        };
    }

    private static Table shares(GetPoolSlotsResponse slots) {
        Table table = new Table("MEMBER", "ADDRESS", ">WEIGHT", ">EFFECTIVE", ">SLOTS", ">SHARE%", "CELL");
        for (int i = 0; i < slots.getMembersCount(); i++) {
            MemberShare member = slots.getMembers(i);
            double share = slots.getOwnersCount() == 0 ? 0 : 100.0 * member.getSlots() / slots.getOwnersCount();
            table.row(
                    Cell.of(name(member)),
                    Cell.of(member.getAddress()),
                    Cell.of(member.getWeight()),
                    Cell.of(member.getEffectiveWeight()),
                    Cell.of(member.getSlots()),
                    Cell.of(String.format(Locale.ROOT, "%.2f", share)),
                    Cell.of(SlotMap.letter(i)));
        }
        return table;
    }

    private static String name(MemberShare member) {
        if (member.getRetired()) {
            return "(%s %s)".formatted(member.getOutgoing() ? "outgoing" : "retired", member.getName());
        }
        return member.getName().isEmpty() ? "(deleted %d)".formatted(member.getId()) : member.getName();
    }

    private static String statistics(GetPoolSlotsResponse slots) {
        SlotBalance balance = SlotBalance.of(slots.getMembersList().stream()
                .filter(member -> member.getEffectiveWeight() > 0)
                .map(MemberShare::getSlots)
                .toList());
        return String.format(
                Locale.ROOT,
                "%d eligible members: average %.2f slots, standard deviation %.2f, max/average %.4f",
                balance.members(),
                balance.average(),
                balance.deviation(),
                balance.overprovision());
    }

    private static void drawMap(GetPoolSlotsResponse slots, Page page) {
        Map<Integer, Integer> indexById = new TreeMap<>();
        for (int i = 0; i < slots.getMembersCount(); i++) {
            indexById.put(slots.getMembers(i).getId(), i);
        }
        SlotMap.draw(slots.getOwnersCount(), slot -> indexById.getOrDefault(slots.getOwners(slot), -1), page);
    }
}
