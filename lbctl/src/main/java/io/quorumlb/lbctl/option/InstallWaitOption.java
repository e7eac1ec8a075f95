package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --wait} option of writes that a pool's generation can verify. */
public final class InstallWaitOption {
    @Option(
            names = "--wait",
            paramLabel = "none|committed|installed|serving",
            description =
                    "Wait until the change is committed (none is the same), until every reachable node has verified it in its switch (installed), or until the member also receives traffic (serving). 'lbctl member drain' also accepts gone.")
    private Optional<WaitLevel> level = Optional.empty();

    /**
     * Returns the requested level, or the command's default.
     *
     * @throws CommandFailure if the level applies only to a drain
     */
    public WaitLevel level(WaitLevel defaultLevel) {
        if (untilGone()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--wait: 'gone' applies only to 'lbctl member drain'; use none, committed, installed or serving");
        }
        return level.orElse(defaultLevel);
    }

    /** Returns true if the user specified a level. */
    public boolean isSpecified() {
        return level.isPresent();
    }

    /** Returns true if the command must wait until the drained member receives no more traffic. */
    public boolean untilGone() {
        return level.equals(Optional.of(WaitLevel.GONE));
    }
}
