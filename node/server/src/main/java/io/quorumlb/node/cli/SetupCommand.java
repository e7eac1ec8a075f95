package io.quorumlb.node.cli;

import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.setup.LocalVips;
import io.quorumlb.node.setup.NetworkSetup;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.node.setup.WitnessUnit;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code lbnode setup}. */
@Command(
        name = "setup",
        description = {
            "Create the bridge, ports, addresses, ingress guard and tc filters of the 'links' section.",
            "Run it as root, once and after every boot; the quorumlb-network unit does so. It is idempotent, and does"
                    + " nothing without a 'links' section. On a witness it only removes the capabilities of the quorumlb-node unit."
        },
        footer = {"  lbnode setup --check", "  lbnode setup", "  lbnode setup --undo"})
final class SetupCommand implements NodeCommand {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(names = "--check", description = "List the steps and change nothing. Exits with 1 if any is pending.")
    private boolean check;

    @Option(names = "--undo", description = "Revert the changes that setup made. The node must be stopped.")
    private boolean undo;

    @Option(
            names = "--vips",
            description =
                    "Only restore the VIPs that servers on this host may bind. The quorumlb-vips unit does so early at boot.")
    private boolean vips;

    @Override
    public ExitCode run(Environment environment) throws IOException, ConfigurationException {
        if (check && undo) {
            throw new IllegalArgumentException("--check and --undo cannot be combined");
        }
        if (vips && (check || undo)) {
            throw new IllegalArgumentException("--vips cannot be combined with --check or --undo");
        }
        PrintStream out = environment.out();
        NodeConfiguration configuration = ConfigurationFile.load(file);
        var localVips = new LocalVips(environment.resolve(configuration.data()));
        if (vips) {
            localVips.restore();
            out.printf("VIPs for the servers on this host: %s%n", localVips.saved());
            return ExitCode.OK;
        }
        if (configuration.isWitness()) {
            return setUpWitness(out);
        }
        if (!check && SystemHost.isRunByUnit(file) && WitnessUnit.SYSTEM.remove()) {
            out.printf("Deleted %s, because this node is no witness.%n", WitnessUnit.SYSTEM.file());
        }
        var setup = new NetworkSetup(configuration.network(), out);
        SavedRuleset.copiesAtBoot().forEach(copy -> out.printf("warning: %s; delete it there%n", copy.describe()));
        if (undo) {
            requireStopped(configuration);
            boolean hadVips = localVips.remove();
            out.println(setup.undo() == 0 && !hadVips ? "There was nothing to undo." : "Reverted the network setup.");
        } else if (!configuration.network().isManaged()) {
            out.printf(
                    "%s has no 'links' section: the network of node %s is managed externally.%n",
                    file, configuration.self());
        } else if (check) {
            int pending = setup.check();
            if (pending > 0) {
                out.printf("%d pending; to apply: lbnode setup %s%n", pending, file);
                return ExitCode.FAILED;
            }
            out.println("The network is set up.");
        } else {
            out.println(
                    setup.apply() == 0
                            ? "The network is already set up; nothing was changed."
                            : "The network of node %s is ready.".formatted(configuration.self()));
        }
        return ExitCode.OK;
    }

    private ExitCode setUpWitness(PrintStream out) throws IOException {
        WitnessUnit unit = WitnessUnit.SYSTEM;
        if (!SystemHost.isRunByUnit(file)) {
            out.println("A witness needs no setup.");
        } else if (undo) {
            out.println(unit.remove() ? "Deleted %s.".formatted(unit.file()) : "There was nothing to undo.");
        } else if (check && !unit.isInstalled()) {
            out.printf("The witness's unit still has capabilities; to drop them: lbnode setup %s%n", file);
            return ExitCode.FAILED;
        } else {
            out.println(
                    unit.install()
                            ? "Wrote %s: from its next start, the witness has no capabilities.".formatted(unit.file())
                            : "The witness is already set up; nothing was changed.");
        }
        return ExitCode.OK;
    }

    /** Requires a stopped node, because a running one would repair whatever is removed. */
    private static void requireStopped(NodeConfiguration configuration) throws IOException {
        int port = configuration.ports().api();
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
        } catch (IOException _) {
            return;
        }
        throw new IOException(
                "node %s is running (port %d is open) and needs its network: stop it first, for example with 'systemctl stop quorumlb-node'"
                        .formatted(configuration.self(), port));
    }
}
