package io.quorumlb.node.main;

import io.quorumlb.disk.DurableFiles;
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

    private final MachineFacts machine;
    private final PrintStream out;
    private final Optional<BufferedReader> terminal;

    /**
     * Creates the command.
     *
     * @param terminal the operator's input; empty if there is no terminal
     */
    InitCommand(MachineFacts machine, PrintStream out, Optional<BufferedReader> terminal) {
        this.machine = machine;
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
        var answers = new InitAnswers(machine);
        Draft draft = draft(arguments, answers);
        write(draft);
        next(draft.file(), answers);
    }

    /**
     * A valid configuration that has not been written yet.
     *
     * @param file the destination
     */
    record Draft(Path file, String text, NodeConfiguration configuration) {}

    /** Builds and validates a configuration without writing it. */
    Draft draft(List<String> arguments) throws IOException {
        return draft(arguments, new InitAnswers(machine));
    }

    private Draft draft(List<String> arguments, InitAnswers answers) throws IOException {
        Path file = read(arguments, answers);
        if (isUsed(file)) {
            throw new IOException("%s already exists and was not changed: choose another file".formatted(file));
        }
        if (terminal.isPresent()) {
            ask(answers, terminal.get());
        } else {
            propose(answers);
        }
        String text = answers.file().text();
        try {
            return new Draft(file, text, ConfigurationFile.parse(file.toString(), text));
        } catch (ConfigurationException e) {
            throw new IllegalArgumentException("nothing was written: " + e.getMessage(), e);
        }
    }

    /** Writes the file. The caller prints the next steps. */
    void write(Draft draft) throws IOException {
        write(draft.file(), draft.text());
        NodeConfiguration configuration = draft.configuration();
        out.printf("%s: node %s of cluster %s%n", draft.file(), configuration.self(), configuration.clusterId());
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
                    answers.take(flag.get(), arguments.get(i));
                } catch (IllegalArgumentException e) {
                    problems.add("%s: %s".formatted(word, e.getMessage()));
                }
            } else if (flag.isPresent()) {
                problems.add(
                        "%s: %s expected behind it".formatted(word, flag.get().form()));
            } else if (word.startsWith("-")) {
                problems.add("'%s' is not an option of init".formatted(word));
            } else {
                files.add(word);
            }
        }
        if (files.size() > 1) {
            problems.add("one file is written, %d are given".formatted(files.size()));
        }
        refuse(problems);
        try {
            return files.isEmpty() ? CommandLine.USUAL_FILE : Path.of(files.getFirst());
        } catch (InvalidPathException _) {
            throw new IllegalArgumentException(
                    "'%s' is not a file name".formatted(files.getFirst().replace('\0', '?')));
        }
    }

    private static void refuse(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n  ", problems));
        }
    }

    /** Applies the host's defaults and reports every flag that has none. */
    private static void propose(InitAnswers answers) {
        List<String> problems = new ArrayList<>();
        for (InitFlag flag : answers.missing()) {
            Optional<String> proposal = answers.proposal(flag);
            String hint = answers.hint(flag);
            try {
                proposal.ifPresent(text -> answers.take(flag, text));
            } catch (IllegalArgumentException e) {
                problems.add(
                        "%s is missing, and this host's default is invalid: %s".formatted(flag.flag(), e.getMessage()));
            }
            if (proposal.isEmpty()) {
                problems.add("%s %s is missing: %s%s"
                        .formatted(
                                flag.flag(),
                                flag.form(),
                                flag.question(),
                                hint.isEmpty() ? "" : " (%s)".formatted(hint)));
            }
        }
        refuse(problems);
    }

    private void ask(InitAnswers answers, BufferedReader from) throws IOException {
        for (InitFlag flag : answers.missing()) {
            while (!answered(flag, answers, from)) {
                // The error has been printed; prompt again.
            }
            if (flag == InitFlag.SEGMENT) {
                askForMore(answers, from);
            }
        }
    }

    private void askForMore(InitAnswers answers, BufferedReader from) throws IOException {
        while (true) {
            out.printf("Another segment, or Enter to continue%n  %s: ", InitFlag.SEGMENT.form());
            out.flush();
            String line = from.readLine();
            if (line == null || line.isBlank()) {
                return;
            }
            try {
                answers.take(InitFlag.SEGMENT, line.strip());
            } catch (IllegalArgumentException e) {
                out.println("  " + e.getMessage());
            }
        }
    }

    private boolean answered(InitFlag flag, InitAnswers answers, BufferedReader from) throws IOException {
        Optional<String> proposal = answers.proposal(flag);
        String hint = answers.hint(flag);
        out.printf(
                "%s%s%n  %s%s: ",
                flag.question(),
                hint.isEmpty() ? "" : " (%s)".formatted(hint),
                flag.form(),
                proposal.map(" [%s]"::formatted).orElse(""));
        out.flush();
        String line = from.readLine();
        if (line == null) {
            throw new IOException("nothing was written: unexpected end of input");
        }
        String answer = line.isBlank() ? proposal.orElse("") : line.strip();
        try {
            answers.take(flag, answer);
            return true;
        } catch (IllegalArgumentException e) {
            out.println("  " + e.getMessage());
            return false;
        }
    }

    private static void write(Path file, String text) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a parent directory");
        DurableFiles.createDirectories(folder);
        Path whole = Files.createTempFile(folder, ".node", ".new");
        try {
            Files.writeString(whole, text, StandardCharsets.UTF_8);
            // The file holds no secret, and the controller does not run as root.
            Files.setPosixFilePermissions(whole, PosixFilePermissions.fromString("rw-r--r--"));
            DurableFiles.force(whole);
            if (isUsed(file)) {
                throw new FileAlreadyExistsException(file.toString());
            }
            DurableFiles.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileAlreadyExistsException _) {
            throw new IOException("%s already exists and was not changed".formatted(file));
        } finally {
            Files.deleteIfExists(whole);
        }
    }

    private void next(Path file, InitAnswers answers) {
        NodeFile written = answers.file();
        if (!Files.exists(written.access().resolve("node.crt"))) {
            out.printf(
                    "  next: issue a certificate with 'lbctl ca issue %s --for node --address %s' and copy node.crt, node.key and ca.crt to %s%n",
                    written.self(), answers.address(), written.access());
        }
        out.printf("  then: lbnode --check %1$s, lbnode setup %1$s, and start the node%n", file);
    }
}
