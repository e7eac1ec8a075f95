package io.quorumlb.node.cli;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.NodeConfiguration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Implements {@code lbnode init}, which writes a node's first configuration. */
final class InitCommand {
    /** How it is called. */
    static final String USAGE = """
            usage: lbnode init [FILE]     write a configuration for this machine; without FILE: /etc/quorumlb/node.yaml
              --nodes ID=ADDRESS,...                        all nodes of the cluster
              --uplink INTERFACE=ADDRESS/LENGTH,...         towards clients: interface, this node's own addresses there
              --segment NAME=INTERFACE=ADDRESS/LENGTH,...   a network with members; as often as there are some
              --next-hop ADDRESS,...                        router towards clients; by default one that the machine uses there
              --node ID                                     by default the machine's name
              --cluster NAME                                by default lb
              --access DIR                                  folder of node.crt, node.key and ca.crt; by default /etc/quorumlb/access
            At a terminal it asks for what is missing. It never overwrites a file.""";

    private static final int EXAMPLE_BYTES_MAX = 64 << 10;
    private static final Pattern NO_NODE = Pattern.compile("(?m)^node:[ \\t]*$");

    private final HostFacts host;
    private final PrintStream out;
    private final Optional<BufferedReader> terminal;

    /**
     * Creates the command.
     *
     * @param terminal the operator's input; empty if there is no terminal
     */
    InitCommand(HostFacts host, PrintStream out, Optional<BufferedReader> terminal) {
        this.host = host;
        this.out = out;
        this.terminal = terminal;
    }

    /**
     * Writes the file.
     *
     * @throws IllegalArgumentException if flags are missing or invalid; names each
     * @throws IOException if the file exists or cannot be written
     */
    void run(List<String> arguments) throws IOException {
        var answers = new InitAnswers(host);
        PendingFile pending = prepare(arguments, answers);
        write(pending);
        printNextSteps(pending.file(), answers);
    }

    /**
     * A valid configuration that has not been written yet.
     *
     * @param file the destination
     */
    record PendingFile(Path file, String text, NodeConfiguration configuration) {}

    /** Builds and validates a configuration without writing it. */
    PendingFile prepare(List<String> arguments) throws IOException {
        return prepare(arguments, new InitAnswers(host));
    }

    private PendingFile prepare(List<String> arguments, InitAnswers answers) throws IOException {
        Path file = read(arguments, answers);
        if (isUsed(file)) {
            throw new IOException("%s already exists and was not changed: choose another file".formatted(file));
        }
        if (terminal.isPresent()) {
            prompt(answers, terminal.get());
        } else {
            applyDefaults(answers);
        }
        String text = answers.file().text();
        try {
            return new PendingFile(file, text, ConfigurationFile.parse(file.toString(), text));
        } catch (ConfigurationException e) {
            throw new IllegalArgumentException("nothing was written: " + e.getMessage(), e);
        }
    }

    /** Writes the file. The caller prints the next steps. */
    void write(PendingFile pending) throws IOException {
        write(pending.file(), pending.text());
        NodeConfiguration configuration = pending.configuration();
        out.printf("%s: node %s of cluster %s%n", pending.file(), configuration.self(), configuration.clusterId());
    }

    /** Returns true if the file exists and is not the package's unedited example, which has no node ID. */
    private static boolean isUsed(Path file) throws IOException {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                && !(Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                        && Files.size(file) < EXAMPLE_BYTES_MAX
                        && NO_NODE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .find());
    }

    private static Path read(List<String> arguments, InitAnswers answers) {
        List<String> problems = new ArrayList<>();
        List<String> files = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String word = arguments.get(i);
            Optional<InitFlag> flag = InitFlag.of(word);
            if (flag.isPresent() && i + 1 < arguments.size()) {
                i++;
                try {
                    answers.set(flag.get(), arguments.get(i));
                } catch (IllegalArgumentException e) {
                    problems.add("%s: %s".formatted(word, e.getMessage()));
                }
            } else if (flag.isPresent()) {
                problems.add(
                        "%s: %s expected behind it".formatted(word, flag.get().syntax()));
            } else if (word.startsWith("-")) {
                problems.add("'%s' is not an option of init".formatted(word));
            } else {
                files.add(word);
            }
        }
        if (files.size() > 1) {
            problems.add("one file is written, %d are given".formatted(files.size()));
        }
        throwIfAny(problems);
        try {
            return files.isEmpty() ? CommandLine.DEFAULT_FILE : Path.of(files.getFirst());
        } catch (InvalidPathException _) {
            throw new IllegalArgumentException(
                    "'%s' is not a file name".formatted(files.getFirst().replace('\0', '?')));
        }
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
        throwIfAny(problems);
    }

    private void prompt(InitAnswers answers, BufferedReader from) throws IOException {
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

    private void printNextSteps(Path file, InitAnswers answers) {
        ConfigurationTemplate written = answers.file();
        if (!Files.exists(written.access().resolve("node.crt"))) {
            out.printf(
                    "  next: issue a certificate with 'lbctl ca issue %s --for node --address %s' and copy node.crt, node.key and ca.crt to %s%n",
                    written.self(), answers.address(), written.access());
        }
        out.printf("  then: lbnode --check %1$s, lbnode setup %1$s, and start the node%n", file);
    }
}
