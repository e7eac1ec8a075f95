package io.quorumlb.lbctl.pool;

import java.util.List;

/**
 * Statistics on the distribution of slots over the eligible members.
 *
 * @param members the number of eligible members
 * @param average the mean slots per member; 0 without members
 * @param deviation the standard deviation of the slots per member
 * @param overprovision the maximum divided by the mean; 0 without members
 */
public record SlotBalance(int members, double average, double deviation, double overprovision) {
    /** Computes the statistics from each eligible member's slot count. */
    public static SlotBalance of(List<Integer> slots) {
        double average = slots.stream().mapToInt(Integer::intValue).average().orElse(0);
        double variance = slots.stream()
                .mapToDouble(count -> (count - average) * (count - average))
                .average()
                .orElse(0);
        int max = slots.stream().mapToInt(Integer::intValue).max().orElse(0);
        return new SlotBalance(slots.size(), average, Math.sqrt(variance), average == 0 ? 0 : max / average);
    }
}
