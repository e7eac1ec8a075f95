package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The adjustment of a generation's effective weights to the members' open connections. It changes only the slot table: a
 * member stays eligible whatever its load, so guards, status and retention ignore it.
 *
 * @param percents the part of its effective weight that a member uses, 0..99, by ID; an absent member uses all of it
 * @param full the members that have reached their connection limit
 */
public record LoadWeights(SortedMap<Integer, Integer> percents, SortedSet<Integer> full) {
    /** The percentage of a member without an adjustment. */
    public static final int ALL = 100;

    /** No adjustment. */
    public static final LoadWeights NONE = new LoadWeights(new TreeMap<>(), new TreeSet<>());

    /** Clamps the percentages. */
    public LoadWeights {
        SortedMap<Integer, Integer> clamped = new TreeMap<>(percents);
        clamped.values().removeIf(percent -> percent >= ALL);
        clamped.replaceAll((_, percent) -> Math.max(0, percent));
        percents = Collections.unmodifiableSortedMap(clamped);
        full = Collections.unmodifiableSortedSet(new TreeSet<>(full));
    }

    /** Returns the part of its effective weight that a member uses, 0..100. */
    public int percent(int member) {
        return percents.getOrDefault(member, ALL);
    }

    /** Returns a copy with only the percentages and the full members that pass their tests. */
    public LoadWeights retain(IntPredicate keepsPercent, IntPredicate staysFull) {
        SortedMap<Integer, Integer> keptPercents = new TreeMap<>(percents);
        keptPercents.keySet().removeIf(id -> !keepsPercent.test(id));
        SortedSet<Integer> keptFull = new TreeSet<>(full);
        keptFull.removeIf(id -> !staysFull.test(id));
        return new LoadWeights(keptPercents, keptFull);
    }

    /** Returns true if there are eligible members and all of them are full. */
    public boolean allFull(List<TableMember> members) {
        return !full.isEmpty()
                && members.stream()
                        .filter(member -> member.effectiveWeight() > 0)
                        .map(member -> full.contains(member.id()))
                        .reduce(Boolean::logicalAnd)
                        .orElse(false);
    }

    /**
     * Returns the adjusted table inputs. A full member gets no slot unless all are full, and one at 0 % gets none
     * unless no other member would have any, so no adjustment empties a table.
     * All weights are first multiplied by one factor, which keeps the base table and lets a weight of 1 be divided.
     */
    public PoolDefinition adjust(PoolDefinition definition) {
        if (equals(NONE)) {
            return definition;
        }
        List<TableMember> members = definition.members();
        int scale = TableMember.WEIGHT_MAX
                / members.stream().map(TableMember::weight).reduce(1, Math::max);
        boolean limits = !allFull(members);
        Predicate<TableMember> open = member -> member.effectiveWeight() > 0 && !(limits && full.contains(member.id()));
        boolean skips = members.stream().filter(open).anyMatch(member -> percent(member.id()) > 0);
        return PoolDefinition.of(
                definition.version(),
                definition.poolId(),
                definition.slots(),
                members.stream()
                        .map(member -> new TableMember(
                                member.id(),
                                member.key(),
                                member.weight() * scale,
                                !open.test(member) || (skips && percent(member.id()) == 0)
                                        ? 0
                                        : Math.max(1, member.effectiveWeight() * scale * percent(member.id()) / ALL)))
                        .toList());
    }
}
