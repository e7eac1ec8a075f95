package io.quorumlb.node.cli;

import java.io.BufferedReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Runs lbnode commands in this process and captures their output. */
final class TestEnvironment {
    static final HostFacts UNKNOWN_HOST = new HostFacts("", new TreeMap<>(), List.of(), false);

    private TestEnvironment() {}

    /** Returns an environment without a terminal. */
    static Environment of(OutputStream out, OutputStream err, Path root, Environment.Runner runner) {
        return new Environment(
                print(out), print(err), Optional.empty(), () -> UNKNOWN_HOST, new SystemHost(), root, runner);
    }

    /** Returns an environment on the given host, with a terminal if there is input. */
    static Environment of(OutputStream out, Path root, HostFacts host, Optional<String> input) {
        return new Environment(
                print(out),
                print(out),
                input.map(text -> new BufferedReader(new StringReader(text))),
                () -> host,
                new SystemHost(),
                root,
                _ -> {});
    }

    /** Runs a command and lets its exceptions through. */
    static void run(Environment environment, List<String> arguments) throws Exception {
        var _ = Main.parse(Main.commandLine(), arguments).run(environment);
    }

    private static PrintStream print(OutputStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }
}
