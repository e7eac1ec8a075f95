package io.quorumlb.node.core.balance;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** The counts and targets of the members that least connections balances, by index. */
final class PoolLoad {
    private final List<MemberLoad> members;
    private final double[] targets;
    private final double total;
    private final double targetSum;
    private final double weightSum;

    PoolLoad(List<MemberLoad> members) {
        this.members = members;
        this.targets = LoadTargets.of(members);
        this.total = sum(this::count);
        this.targetSum = sum(this::target);
        this.weightSum = sum(i -> member(i).weight());
    }

    int size() {
        return members.size();
    }

    MemberLoad member(int i) {
        return members.get(i);
    }

    double total() {
        return total;
    }

    double count(int i) {
        return member(i).countNearest(targets[i]);
    }

    double target(int i) {
        return targets[i];
    }

    /** Returns the member's target as a fraction of all connections. */
    double fairShare(int i) {
        return targetSum > 0 ? targets[i] / targetSum : member(i).weight() / weightSum;
    }

    IntStream indices() {
        return IntStream.range(0, size());
    }

    double sum(IntToDoubleFunction term) {
        double sum = 0;
        for (int i = 0; i < size(); i++) {
            sum += term.applyAsDouble(i);
        }
        return sum;
    }
}
