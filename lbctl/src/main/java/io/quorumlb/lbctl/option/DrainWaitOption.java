package io.quorumlb.lbctl.option;

import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --wait} option of {@code member drain}. */
public final class DrainWaitOption extends WaitOption {
    @Option(
            names = "--wait",
            paramLabel = "none|committed|installed|gone",
            description =
                    "Wait until the change is committed (none is the same), until every reachable node has verified it in its switch (installed), or until the member also has no open connections (gone); without source NAT, that is after 30 s without traffic.")
    private Optional<WaitLevel> level = Optional.empty();

    @Override
    Optional<WaitLevel> requested() {
        return level;
    }
}
