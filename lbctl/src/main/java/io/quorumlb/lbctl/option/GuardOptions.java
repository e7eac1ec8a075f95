package io.quorumlb.lbctl.option;

import io.quorumlb.proto.v1.PoolGuards;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for a pool's guards (safety limits). Omitted options leave their fields unchanged. */
public final class GuardOptions {
    @Option(
            names = "--mass-failure",
            paramLabel = "PERCENT",
            converter = PercentConverter.class,
            description =
                    "Share of the eligible weight that a majority may mark down within twice the detection time."
                            + " Above it, all voters with fresh observations must agree. 100%% disables the guard. Default: 50%%.")
    private Optional<Integer> massFailure = Optional.empty();

    @Option(
            names = "--max-moved",
            paramLabel = "PERCENT",
            converter = PercentConverter.class,
            description = "Maximum share of slots that one configuration change, such as a drain, may move."
                    + " 100%% disables the guard. Default: 60%%.")
    private Optional<Integer> movedMax = Optional.empty();

    @Option(
            names = "--panic",
            paramLabel = "PERCENT",
            converter = PercentConverter.class,
            description =
                    "Panic threshold: if less than this share of the enabled weight is healthy, all enabled members"
                            + " receive traffic. Default: 0%% (disabled).")
    private Optional<Integer> panic = Optional.empty();

    @Option(
            names = "--flap-limit",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Flap penalty above which a member is held down. Each health change adds 1000."
                    + " 0 disables flap damping. Default: 4000.")
    private Optional<Integer> flapLimit = Optional.empty();

    @Option(
            names = "--flap-reuse",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Flap penalty below which a held-down member may return. Default: 1500.")
    private Optional<Integer> flapReuse = Optional.empty();

    @Option(
            names = "--flap-half-life",
            paramLabel = "TIME",
            converter = DurationConverter.HalfLife.class,
            description = "Half-life of the flap penalty, 1s..60m. Default: 60s.")
    private Optional<Duration> flapHalfLife = Optional.empty();

    @Option(
            names = "--min-generation-interval",
            paramLabel = "TIME",
            converter = DurationConverter.Guard.class,
            description = "Minimum time between generations caused only by health changes, 0..60s. Default: 200ms.")
    private Optional<Duration> generationInterval = Optional.empty();

    @Option(
            names = "--settle-max",
            paramLabel = "TIME",
            converter = DurationConverter.Guard.class,
            description =
                    "Maximum time a new leader waits for fresh observations from a majority, 0..60s. Default: 3s.")
    private Optional<Duration> settleMax = Optional.empty();

    /** Returns the guards that were specified. */
    public PoolGuards guards() {
        var guards = PoolGuards.newBuilder();
        massFailure.ifPresent(guards::setMassFailurePercent);
        movedMax.ifPresent(guards::setMovedMaxPercent);
        panic.ifPresent(guards::setPanicPercent);
        flapLimit.ifPresent(guards::setFlapLimit);
        flapReuse.ifPresent(guards::setFlapReuse);
        flapHalfLife.ifPresent(time -> guards.setFlapHalfLifeMillis((int) time.toMillis()));
        generationInterval.ifPresent(time -> guards.setGenerationIntervalMillis((int) time.toMillis()));
        settleMax.ifPresent(time -> guards.setSettleMaxMillis((int) time.toMillis()));
        return guards.build();
    }
}
