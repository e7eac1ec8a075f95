package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --wait} option of writes that no generation can verify. */
public final class CommitWait {
    @Option(
            names = "--wait",
            paramLabel = "none|committed",
            description = "Wait level. Both are equivalent, because a write always responds after its commit.")
    private Optional<WaitLevel> level = Optional.empty();

    /**
     * Validates the level before the write.
     *
     * @throws CommandFailure if the level cannot be verified
     */
    public void check() {
        if (level.filter(requested -> requested.compareTo(WaitLevel.COMMITTED) > 0)
                .isPresent()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    ("--wait: '%s' is not supported here, because no pool generation reflects this write;"
                                    + " use committed and check 'lbctl cluster status'")
                            .formatted(level.get().name().toLowerCase(Locale.ROOT)));
        }
    }
}
