package io.quorumlb.verify.tools;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A directory with copies of some of the project's scripts, in which a test runs shell commands. */
record Checkout(Path root) {
    /** A command's exit status, and its standard output and error. */
    record Result(int status, String output) {}

    /** Copies files of the repository to the same relative paths. */
    Checkout with(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(root.resolve(file).resolveSibling(""));
            Files.copy(Repository.path(file), root.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        return this;
    }

    void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).resolveSibling(""));
        Files.writeString(root.resolve(file), text);
    }

    /** Runs a script, without the settings of the suite that runs this test. */
    Result run(String script) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("bash", "-c", script)
                .directory(root.toFile())
                .redirectErrorStream(true);
        List.of("RESUME", "TESTS", "MODULE", "QUORUMLB_PASSED").forEach(builder.environment()::remove);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
