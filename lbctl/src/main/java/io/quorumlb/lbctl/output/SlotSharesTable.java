package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.MemberSlots;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;

/** The table of each member's slots before and after a planned change. */
public final class SlotSharesTable {
    private static final double PERCENT = 100;

    private SlotSharesTable() {}

    /** Returns the table. */
    public static Table of(List<MemberSlots> members) {
        int before = sum(members, MemberSlots::getBefore);
        int after = sum(members, MemberSlots::getAfter);
        Table table =
                new Table("MEMBER", ">SLOTS", ">AFTER", ">SHARE", ">SHARE AFTER", ">GAINED", ">LOST", ">COLLATERAL");
        for (MemberSlots member : members) {
            Cell collateral = Cell.of(member.getCollateral());
            table.row(
                    Cell.of(member.getMember() + (member.getDeleted() ? " (deleted)" : "")),
                    Cell.of(member.getBefore()),
                    Cell.of(member.getAfter()),
                    share(member.getBefore(), before),
                    share(member.getAfter(), after),
                    Cell.of(member.getGained()),
                    Cell.of(member.getLost()),
                    member.getCollateral() == 0 ? collateral : collateral.withTone(Cell.Tone.WARNING));
        }
        return table;
    }

    /** Returns the listener names as a suffix for a heading; empty if there are none. */
    public static String listenersSuffix(List<String> listeners) {
        return listeners.isEmpty() ? "" : ", used by " + String.join(", ", listeners);
    }

    private static int sum(List<MemberSlots> members, ToIntFunction<MemberSlots> slots) {
        return members.stream().mapToInt(slots).sum();
    }

    private static Cell share(int slots, int total) {
        return Cell.of(total == 0 ? "" : String.format(Locale.ROOT, "%.1f%%", slots * PERCENT / total));
    }
}
