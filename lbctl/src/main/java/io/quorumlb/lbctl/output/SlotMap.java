package io.quorumlb.lbctl.output;

import java.util.Locale;
import java.util.function.IntUnaryOperator;

/** Draws a slot table with one coloured letter per slot. */
public final class SlotMap {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final String UNASSIGNED = ".";
    private static final int CELLS_PER_LINE = 64;
    private static final int CELLS_MAX = 4096;

    private SlotMap() {}

    /** Returns the letter of a member; letters repeat after 62 members. */
    public static String letter(int index) {
        return LETTERS.substring(index % LETTERS.length(), (index % LETTERS.length()) + 1);
    }

    /** Returns the number of slots per cell that keeps the map within 4096 cells. */
    public static int slotsPerCell(int slots) {
        return Math.max(1, slots / CELLS_MAX);
    }

    /**
     * Draws lines of 64 cells.
     *
     * @param slots the number of slots
     * @param owner maps a slot to its member's index; negative if unassigned
     */
    public static void draw(int slots, IntUnaryOperator owner, Page page) {
        int digits = Integer.toString(slots).length();
        int step = slotsPerCell(slots);
        for (int start = 0; start < slots; start += step * CELLS_PER_LINE) {
            StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%" + digits + "d  ", start));
            int end = Math.min(start + step * CELLS_PER_LINE, slots);
            for (int slot = start; slot < end; slot += step) {
                int index = owner.applyAsInt(slot);
                line.append(index < 0 ? UNASSIGNED : page.palette().paint(index, letter(index)));
            }
            page.rawLine(line.toString());
        }
    }
}
