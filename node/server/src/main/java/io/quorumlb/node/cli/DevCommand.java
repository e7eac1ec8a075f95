package io.quorumlb.node.cli;

import java.io.IOException;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code lbnode dev}. */
@Command(
        name = "dev",
        description = {
            "Run a simulated three-node cluster in one process, for client development.",
            "The cluster listens on loopback only, and its traffic is simulated. Inject faults with 'lbctl dev'. Nothing is"
                    + " kept when it stops; save the configuration with 'lbctl export'."
        },
        footer = {"  lbnode dev", "  lbnode dev --port 7500 --empty"})
final class DevCommand implements NodeCommand {
    @Option(
            names = "--port",
            paramLabel = "N",
            description = "The first of 25 consecutive ports, 1024..65500. Default: 7400.")
    private int port = 7_400;

    @Option(names = "--empty", description = "Start without the example configuration.")
    private boolean empty;

    @Option(names = "--witness", description = "Make n3 a witness, which votes and probes but forwards nothing.")
    private boolean witness;

    @Option(names = "--no-traffic", description = "Simulate no clients, so that all counters stay at zero.")
    private boolean noTraffic;

    @Option(names = "--log", description = "Print the nodes' log.")
    private boolean log;

    @Override
    public ExitCode run(Environment environment) throws IOException, InterruptedException {
        var options = new DevMode.Options(port, !empty, witness, !noTraffic);
        if (log) {
            Logging.enable();
        } else {
            // Three nodes log a lot, and 'lbctl events' shows the same.
            Logging.errorsOnly();
        }
        ServiceLoader.load(DevMode.class).findFirst().orElseThrow().run(options, environment.out());
        return ExitCode.OK;
    }
}
