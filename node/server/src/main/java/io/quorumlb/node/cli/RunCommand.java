package io.quorumlb.node.cli;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.PathCheck;
import io.quorumlb.node.runtime.Preload;
import io.quorumlb.node.runtime.RaftLogFailedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The top-level command, which runs a node or checks its configuration. */
@Command(
        name = "lbnode",
        customSynopsis = {"lbnode [--check] FILE", "       lbnode COMMAND [OPTIONS]"},
        description = "Run the load balancer node that FILE configures, or prepare a host for one.",
        footer = {
            "  lbnode /etc/quorumlb/node.yaml",
            "  lbnode --check /etc/quorumlb/node.yaml",
            "  lbnode setup --help"
        },
        subcommands = {
            InitCommand.class,
            JoinCommand.class,
            SetupCommand.class,
            FirewallCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            ResetCommand.class,
            DevCommand.class
        })
final class RunCommand implements NodeCommand {
    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The node's configuration file.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--check",
            description = "Validate FILE and the files and directories that it names, list all problems, and exit."
                    + " Run it as the node's user.")
    private boolean check;

    @SuppressWarnings("UnusedVariable") // Read by picocli.
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 100,
            description = "Print the help.")
    private boolean help;

    @SuppressWarnings("UnusedVariable") // Read by picocli.
    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            scope = ScopeType.INHERIT,
            order = 101,
            description = "Print the version.")
    private boolean version;

    /** Returns the command that runs the node of a configuration file. */
    static RunCommand of(Path file) {
        var command = new RunCommand();
        command.file = Optional.of(file);
        return command;
    }

    @Override
    public ExitCode run(Environment environment) throws ConfigurationException, InterruptedException {
        Path path = file.orElseThrow(() -> new IllegalArgumentException("expected a configuration file or a command"));
        if (!check) {
            Preload.start();
        }
        NodeConfiguration configuration = ConfigurationFile.loadForStart(path);
        return check ? check(path, configuration, environment) : start(configuration, environment);
    }

    private static ExitCode check(Path path, NodeConfiguration configuration, Environment environment) {
        List<String> problems = PathCheck.problems(configuration, Instant.now());
        if (!problems.isEmpty()) {
            environment
                    .err()
                    .printf(
                            "lbnode: %s is valid, but node %s cannot start on this host:%n  %s%n",
                            path, configuration.self(), String.join("\n  ", problems));
            return ExitCode.FAILED;
        }
        environment
                .out()
                .printf("%s is valid: node %s of cluster %s%n", path, configuration.self(), configuration.clusterId());
        return ExitCode.OK;
    }

    private static ExitCode start(NodeConfiguration configuration, Environment environment)
            throws InterruptedException {
        Logging.enable();
        PrintStream err = environment.err();
        Logger log = LoggerFactory.getLogger(Main.class);
        log.info(
                "quorumlb node {} starting cluster={} nodes={} address={} data={}",
                configuration.self(),
                configuration.clusterId(),
                configuration.nodes().keySet(),
                configuration.address(),
                configuration.data());
        try {
            environment.runner().run(configuration);
            return ExitCode.OK;
        } catch (IOException e) {
            err.printf("lbnode: node %s cannot run: %s%n", configuration.self(), e.getMessage());
            return switch (e instanceof RaftLogFailedException failed ? failed.fault() : LogFault.OTHER) {
                case DISK -> ExitCode.DISK_UNWRITABLE;
                case STORED -> ExitCode.LOG_DAMAGED;
                case OTHER -> ExitCode.FAILED;
            };
        } catch (RuntimeException e) {
            log.error("node stopped after an internal error", e);
            err.printf("lbnode: node %s stopped after an internal error, see its log: %s%n", configuration.self(), e);
            return ExitCode.FAILED;
        }
    }
}
