package io.quorumlb.node.core.report;

import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** The eligible members of a pool and the time of each change, derived from the retained generations. */
final class EligibilityHistory {
    private final SortedSet<Integer> serving = new TreeSet<>();
    private final Map<Integer, Long> changed = new HashMap<>();
    private long firstMillis;
    private long lastChangeMillis;
    private boolean everServed;

    private EligibilityHistory() {}

    /**
     * Returns the history of a pool.
     *
     * @param history its generations, oldest first; may be empty
     */
    static EligibilityHistory of(List<PoolGeneration> history) {
        var result = new EligibilityHistory();
        if (!history.isEmpty()) {
            result.firstMillis = history.getFirst().committedMillis();
            result.lastChangeMillis = result.firstMillis;
            history.getLast().eligible().forEach(member -> result.serving.add(member.id()));
            result.everServed = history.stream().anyMatch(generation -> !isEmpty(generation));
            for (int i = 1; i < history.size(); i++) {
                result.compare(history.get(i - 1), history.get(i));
            }
        }
        return result;
    }

    private static boolean isEmpty(PoolGeneration generation) {
        return generation.members().stream().allMatch(member -> member.effectiveWeight() == 0);
    }

    /** Both member lists are sorted by ID, so one merge pass finds all changes. */
    private void compare(PoolGeneration before, PoolGeneration after) {
        List<TableMember> old = before.members();
        List<TableMember> current = after.members();
        int i = 0;
        int j = 0;
        while (i < old.size() || j < current.size()) {
            int oldId = i < old.size() ? old.get(i).id() : Integer.MAX_VALUE;
            int currentId = j < current.size() ? current.get(j).id() : Integer.MAX_VALUE;
            boolean served = oldId <= currentId && old.get(i++).effectiveWeight() > 0;
            boolean serves = currentId <= oldId && current.get(j++).effectiveWeight() > 0;
            if (served != serves) {
                changed.put(Math.min(oldId, currentId), after.committedMillis());
                lastChangeMillis = after.committedMillis();
            }
        }
    }

    boolean everServed() {
        return everServed;
    }

    /** Returns the IDs of the members that are eligible in the latest generation. */
    SortedSet<Integer> eligible() {
        return Collections.unmodifiableSortedSet(serving);
    }

    boolean anyEligible() {
        return !serving.isEmpty();
    }

    boolean serves(int member) {
        return serving.contains(member);
    }

    /** Returns the last change of the set of eligible members, in milliseconds since the epoch; 0 if unknown. */
    long sinceMillis() {
        return lastChangeMillis;
    }

    /** Returns the last change of a member's eligibility, in milliseconds since the epoch; 0 if unknown. */
    long sinceMillis(int member) {
        return changed.getOrDefault(member, firstMillis);
    }
}
