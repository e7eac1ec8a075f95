package io.quorumlb.node.cli;

import ch.qos.logback.classic.Level;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.PathCheck;
import io.quorumlb.node.probe.ProbeTlsPolicy;
import io.quorumlb.node.runtime.Node;
import io.quorumlb.node.runtime.RaftLogFailedException;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The entry point of {@code lbnode}. */
final class Main {
    private static final int DONE = 0;
    private static final int CANNOT_RUN = 1;
    private static final int WRONG_USAGE = 64;
    /** The stored data is unreadable; a restart does not help. */
    private static final int LOG_UNREADABLE = 65;
    /** After a restart the node waits until its disk is writable. */
    private static final int DISK_UNWRITABLE = 74;

    private static final String LOG = "--log";

    private Main() {}

    /** Runs a node. */
    interface Runner {
        /**
         * Runs the node until it is stopped.
         *
         * @throws IOException if the node cannot start; the message is meant for the operator
         */
        void run(NodeConfiguration configuration) throws IOException, InterruptedException;
    }

    public static void main(String[] arguments) {
        ProbeTlsPolicy.install();
        int exit = run(
                List.of(arguments),
                System.out,
                System.err,
                configuration ->
                        // Wall-clock time grows between starts. If the clock was set back, peers report the higher
                        // incarnation and the node moves above it.
                        Node.run(configuration, Instant.now().toEpochMilli()));
        System.out.flush();
        System.exit(exit);
    }

    /** Does what the arguments ask for and returns the exit code. */
    static int run(List<String> arguments, PrintStream out, PrintStream err, Runner runner) {
        try {
            return switch (CommandLine.parse(arguments)) {
                case CommandLine.Help _ -> {
                    out.println(CommandLine.USAGE);
                    yield DONE;
                }
                case CommandLine.Version _ -> {
                    out.println("lbnode " + Node.version().orElse("development"));
                    yield DONE;
                }
                case CommandLine.Wrong(String problem) -> {
                    err.println("lbnode: " + problem);
                    err.println(CommandLine.USAGE);
                    yield WRONG_USAGE;
                }
                case CommandLine.Dev(var rest) -> dev(rest, out, err);
                case CommandLine.Init(var rest) -> init(rest, out, err);
                case CommandLine.Folder(var order, var rest) -> folder(order, rest, out, err);
                case CommandLine.Join(var rest) -> join(rest, out, err);
                case CommandLine.Check(var file) -> check(file, out, err);
                case CommandLine.Setup(var file, var order) ->
                    new SetupCommand(ConfigurationFile.load(file), file, out).run(order) ? DONE : CANNOT_RUN;
                case CommandLine.Run(var file) -> start(ConfigurationFile.load(file), err, runner);
            };
        } catch (ConfigurationException e) {
            err.println("lbnode: " + e.getMessage());
            return WRONG_USAGE;
        } catch (IOException e) {
            err.println("lbnode: " + e.getMessage());
            return CANNOT_RUN;
        }
    }

    private static int check(Path file, PrintStream out, PrintStream err) throws ConfigurationException {
        NodeConfiguration configuration = ConfigurationFile.load(file);
        List<String> problems = PathCheck.problems(configuration, Instant.now());
        if (!problems.isEmpty()) {
            err.printf(
                    "lbnode: %s is valid, but node %s cannot start on this host:%n  %s%n",
                    file, configuration.self(), String.join("\n  ", problems));
            return CANNOT_RUN;
        }
        out.printf("%s is valid: node %s of cluster %s%n", file, configuration.self(), configuration.clusterId());
        return DONE;
    }

