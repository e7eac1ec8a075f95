package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code verify/tools/lint-api} on the .proto files and on modified copies of them. */
@Tag("slow")
class ApiLintTest {
    private static final Path ROOT = Repository.ROOT;
    private static final Path FILES = Path.of("proto", "src", "main", "proto", "quorumlb", "v1");

    private static final Path LINT = Path.of("proto", "lint");

    @TempDir
    private Path copy;

    @BeforeEach
    void copy() throws IOException {
        NodeJsProgram.requireInstalled();
        Files.createDirectories(copy.resolve(FILES));
        Files.createDirectories(copy.resolve("verify/tools"));
        for (Path file : List.of(
                Path.of("verify/tools/lint-api"), Path.of("proto", "buf.yaml"), Path.of("proto", "api.binpb"))) {
            Files.copy(ROOT.resolve(file), copy.resolve(file));
        }
        try (Stream<Path> files = Files.list(ROOT.resolve(FILES))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(FILES).resolve(file.getFileName().toString()));
            }
        }
        Files.createSymbolicLink(copy.resolve(LINT), ROOT.resolve(LINT));
    }

    @AfterEach
    void unlink() throws IOException {
        Files.deleteIfExists(copy.resolve(LINT));
    }

    @Test
    void currentApiPassesTheLinter() throws Exception {
        NodeJsProgram lint = lint();
        assertEquals(0, lint.status(), lint.output());
    }

    @Test
    void changedFieldNumberFailsUntilItIsAccepted() throws Exception {
        change("string request_id = 1;", "string request_id = 19;");
        NodeJsProgram broken = lint();
        assertEquals(1, broken.status(), broken.output());
        assertTrue(
                broken.output().contains("field \"1\" with name \"request_id\" on message \"WriteOptions\""),
                broken::output);
        NodeJsProgram accepted = lint("--accept");
        assertEquals(0, accepted.status(), accepted.output());
        assertTrue(accepted.output().contains("accepting changes that break existing clients"), accepted::output);
        assertEquals(new NodeJsProgram(0, ""), lint());
    }

    @Test
    void breakingAReleasedApiCannotBeAccepted() throws Exception {
        Path released = Files.createDirectories(copy.resolve("proto").resolve("released"));
        Files.copy(ROOT.resolve("proto/released/format-1.binpb"), released.resolve("format-1.binpb"));
        assertEquals(0, lint().status());
        change("string request_id = 1;", "string request_id = 19;");
        NodeJsProgram refused = lint("--accept");
        assertEquals(1, refused.status(), refused.output());
        assertTrue(refused.output().contains("break the released API (format-1.binpb)"), refused::output);
    }

    @Test
    void additionsAreCompatible() throws Exception {
        change("string request_id = 1;", "string request_id = 1;\n  string other_id = 19;");
        NodeJsProgram grown = lint();
        assertEquals(0, grown.status(), grown.output());
        assertTrue(grown.output().contains("the API has additions"), grown::output);
    }

    @Test
    void styleIsChecked() throws Exception {
        change("string request_id = 1;", "string request_id = 1;\n  string otherId = 19;");
        NodeJsProgram lint = lint();
        assertTrue(
                lint.status() != 0 && lint.output().contains("\"otherId\" should be lower_snake_case"), lint::output);
    }

    @Test
    void invalidArgumentsAreReported() throws Exception {
        NodeJsProgram lint = lint("--accpt");
        assertEquals(64, lint.status(), lint.output());
        assertTrue(lint.output().contains("invalid argument '--accpt'"), lint::output);
    }

    private void change(String before, String after) throws IOException {
        Path file = copy.resolve(FILES).resolve("control.proto");
        String text = Files.readString(file);
        assertTrue(text.contains(before), before);
        Files.writeString(file, text.replace(before, after));
    }

    private NodeJsProgram lint(String... arguments) throws IOException, InterruptedException {
        return NodeJsProgram.run(new ProcessBuilder(
                Stream.concat(Stream.of(copy.resolve("verify/tools/lint-api").toString()), Stream.of(arguments))
                        .toList()));
    }
}
