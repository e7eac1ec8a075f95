package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Reports the connections of drained members, and waits until they have ended. */
final class DrainWait {
    private static final Duration TIMEOUT_MIN = RemainingConnections.QUIET.plusSeconds(2);
    private static final Duration FIRST_REPORT = Duration.ofSeconds(1);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

    private final RemainingConnections connections;
    private final Console console;

    DrainWait(ClusterClient client, Console console, List<MemberPath> members) {
        this.connections = new RemainingConnections(
                client::poll,
                members,
                members.size() == 1 ? members.getFirst().toString() : "the selection",
                RemainingConnections.QUIET,
                System::nanoTime);
        this.console = console;
    }

    /**
     * Checks, before the write, that the timeout is long enough to observe the quiet period.
     *
     * @throws CommandFailure if it is too short
     */
    static void requireTimeout(Duration timeout) {
        if (timeout.compareTo(TIMEOUT_MIN) <= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--wait gone needs 30 s without packets unless the pool uses source NAT, but --timeout is %d s: raise it, for example --timeout 1h"
                            .formatted(timeout.toSeconds()));
        }
    }

    /** Prints the current connections. */
    void report() {
        RemainingConnections.Sample sample = connections.sample();
        console.printMessage(sample.text() + (sample.exact() ? "" : "; its idle connections are not counted"));
    }

    /** Succeeds once no connection remains; fails if the budget expires first. */
    ExitCode await(TimeBudget budget) {
        var nextReport = new TimeBudget(FIRST_REPORT);
        while (true) {
            RemainingConnections.Sample sample = connections.sample();
            if (sample.ended()) {
                console.printMessage(sample.text());
                return ExitCode.SUCCESS;
            }
            if (budget.remaining().compareTo(sample.period()) < 0) {
                console.printMessage(sample.text() + "; it remains drained: raise --timeout to wait longer");
                return ExitCode.FAILURE;
            }
            if (!nextReport.remaining().isPositive()) {
                console.printMessage(sample.text());
                nextReport = new TimeBudget(REPORT_PERIOD);
            }
            LockSupport.parkNanos(sample.period().toNanos());
        }
    }
}
