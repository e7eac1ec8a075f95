package io.quorumlb.maglev;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * Statistics on how evenly a table distributes its slots, relative to the members' effective weights.
 *
 * @param shares the share of each member with an effective weight, ordered by key
 * @param average mean slots per such member, 0 if there is none
 * @param deviation population standard deviation of their slot counts
 * @param variation coefficient of variation: deviation / average, 0 without members
 * @param overprovision the highest ratio of slots to exact share, which capacity planning must allow for; 0 without
 *     members
 * @param surplus the largest number of slots by which a member exceeds its exact share, at least 0
 * @param shortfall the largest number of slots by which a member falls short of its exact share, at least 0
 */
public record Balance(
        List<Share> shares,
        double average,
        double deviation,
        double variation,
        double overprovision,
        double surplus,
        double shortfall) {
    public Balance {
        shares = List.copyOf(shares);
    }

    /**
     * A member's actual and exact share.
     *
     * @param member the member
     * @param slots slots it owns
     * @param exact M x effective weight / sum of effective weights
     */
    public record Share(TableMember member, int slots, double exact) {
        /** Returns slots above the exact share, negative if below. */
        public double excess() {
            return slots - exact;
        }
    }

    /** Measures a table. */
    public static Balance of(SlotTable table) {
        List<TableMember> active = table.definition().members().stream()
                .filter(member -> member.effectiveWeight() > 0)
                .toList();
        if (active.isEmpty()) {
            return new Balance(Collections.emptyList(), 0, 0, 0, 0, 0, 0);
        }
        SortedMap<Integer, Integer> slots = table.slotsByMember();
        double weights = active.stream().mapToLong(TableMember::effectiveWeight).sum();
        List<Share> shares = active.stream()
                .map(member -> new Share(
                        member,
                        slots.getOrDefault(member.id(), 0),
                        table.slots() * (double) member.effectiveWeight() / weights))
                .toList();
        double average = shares.stream().mapToInt(Share::slots).average().orElse(0);
        double deviation = Math.sqrt(shares.stream()
                .mapToDouble(share -> (share.slots() - average) * (share.slots() - average))
                .average()
                .orElse(0));
        return new Balance(
                shares,
                average,
                deviation,
                average == 0 ? 0 : deviation / average,
                shares.stream()
                        .mapToDouble(share -> share.slots() / share.exact())
                        .max()
                        .orElse(0),
                Math.max(0, shares.stream().mapToDouble(Share::excess).max().orElse(0)),
                Math.max(0, -shares.stream().mapToDouble(Share::excess).min().orElse(0)));
    }
}
