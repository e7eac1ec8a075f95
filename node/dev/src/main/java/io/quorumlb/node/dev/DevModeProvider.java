package io.quorumlb.node.dev;

import io.quorumlb.node.cli.DevMode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** Registers {@code lbnode dev} with the server's command line. */
public final class DevModeProvider implements DevMode {
    @Override
    public String usage() {
        return DevProgram.USAGE;
    }

    @Override
    public void run(List<String> arguments, PrintStream out) throws IOException, InterruptedException {
        DevProgram.run(arguments, out);
    }
}
