package io.quorumlb.node.cli;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.ovs.flow.DatapathType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Builds and writes a node's first configuration from flags, prompts and the host's defaults, for {@code init} and
 * {@code join}.
 */
final class ConfigurationWizard {

    private static final String FLAT_HINT =
            "For hosts with one interface and no BGP, run instead: lbnode init --nodes ADDRESS,... --unused ADDRESS,...";
    private static final int EXAMPLE_BYTES_MAX = 64 << 10;
    private static final Pattern NO_NODE = Pattern.compile("(?m)^node:[ \\t]*$");

    private final HostFacts host;
    private final HostControl control;
    private final PrintStream out;
    private final Optional<BufferedReader> terminal;

    ConfigurationWizard(Environment environment) {
        this(environment, environment.host().get());
    }

    ConfigurationWizard(Environment environment, HostFacts host) {
        this.host = host;
        this.control = environment.control();
        this.out = environment.out();
        this.terminal = environment.terminal();
    }

    /**
     * A valid configuration that has not been written yet.
     *
     * @param file the destination
     */
    record PendingFile(Path file, String text, NodeConfiguration configuration) {}

    /**
     * Builds and validates a configuration without writing it.
     *
     * @param given the values of each flag on the command line
     * @param complete adds what the flags do not describe
     * @throws IllegalArgumentException if flags are missing or invalid; names each
     * @throws IOException if the file exists
     */
    PendingFile prepare(Path file, Map<InitFlag, List<String>> given, UnaryOperator<ConfigurationTemplate> complete)
            throws IOException {
        InitAnswers answers = answers(given);
        requireUnused(file);
        if (terminal.isPresent()) {
            prompt(answers, terminal.get());
        } else {
            applyDefaults(answers);
        }
        return prepare(file, complete.apply(answers.file()));
    }

    /** Builds and validates the configuration of a witness, on its own host. It prompts for nothing. */
    PendingFile prepareWitness(Path file, Map<InitFlag, List<String>> given, WitnessOption witness) throws IOException {
        for (InitFlag flag : List.of(InitFlag.NODE, InitFlag.UPLINK, InitFlag.SEGMENT, InitFlag.NEXT_HOP)) {
            if (given.containsKey(flag)) {
                throw new IllegalArgumentException("%s does not apply: this host has %s, so it is the witness '%s'"
                        .formatted(flag.flag(), witness.address(), witness.id()));
            }
        }
        if (!given.containsKey(InitFlag.NODES)) {
            throw new IllegalArgumentException("--nodes ID=ADDRESS,... is missing: the hosts that forward traffic");
        }
        InitAnswers answers = answers(given);
        answers.set(InitFlag.NODE, witness.id().value());
        return prepare(file, witness.addTo(answers.file()));
    }

    /** Validates a complete configuration without writing it. */
    static PendingFile prepare(Path file, ConfigurationTemplate template) throws IOException {
        requireUnused(file);
        String text = template.text();
        try {
            return new PendingFile(file, text, ConfigurationFile.parse(file.toString(), text));
        } catch (ConfigurationException e) {
            throw new IllegalArgumentException("nothing was written: " + e.getMessage(), e);
        }
    }

    /** Fails if the file exists, unless it is the package's unedited example. */
    static void requireUnused(Path file) throws IOException {
        if (!isUsed(file)) {
            return;
        }
        String remedy = "choose another file";
        try {
            var _ = ConfigurationFile.load(file);
        } catch (ConfigurationException _) {
            remedy = "correct the errors that 'lbnode --check %s' lists, or %s".formatted(file, remedy);
        }
        throw new IOException("%s already exists and was not changed: %s".formatted(file, remedy));
    }

    /** Writes the file. The caller prints the next steps. */
    void write(PendingFile pending) throws IOException {
        write(pending.file(), pending.text());
        NodeConfiguration configuration = pending.configuration();
        out.printf("%s: node %s of cluster %s%n", pending.file(), configuration.self(), configuration.clusterId());
        if (configuration.dataplane().datapathType() == DatapathType.SYSTEM) {
            out.println(control.capacity().describe());
        }
    }

