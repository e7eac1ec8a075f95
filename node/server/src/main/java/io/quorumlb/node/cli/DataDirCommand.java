package io.quorumlb.node.cli;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What is done to the folder of a node that does not run; the words of the command line. */
enum DataDirCommand {
    RESTORE(RestoreCommand.USAGE),
    RECOVER(RecoverCommand.USAGE),
    RESET(ResetCommand.USAGE);

    private final String usage;

    DataDirCommand(String usage) {
        this.usage = usage;
    }

    String usage() {
        return usage;
    }

    static Optional<DataDirCommand> of(String word) {
        return Arrays.stream(values())
                .filter(order -> order.name().toLowerCase(Locale.ROOT).equals(word))
                .findFirst();
    }
}
