package io.quorumlb.consensus.model;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * An operator's permission for a pool's next generation to bypass some guards. That generation consumes the override,
 * whatever it changes. The override does not expire.
 *
 * @param guards the guards to bypass
 * @param baseGeneration the number of the preceding generation; 0 before the first
 */
public record GuardOverride(SortedSet<Guard> guards, long baseGeneration) {
    /** Validates the arguments and copies the set. */
    public GuardOverride {
        if (baseGeneration < 0) {
            throw new IllegalArgumentException("override base generation %d is below 0".formatted(baseGeneration));
        }
        if (guards.isEmpty()) {
            throw new IllegalArgumentException("override without guards: name at least one");
        }
        guards = Collections.unmodifiableSortedSet(new TreeSet<>(guards));
    }
}
