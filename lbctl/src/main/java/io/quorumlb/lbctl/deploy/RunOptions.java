package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.session.RemainingConnections;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The settings of each turn of a run. */
final class RunOptions {
    /** The ways to treat connections that outlast the deadline. */
    enum OnDeadline {
        RUN,
        STOP
    }

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            converter = DurationConverter.Deadline.class,
            description = "Longest wait for a drained member's connections to end, 0s..7d. Default: 5m.")
    Duration deadline = Duration.ofMinutes(5);

    @Option(
            names = "--on-deadline",
            paramLabel = "run|stop",
            description = "Run the command although connections remain at the deadline, or stop. Default: run.")
    OnDeadline onDeadline = OnDeadline.RUN;

    @Option(
            names = "--idle-time",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Time without packets after which connections that are not counted are taken to have ended,"
                    + " 1s..7d. Set it above your slowest request. Default: 30s.")
    Duration idleTime = RemainingConnections.QUIET;

    @Option(
            names = "--cold-standbys",
            description =
                    "Do not wait for a standby to respond after the command, because only the primary's server runs.")
    boolean coldStandbys;

    @Option(
            names = "--command-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Terminate the command after this time, 1s..7d. Default: no limit.")
    Optional<Duration> commandTimeout = Optional.empty();

    @Option(
            names = "--health-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Longest wait for the member to pass its health check, and then to serve, 1s..7d."
                    + " Default: 5m plus the time of the check's rise probes.")
    Optional<Duration> healthTimeout = Optional.empty();

    @Option(
            names = "--ramp",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Slow start: time to reach the full weight, 1s..7d. The next turn waits for it.")
    Duration ramp = Duration.ZERO;

    @Option(
            names = "--max-concurrent",
            paramLabel = "N",
            converter = CountConverter.Members.class,
            description = "Number of runs, including this one, that may have members of one pool out. Default: 1.")
    int concurrentMax = 1;
}