    private static int init(List<String> arguments, PrintStream out, PrintStream err) throws IOException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(InitCommand.USAGE);
            return DONE;
        }
        try {
            init(out).run(arguments);
            return DONE;
        } catch (IllegalArgumentException e) {
            err.println("lbnode: " + e.getMessage());
            err.println("'lbnode init --help' shows how it is used");
            return WRONG_USAGE;
        }
    }

    private static Optional<BufferedReader> terminal() {
        return Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .map(console -> new BufferedReader(console.reader()));
    }

    private static int folder(DataDirCommand order, List<String> arguments, PrintStream out, PrintStream err)
            throws IOException, ConfigurationException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(order.usage());
            return DONE;
        }
        bridgeJulToSlf4j();
        logErrorsOnly();
        var confirmation = new Confirmation(out, terminal());
        try {
            switch (order) {
                case RESTORE -> new RestoreCommand(out).run(arguments);
                case RECOVER -> new RecoverCommand(out, confirmation).run(arguments);
                case RESET -> new ResetCommand(out, confirmation).run(arguments);
            }
            return DONE;
        } catch (IllegalArgumentException e) {
            err.println("lbnode: " + e.getMessage());
            err.println("'lbnode %s --help' shows how it is used"
                    .formatted(order.name().toLowerCase(Locale.ROOT)));
            return WRONG_USAGE;
        }
    }

    private static void logErrorsOnly() {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof ch.qos.logback.classic.Logger root) {
            root.setLevel(Level.ERROR);
        }
    }

    private static InitCommand init(PrintStream out) throws IOException {
        return new InitCommand(HostFacts.read(), out, terminal());
    }

    private static int join(List<String> arguments, PrintStream out, PrintStream err) throws IOException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(JoinCommand.USAGE);
            return DONE;
        }
        try {
            new JoinCommand(init(out), out, Path.of("/")).run(arguments);
            return DONE;
        } catch (IllegalArgumentException e) {
            err.println("lbnode: " + e.getMessage());
            err.println("'lbnode join --help' shows how it is used");
            return WRONG_USAGE;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return CANNOT_RUN;
        }
    }

    private static int dev(List<String> arguments, PrintStream out, PrintStream err) {
        DevMode dev = ServiceLoader.load(DevMode.class).findFirst().orElseThrow();
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(dev.usage());
            return DONE;
        }
        bridgeJulToSlf4j();
        if (!arguments.contains(LOG)) {
            // Three nodes say much, and nothing that 'lbctl events' does not.
            logErrorsOnly();
        }
        try {
            dev.run(arguments.stream().filter(argument -> !argument.equals(LOG)).toList(), out);
            return DONE;
        } catch (IllegalArgumentException e) {
            err.println("lbnode: " + e.getMessage());
            err.println(dev.usage());
            return WRONG_USAGE;
        } catch (IOException e) {
            err.println("lbnode: " + e.getMessage());
            return CANNOT_RUN;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return DONE;
        }
    }

    private static void bridgeJulToSlf4j() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static int start(NodeConfiguration configuration, PrintStream err, Runner runner) {
        bridgeJulToSlf4j();
        Logger log = LoggerFactory.getLogger(Main.class);
        log.info(
                "quorumlb node {} starting cluster={} nodes={} address={} data={}",
                configuration.self(),
                configuration.clusterId(),
                configuration.nodes().keySet(),
                configuration.address(),
                configuration.data());
        try {
            runner.run(configuration);
            return DONE;
        } catch (RaftLogFailedException e) {
            err.printf("lbnode: node %s cannot run: %s%n", configuration.self(), e.getMessage());
            return switch (e.fault()) {
                case DISK -> DISK_UNWRITABLE;
                case STORED -> LOG_UNREADABLE;
                case OTHER -> CANNOT_RUN;
            };
        } catch (IOException e) {
            err.printf("lbnode: node %s cannot run: %s%n", configuration.self(), e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            err.printf("lbnode: node %s was interrupted%n", configuration.self());
        } catch (RuntimeException e) {
            log.error("node stopped after an internal error", e);
            err.printf("lbnode: node %s stopped after an internal error, see its log: %s%n", configuration.self(), e);
        }
        return CANNOT_RUN;
    }
}