    /** Returns true if the file exists and is not the package's unedited example, which has no node ID. */
    private static boolean isUsed(Path file) throws IOException {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                && !(Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                        && Files.size(file) < EXAMPLE_BYTES_MAX
                        && NO_NODE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .find());
    }

    private InitAnswers answers(Map<InitFlag, List<String>> given) {
        var answers = new InitAnswers(host);
        List<String> problems = new ArrayList<>();
        given.forEach((flag, values) -> {
            for (String value : values) {
                try {
                    answers.set(flag, value);
                } catch (IllegalArgumentException e) {
                    problems.add("%s: %s".formatted(flag.flag(), e.getMessage()));
                }
            }
        });
        throwIfAny(problems);
        return answers;
    }

    private static void throwIfAny(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n  ", problems));
        }
    }

    /** Applies the host's defaults and reports every flag that has none. */
    private static void applyDefaults(InitAnswers answers) {
        List<String> problems = new ArrayList<>();
        for (InitFlag flag : answers.missing()) {
            Optional<String> suggested = answers.defaultValue(flag);
            String hint = answers.hint(flag);
            try {
                suggested.ifPresent(text -> answers.set(flag, text));
            } catch (IllegalArgumentException e) {
                problems.add(
                        "%s is missing, and this host's default is invalid: %s".formatted(flag.flag(), e.getMessage()));
            }
            if (suggested.isEmpty()) {
                problems.add("%s %s is missing: %s%s"
                        .formatted(
                                flag.flag(),
                                flag.syntax(),
                                flag.prompt(),
                                hint.isEmpty() ? "" : " (%s)".formatted(hint)));
            }
        }
        if (answers.missing().containsAll(List.of(InitFlag.UPLINK, InitFlag.SEGMENT))) {
            problems.add(FLAT_HINT);
        }
        throwIfAny(problems);
    }

    private void prompt(InitAnswers answers, BufferedReader from) throws IOException {
        if (answers.missing().containsAll(List.of(InitFlag.UPLINK, InitFlag.SEGMENT))) {
            out.println(FLAT_HINT);
        }
        for (InitFlag flag : answers.missing()) {
            while (!promptOnce(flag, answers, from)) {
                // The error has been printed; prompt again.
            }
            if (flag == InitFlag.SEGMENT) {
                promptForMoreSegments(answers, from);
            }
        }
    }

    private void promptForMoreSegments(InitAnswers answers, BufferedReader from) throws IOException {
        while (true) {
            out.printf("Another segment, or Enter to continue%n  %s: ", InitFlag.SEGMENT.syntax());
            out.flush();
            String line = from.readLine();
            if (line == null || line.isBlank()) {
                return;
            }
            try {
                answers.set(InitFlag.SEGMENT, line.strip());
            } catch (IllegalArgumentException e) {
                out.println("  " + e.getMessage());
            }
        }
    }

    private boolean promptOnce(InitFlag flag, InitAnswers answers, BufferedReader from) throws IOException {
        Optional<String> suggested = answers.defaultValue(flag);
        String hint = answers.hint(flag);
        out.printf(
                "%s%s%n  %s%s: ",
                flag.prompt(),
                hint.isEmpty() ? "" : " (%s)".formatted(hint),
                flag.syntax(),
                suggested.map(" [%s]"::formatted).orElse(""));
        out.flush();
        String line = from.readLine();
        if (line == null) {
            throw new IOException("nothing was written: unexpected end of input");
        }
        String answer = line.isBlank() ? suggested.orElse("") : line.strip();
        try {
            answers.set(flag, answer);
            return true;
        } catch (IllegalArgumentException e) {
            out.println("  " + e.getMessage());
            return false;
        }
    }

    private static void write(Path file, String text) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a parent directory");
        DurableFiles.createDirectories(directory);
        Path temporary = Files.createTempFile(directory, ".node", ".new");
        try {
            Files.writeString(temporary, text, StandardCharsets.UTF_8);
            // The file holds no secret, and the controller does not run as root.
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
            DurableFiles.force(temporary);
            if (isUsed(file)) {
                throw new FileAlreadyExistsException(file.toString());
            }
            DurableFiles.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileAlreadyExistsException _) {
            throw new IOException("%s already exists and was not changed".formatted(file));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
