package io.quorumlb.lbctl.option;

import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --wait} option of writes other than a drain. */
public final class InstallWaitOption extends WaitOption {
    @Option(
            names = "--wait",
            paramLabel = "none|committed|installed|serving",
            description =
                    "Wait until the change is committed (none is the same), until every reachable node has verified it in its switch (installed), or until the member also receives traffic (serving).")
    private Optional<WaitLevel> level = Optional.empty();

    @Override
    Optional<WaitLevel> requested() {
        return level;
    }
}
