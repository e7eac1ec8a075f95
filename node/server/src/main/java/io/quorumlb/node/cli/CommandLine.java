package io.quorumlb.node.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What the command line asks for. */
sealed interface CommandLine {
    /** How to call the program. */
    String USAGE = """
            usage: lbnode FILE           run the node that FILE (YAML) configures
                   lbnode --check FILE   only say whether FILE can be used, and the files and folders that it names
                   lbnode init [FILE]    write a first FILE for this machine (lbnode init --help)
                   lbnode join ADDRESS/TOKEN   become a node of a cluster that waits for this machine (lbnode join --help)
                   lbnode dev            run a cluster in this process, to write clients against (lbnode dev --help)
                   lbnode setup [FILE]   make the network that the section 'links' of FILE wants: bridge, ports, addresses,
                                         guard; once, as root, and again at each start of the machine. What is there stays.
                         --check         only say what is there and what is to do
                         --undo          take back what was made, and only that
                                         without FILE: /etc/quorumlb/node.yaml
                   lbnode restore BACKUP [FILE]
                                         have a new node begin with a file of 'lbctl backup'
                   lbnode recover [FILE] have this node go on alone, after the majority was lost for good
                   lbnode reset [FILE]   have this node begin anew, and keep what it had
                                         (each with --help says more)
                   lbnode --version      say which version this is
            exit: 0 checked, done or stopped, 1 it cannot be done, or --check found something to do,
                  64 wrong usage or configuration, 65 the node's log is damaged and stays so,
                  74 its disk cannot be written: started again, the node waits until it can""";

    /** The word that begins orders for the network. A file of that name is called ./setup. */
    String SETUP = "setup";

    /** Where a node's configuration is unless somebody says otherwise. */
    Path DEFAULT_FILE = Path.of("/etc/quorumlb/node.yaml");

    /** Run the node. */
    record Run(Path file) implements CommandLine {}

    /** Check the configuration. */
    record Check(Path file) implements CommandLine {}

    /**
     * Write a configuration.
     *
     * @param arguments what follows {@code init}
     */
    record Init(List<String> arguments) implements CommandLine {}

    /**
     * Become a node of a cluster.
     *
     * @param arguments what follows {@code join}
     */
    record Join(List<String> arguments) implements CommandLine {}

    /**
     * Run a cluster for development.
     *
     * @param arguments what follows {@code dev}
     */
    record Dev(List<String> arguments) implements CommandLine {}

    /**
     * Do something to the folder of a node that does not run.
     *
     * @param order what
     * @param arguments what follows it
     */
    record Folder(DataDirCommand order, List<String> arguments) implements CommandLine {}

    /** Make the network, look at it, or take it back. */
    record Setup(Path file, SetupMode order) implements CommandLine {}

    /** Show how to call the program. */
    record Help() implements CommandLine {}

    /** Say which version this is. */
    record Version() implements CommandLine {}

    /** It cannot be understood. */
    record Wrong(String problem) implements CommandLine {}

    /** Reads the arguments. */
    static CommandLine parse(List<String> arguments) {
        if (!arguments.isEmpty() && arguments.getFirst().equals("dev")) {
            return new Dev(arguments.subList(1, arguments.size()));
        }
        if (!arguments.isEmpty() && arguments.getFirst().equals("init")) {
            return new Init(arguments.subList(1, arguments.size()));
        }
        if (!arguments.isEmpty() && arguments.getFirst().equals("join")) {
            return new Join(arguments.subList(1, arguments.size()));
        }
        Optional<DataDirCommand> folder =
                arguments.isEmpty() ? Optional.empty() : DataDirCommand.of(arguments.getFirst());
        if (folder.isPresent()) {
            return new Folder(folder.get(), arguments.subList(1, arguments.size()));
        }
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return new Help();
        }
        if (arguments.contains("--version") || arguments.contains("-V")) {
            return new Version();
        }
        return !arguments.isEmpty() && arguments.getFirst().equals(SETUP)
                ? parseSetup(arguments.subList(1, arguments.size()))
                : parseRun(arguments);
    }

    private static CommandLine parseSetup(List<String> arguments) {
        List<String> options = arguments.stream()
                .filter(argument -> argument.startsWith("-"))
                .distinct()
                .toList();
        List<String> files =
                arguments.stream().filter(argument -> !argument.startsWith("-")).toList();
        if (options.size() > 1) {
            return new Wrong("one of --check and --undo at a time, not %s".formatted(String.join(" and ", options)));
        }
        if (files.size() > 1) {
            return new Wrong("one configuration file is needed, %d are given".formatted(files.size()));
        }
        String option = options.isEmpty() ? "" : options.getFirst();
        Optional<SetupMode> order = SetupMode.of(option);
        if (order.isEmpty()) {
            return new Wrong("'%s' is not an option of setup: --check or --undo".formatted(option));
        }
        return withFile(
                files.isEmpty() ? DEFAULT_FILE.toString() : files.getFirst(), file -> new Setup(file, order.get()));
    }

    private static CommandLine parseRun(List<String> arguments) {
        boolean check = arguments.contains("--check");
        List<String> files = arguments.stream()
                .filter(argument -> !argument.equals("--check"))
                .toList();
        Optional<String> option =
                files.stream().filter(argument -> argument.startsWith("-")).findFirst();
        if (option.isPresent()) {
            return new Wrong("'%s' is not an option".formatted(option.get()));
        }
        if (files.size() != 1) {
            return new Wrong("one configuration file is needed, %d are given".formatted(files.size()));
        }
        return withFile(files.getFirst(), file -> check ? new Check(file) : new Run(file));
    }

    private static CommandLine withFile(String name, Function<Path, CommandLine> order) {
        try {
            return order.apply(Path.of(name));
        } catch (InvalidPathException _) {
            return new Wrong("'%s' is not a file name".formatted(name.replace('\0', '?')));
        }
    }
}
