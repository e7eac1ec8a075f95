package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of writing commands whose effect a pool's generation proves. */
public final class ProvableWait {
    @Option(
            names = "--wait",
            paramLabel = "LEVEL",
            description =
                    "none, committed, installed: until every reachable node has proven it from its switch; "
                            + "or serving: until the member takes traffic as well. The answer to a write comes once it is committed, so none adds nothing to that.")
    private Optional<WaitLevel> level = Optional.empty();

    /**
     * Returns what was asked for, or else the command's own level.
     *
     * @throws CommandFailure if that is for a drain only
     */
    public WaitLevel level(WaitLevel otherwise) {
        if (untilGone()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--wait: 'gone' is for 'lbctl member drain'; use none, committed, installed or serving");
        }
        return level.orElse(otherwise);
    }

    /** Returns true if the user chose a level. */
    public boolean isGiven() {
        return level.isPresent();
    }

    /** Returns true if the command is to wait until nothing goes to a drained member any more. */
    public boolean untilGone() {
        return level.equals(Optional.of(WaitLevel.GONE));
    }
}
