package io.quorumlb.simulation;

import java.util.Optional;

/** The least that a set of runs must have checked. Invariants also hold in a run in which nothing happens. */
sealed interface Minimum {
    /** Describes the shortfall of a number of runs with these counts; empty if there is none. */
    Optional<String> shortfall(Coverage coverage, int runs);

    /** An average count per run. The total is rounded down, so that a few runs need no rare event. */
    record PerRun(Measure measure, double average) implements Minimum {
        @Override
        public Optional<String> shortfall(Coverage coverage, int runs) {
            long needed = (long) (average * runs);
            return coverage.checked(measure) >= needed
                    ? Optional.empty()
                    : Optional.of("%d %s instead of at least %d".formatted(coverage.checked(measure), measure, needed));
        }
    }

    /** The share of the established connections that no excuse applied to. */
    record ConnectionShare(int percent) implements Minimum {
        @Override
        public Optional<String> shortfall(Coverage coverage, int runs) {
            long checked = coverage.checked(Measure.CONNECTIONS);
            long all = checked + coverage.excused();
            return checked * 100 >= all * percent
                    ? Optional.empty()
                    : Optional.of("%d of %d connections instead of at least %d %%".formatted(checked, all, percent));
        }
    }
}
