package io.quorumlb.maglev;

import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The typical number of slots that move between unchanged members when one of several equal members goes out or
 * returns. Nine changes in ten fall within the range. The values were measured over random addresses, not derived.
 *
 * @param low 5th percentile, in slots
 * @param high 95th percentile, in slots
 */
public record CollateralRange(int low, int high) {
    private static final CollateralRange NONE = new CollateralRange(0, 0);

    /** Active members before the change, one per column. The rows below are M = 256, 512, ... 65536. */
    private static final int[] MEMBERS = {2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 512, 1024, 4096};

    private static final int[][] VERSION_1_LOW = rows("""
        0 0 2 5 7 9 11 14 13 10 7 4 3
        0 1 2 7 10 14 16 19 25 22 17 12 9 6 4
        0 1 4 10 14 20 24 30 31 41 37 28 22 16 12 5
        0 1 5 13 20 29 34 42 46 53 66 58 49 35 27 14 7
        0 2 6 18 27 38 46 59 65 79 79 104 97 73 59 31 16
        0 2 8 24 35 53 64 80 91 110 114 134 164 147 123 71 34
        0 3 11 31 49 71 87 106 126 144 155 190 188 256 231 145 79 20
        0 3 14 45 64 101 124 149 163 192 203 256 258 307 391 293 166 46
        0 3 19 55 88 142 164 201 229 257 290 328 353 426 432 550 346 97
        """);

    private static final int[][] VERSION_1_HIGH = rows("""
        0 8 11 15 20 23 24 27 26 21 18 14 12
        0 10 17 21 28 30 35 35 42 38 32 25 21 17 14
        0 13 20 27 31 42 43 51 52 62 58 46 38 29 25 16
        0 16 30 41 40 51 58 67 72 82 91 84 72 55 45 28 17
        0 22 47 52 60 67 73 87 93 107 113 138 128 101 85 52 31
        0 34 58 81 80 91 100 112 124 141 150 173 204 185 155 97 56
        0 40 59 81 121 128 138 153 169 185 198 234 237 303 282 186 112 37
        0 37 111 149 163 170 188 205 225 237 262 310 310 362 449 340 209 71
        0 56 90 142 215 235 357 284 289 329 348 380 422 506 511 633 399 141
        """);

    /** Version 2 with one other member already out. With no other member out there is no collateral. */
    private static final int[][] VERSION_2_SECOND_HIGH = rows("""
        0 0 0 0 1 1 2 4 4 3 3 2 2
        0 0 0 0 0 2 3 5 5 5 4 3 3 2 2
        0 0 0 0 0 1 3 4 7 8 7 5 5 3 3 2
        0 0 0 0 0 0 1 3 8 9 11 9 8 6 5 3 2
        0 0 0 0 0 0 0 3 4 8 10 16 13 10 9 5 3
        0 0 0 0 0 0 0 1 2 8 12 16 23 18 15 9 4
        0 0 0 0 0 0 0 0 1 8 10 18 20 31 25 15 9 2
        0 0 0 0 0 0 0 0 0 7 7 17 18 47 38 32 16 6
        0 0 0 0 0 0 0 0 0 5 6 22 22 27 38 42 29 9
        """);

    private static int[][] rows(String text) {
        return text.strip()
                .lines()
                .map(line -> Arrays.stream(line.strip().split(" "))
                        .mapToInt(Integer::parseInt)
                        .toArray())
                .toArray(int[][]::new);
    }

    /** Returns the typical range between the tables of two definitions with the same slot count. */
    static CollateralRange between(PoolDefinition before, PoolDefinition after) {
        int changes = changes(before, after);
        if (changes == 0 && before.version() == after.version()) {
            return NONE;
        }
        int active = Math.max(activeCount(before), activeCount(after));
        boolean sameBase = after.version() == HashAlgoVersion.V2 && base(before).equals(base(after));
        CollateralRange one = sameBase ? second(before, after, active) : plain(active, after.slots());
        return new CollateralRange(changes == 1 ? one.low : 0, changes * one.high);
    }

    private static CollateralRange second(PoolDefinition before, PoolDefinition after, int active) {
        int out = Math.min(out(before), out(after));
        return switch (out) {
            case 0 -> NONE;
            case 1 -> new CollateralRange(0, interpolate(VERSION_2_SECOND_HIGH, active, after.slots()));
            // Not measured for every count. The value for a table without a base is an upper bound.
            default -> new CollateralRange(0, plain(active, after.slots()).high);
        };
    }

    private static CollateralRange plain(int active, int slots) {
        return new CollateralRange(
                interpolate(VERSION_1_LOW, active, slots), interpolate(VERSION_1_HIGH, active, slots));
    }

    /** Interpolates between the nearest columns. */
    private static int interpolate(int[][] rows, int active, int slots) {
        int[] row = rows[Integer.numberOfTrailingZeros(slots / SlotTable.SLOTS_MIN)];
        int right = 0;
        while (right < row.length - 1 && MEMBERS[right] < active) {
            right++;
        }
        if (right == 0 || MEMBERS[right] <= active) {
            return active <= 1 ? 0 : row[right];
        }
        int width = MEMBERS[right] - MEMBERS[right - 1];
        int into = active - MEMBERS[right - 1];
        return row[right - 1] + (row[right] - row[right - 1]) * into / width;
    }

    private static int changes(PoolDefinition before, PoolDefinition after) {
        SortedMap<MemberKey, Integer> weights = new TreeMap<>();
        before.members().forEach(member -> weights.put(member.key(), member.effectiveWeight()));
        int changes = 0;
        for (TableMember member : after.members()) {
            Integer old = weights.remove(member.key());
            changes += (old == null ? 0 : old) == member.effectiveWeight() ? 0 : 1;
        }
        return changes
                + (int) weights.values().stream().filter(weight -> weight > 0).count();
    }

    private static int activeCount(PoolDefinition definition) {
        return (int) definition.members().stream()
                .filter(member -> member.effectiveWeight() > 0)
                .count();
    }

    private static int out(PoolDefinition definition) {
        return (int) definition.members().stream()
                .filter(member -> member.effectiveWeight() < member.weight())
                .count();
    }

    private static List<String> base(PoolDefinition definition) {
        return definition.members().stream()
                .filter(member -> member.weight() > 0)
                .map(member -> definition.version() + " " + member.key() + " " + member.weight())
                .toList();
    }
}
