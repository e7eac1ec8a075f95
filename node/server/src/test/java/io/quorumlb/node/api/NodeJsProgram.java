package io.quorumlb.node.api;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The result of running a Node.js program. */
public record NodeJsProgram(int status, String output) {
    /** The programs and what they import. */
    static final Path CLIENT = Repository.path("verify", "js-client");

    /** Where the programs that the lint of the API brings are. */
    static final Path LINT = Repository.path("proto", "lint", "node_modules", ".bin");

    /** Requires Node.js and the npm packages of the programs. */
    public static void requireInstalled() {
        Prerequisites.program("node");
        Prerequisites.require(
                Files.isDirectory(CLIENT.resolve("node_modules")) && Files.exists(LINT.resolve("buf")),
                "the npm packages of verify/js-client and proto/lint");
    }

    /** Runs one of the programs. */
    public static NodeJsProgram run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("node", CLIENT.resolve(program).toString()));
        command.addAll(List.of(arguments));
        return run(new ProcessBuilder(command));
    }

    /** Runs any program; standard output and standard error are taken together. */
    static NodeJsProgram run(ProcessBuilder program) throws IOException, InterruptedException {
        Process running = program.redirectErrorStream(true).start();
        try {
            running.getOutputStream().close();
            String output = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new NodeJsProgram(running.waitFor(), output);
        } finally {
            running.destroyForcibly();
        }
    }
}
