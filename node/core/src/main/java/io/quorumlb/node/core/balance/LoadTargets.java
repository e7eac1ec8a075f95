package io.quorumlb.node.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Divides a pool's open connections among its members. */
final class LoadTargets {
    private LoadTargets() {}

    /**
     * Returns each member's target. Where the votes leave a range of counts, the total is the one that makes the load look
     * most even, so that a wrong vote cannot create an imbalance by lowering the total.
     */
    static double[] of(List<MemberLoad> members) {
        double low = members.stream().mapToDouble(MemberLoad::atLeast).sum();
        double high = members.stream().mapToDouble(MemberLoad::atMost).sum();
        while (high - low > 0.5) {
            double middle = (low + high) / 2;
            double[] targets = divide(members, middle);
            double excess = IntStream.range(0, targets.length)
                    .mapToDouble(i -> members.get(i).countNearest(targets[i]) - targets[i])
                    .sum();
            if (excess > 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return divide(members, high);
    }

    /**
     * Divides connections in proportion to the weights, but gives no member more than its limit. If they exceed the sum of
     * the limits, the parts are proportional to the limits.
     */
    private static double[] divide(List<MemberLoad> members, double total) {
        double connections = total;
        double capacity = members.stream().mapToDouble(LoadTargets::capacity).sum();
        if (connections >= capacity) {
            double overload = connections / capacity;
            return members.stream()
                    .mapToDouble(member -> member.limit() * overload)
                    .toArray();
        }
        List<Integer> firstToFill = IntStream.range(0, members.size())
                .boxed()
                .sorted(Comparator.comparingDouble(
                        i -> capacity(members.get(i)) / members.get(i).weight()))
                .toList();
        double weight = members.stream().mapToDouble(MemberLoad::weight).sum();
        double[] targets = new double[members.size()];
        for (int i : firstToFill) {
            MemberLoad member = members.get(i);
            targets[i] = Math.min(capacity(member), connections * (member.weight() / weight));
            connections -= targets[i];
            weight -= member.weight();
        }
        return targets;
    }

    private static double capacity(MemberLoad member) {
        return member.limit() == 0 ? Double.POSITIVE_INFINITY : member.limit();
    }
}
