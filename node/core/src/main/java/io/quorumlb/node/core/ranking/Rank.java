package io.quorumlb.node.core.ranking;

import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A node's faults, for all traffic or for one VIP.
 *
 * @param faults the reason of each, worst first
 * @param shares for the faults that concern a part of a pool, the percentage of its weight
 */
public record Rank(SortedMap<Kind, String> faults, SortedMap<Kind, Integer> shares) {
    /** A total order for choosing among nodes. Only {@link #isBetterThan} justifies a move. */
    public static final Comparator<Rank> BEST_FIRST = Comparator.comparing(Rank::fitness)
            .reversed()
            .thenComparingInt(rank -> rank.faults.size())
            .thenComparingInt(Rank::totalShare);

    public Rank {
        faults = Collections.unmodifiableSortedMap(faults);
        shares = Collections.unmodifiableSortedMap(shares);
    }

    public Rank(SortedMap<Kind, String> faults) {
        this(faults, Collections.emptySortedMap());
    }

    /** Returns the fitness that the worst fault leaves. */
    public Fitness fitness() {
        return faults.isEmpty() ? Fitness.FIT : faults.firstKey().fitness();
    }

    /** Returns the worst fault as a predicate for the node's name; empty for a fit node. */
    public String reason() {
        return faults.isEmpty() ? "" : faults.firstEntry().getValue();
    }

    /**
     * Returns true if traffic gains by moving here from the other node. A fault in one pool is never exchanged for a
     * fault in another. The relation has no cycle, so lasting faults cause a finite number of moves.
     */
    public boolean isBetterThan(Rank other) {
        if (!hasFaultBeyond(other)) {
            return other.hasFaultBeyond(this) || hasSmallerFaultsThan(other);
        }
        return other.faults.keySet().stream()
                .anyMatch(kind -> !kind.scope().isPerPool() && kind.fitness().isWorseThan(fitness()));
    }

    /** Returns true if both nodes have the same faults, and one is smaller here while none is larger. */
    public boolean hasSmallerFaultsThan(Rank other) {
        return totalShare() < other.totalShare()
                && faults.keySet().equals(other.faults.keySet())
                && shares.entrySet().stream()
                        .allMatch(share -> share.getValue() <= other.shares.getOrDefault(share.getKey(), 0));
    }

    private int totalShare() {
        return shares.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns true if the other node lacks one of this node's faults. */
    public boolean hasFaultBeyond(Rank other) {
        return !other.faults.keySet().containsAll(faults.keySet());
    }

    /** Returns this rank with one more fault. */
    public Rank with(Kind kind, String reason) {
        SortedMap<Kind, String> more = new TreeMap<>(faults);
        more.putIfAbsent(kind, reason);
        return new Rank(more, shares);
    }

    public boolean has(Kind kind) {
        return faults.containsKey(kind);
    }

    /** Returns this rank without the selected faults. */
    public Rank without(Predicate<Kind> ignored) {
        SortedMap<Kind, String> others = new TreeMap<>(faults);
        others.keySet().removeIf(ignored);
        SortedMap<Kind, Integer> otherShares = new TreeMap<>(shares);
        otherShares.keySet().removeIf(ignored);
        return new Rank(others, otherShares);
    }

    /** Returns the rank that the node would have in service. */
    public Rank inService() {
        return without(Kind.ofNode(Fitness.LEAVING)::equals);
    }

    /** Returns the reason why the node can take no traffic over at all; empty if it can. */
    public Optional<String> obstacle() {
        return faults.entrySet().stream()
                .filter(fault -> fault.getKey().scope() == Scope.NODE
                        && fault.getKey().fitness().isWorseThan(Fitness.PARTIAL))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
