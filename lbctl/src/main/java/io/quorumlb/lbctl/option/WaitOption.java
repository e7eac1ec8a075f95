package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Optional;

/** The {@code --wait} option of writes that a pool's generation can verify. Subclasses declare its help. */
public abstract sealed class WaitOption permits InstallWaitOption, DrainWaitOption {
    WaitOption() {}

    /** Returns the level that the user specified. */
    abstract Optional<WaitLevel> requested();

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
        return requested().orElse(defaultLevel);
    }

    /** Returns true if the command must wait until the drained member receives no more traffic. */
    public boolean untilGone() {
        return requested().equals(Optional.of(WaitLevel.GONE));
    }
}
