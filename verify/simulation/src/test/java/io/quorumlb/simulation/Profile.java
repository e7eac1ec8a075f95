package io.quorumlb.simulation;

import io.quorumlb.simulation.Minimum.ConnectionShare;
import io.quorumlb.simulation.Minimum.PerRun;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The families of worlds that seeds are drawn from, each with the least that its runs must check. */
enum Profile {
    ANY,
    CONNECTIONS,
    PRIMARY,
    TUNNELS,
    POWER_LOSS,
    WEIGHTS,
    CHECKS,
    WITNESS,
    LARGE,
    NODE_MEMBERS;

    WorldSettings settings(long seed, int nodes) {
        return switch (this) {
            case ANY -> WorldSettings.drawn(seed, nodes);
            case CONNECTIONS -> WorldSettings.withConnections(seed, nodes);
            case PRIMARY -> WorldSettings.withSinglePrimary(seed, nodes);
            case TUNNELS -> WorldSettings.withTunnels(seed, nodes);
            case POWER_LOSS -> WorldSettings.withPowerLosses(seed, nodes);
            case WEIGHTS -> WorldSettings.withReportedWeights(seed, nodes);
            case CHECKS -> WorldSettings.withOtherChecks(seed, nodes);
            case WITNESS -> WorldSettings.withWitness(seed, nodes);
            case LARGE -> WorldSettings.withNonVoters(seed, nodes);
            case NODE_MEMBERS -> WorldSettings.withNodeMembers(seed, nodes);
        };
    }

    /** Returns the size of the smallest cluster of this profile. */
    int nodesMin() {
        return this == LARGE ? WorldSettings.VOTERS_MAX + 1 : 3;
    }

    /** Returns the minimums of runs without additional clients. */
    List<Minimum> minimums() {
        return switch (this) {
            case ANY, CHECKS, WITNESS, LARGE -> general();
            case CONNECTIONS, NODE_MEMBERS ->
                List.of(
                        new ConnectionShare(67),
                        new PerRun(Measure.CONNECTIONS, 120),
                        new PerRun(Measure.THROUGH_FAULT, 50),
                        new PerRun(Measure.OUTLIVED_SLOT, 20),
                        new PerRun(Measure.GENERATIONS, 5),
                        new PerRun(Measure.REBUILDS, 20),
                        new PerRun(Measure.INPUT_CHANGES, 1),
                        new PerRun(Measure.WRITES, 15),
                        new PerRun(Measure.FAILOVERS, 0.5));
            case PRIMARY ->
                List.of(
                        new ConnectionShare(60),
                        new PerRun(Measure.CONNECTIONS, 50),
                        new PerRun(Measure.THROUGH_FAULT, 20),
                        new PerRun(Measure.FORMER_PRIMARY, 3),
                        new PerRun(Measure.PRIMARY_CHANGES, 1.5),
                        new PerRun(Measure.VERDICTS, 2),
                        new PerRun(Measure.FAILOVERS, 0.5));
            case TUNNELS -> general(new PerRun(Measure.OVERFLOW_PACKETS, 20));
            case POWER_LOSS -> general(new PerRun(Measure.LOSSY_CRASHES, 0.25));
            case WEIGHTS -> general(new PerRun(Measure.REPORTED_WEIGHTS, 1));
        };
    }

    /** These minimums allow for the three seeds in ten that draw a fixed scenario, which has no connections. */
    private static List<Minimum> general(Minimum... more) {
        return Stream.concat(
                        Stream.<Minimum>of(
                                new ConnectionShare(50),
                                new PerRun(Measure.CONNECTIONS, 15),
                                new PerRun(Measure.THROUGH_FAULT, 0.4),
                                new PerRun(Measure.VERDICTS, 0.3),
                                new PerRun(Measure.GENERATIONS, 1),
                                new PerRun(Measure.WRITES, 3),
                                new PerRun(Measure.FAILOVERS, 0.3)),
                        Stream.of(more))
                .toList();
    }

    /** Returns the value of {@code --profile}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
