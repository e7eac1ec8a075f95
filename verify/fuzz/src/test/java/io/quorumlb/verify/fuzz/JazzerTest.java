package io.quorumlb.verify.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that Jazzer instruments the class files of this JDK: without coverage, it cannot find the planted bug. */
@Tag("long")
class JazzerTest {
    @TempDir
    private static Path directory;

    /** JUnit does not run static nested classes with the class that contains them. */
    static final class Planted extends FuzzTarget {
        @Override
        public List<FuzzCase<?>> cases() {
            return List.of(
                    FuzzCase.ofText("correct", () -> List.of("seed"), String::length),
                    FuzzCase.ofText("faulty", () -> List.of("seed"), JazzerTest::parse));
        }

        @Override
        public Path findings(FuzzCase<?> parser) {
            return directory.resolve(parser.name());
        }
    }

    private static String parse(String text) {
        if (text.startsWith("planted-") && text.endsWith("-defect")) {
            throw new IllegalStateException("planted");
        }
        return text;
    }

    @Test
    void plantedBugIsFoundAndSaved() throws Exception {
        var output = new ByteArrayOutputStream();
        Path passed = Files.createFile(directory.resolve("passed"));
        int exitCode = Fuzz.run(
                new Jazzer(directory, 45),
                List.of(new Planted()),
                passed,
                new PrintStream(output, true, StandardCharsets.UTF_8));

        String table = output.toString(StandardCharsets.UTF_8);
        assertEquals(Fuzz.FINDING, exitCode, table);
        assertTrue(table.matches("(?s).*\nPlanted( +[1-9]\\d*){4} +1\n.*IllegalStateException: planted\n.*"), table);
        assertEquals(List.of(), Files.readAllLines(passed));
        Path finding = FuzzTarget.files(directory.resolve("faulty")).getFirst();
        assertTrue(Files.readString(finding, StandardCharsets.ISO_8859_1).startsWith("planted-"));
    }
}
