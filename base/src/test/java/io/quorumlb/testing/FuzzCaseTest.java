package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FuzzCaseTest {
    private static FuzzCase<Integer> number() {
        return FuzzCase.ofText("number", () -> List.of("1"), Integer::parseInt);
    }

    private static boolean run(FuzzCase<?> parser, String input) throws Exception {
        return parser.run(FuzzCase.utf8(input).getFirst());
    }

    @Test
    void onlyADeclaredExceptionIsARejection() throws Exception {
        assertFalse(run(number().rejecting(NumberFormatException.class), "x"));
        assertThrows(NumberFormatException.class, () -> run(number().rejecting(IOException.class), "x"));
    }

    @Test
    void aDeclaredExceptionFromTheCheckIsAFinding() {
        var parser = number().rejecting(NumberFormatException.class)
                .checking(value -> assertEquals(value, Integer.valueOf(value + "x")));
        assertThrows(NumberFormatException.class, () -> run(parser, "1"));
    }

    @Test
    void allocationBeyondTheLimitIsAFinding() throws Exception {
        var parser = FuzzCase.ofText("buffer", List::of, text -> new byte[Integer.parseInt(text)]);
        assertTrue(run(parser, "100000"));
        var finding = assertThrows(AssertionError.class, () -> run(parser, "200000"));
        assertTrue(String.valueOf(finding.getMessage()).startsWith("buffer: 6 bytes of input took 20"));
    }

    @Test
    void aSavedFindingFailsTheReplay(@TempDir Path directory) throws Exception {
        var target = new FuzzTarget() {
            @Override
            public List<FuzzCase<?>> cases() {
                return List.of(number());
            }

            @Override
            public Path findings(FuzzCase<?> parser) {
                return directory;
            }
        };
        target.replay(number());
        Path finding = Files.writeString(directory.resolve("finding"), "x");
        var failure = assertThrows(AssertionError.class, () -> target.replay(number()));
        assertTrue(String.valueOf(failure.getMessage()).startsWith(finding.toString()));
    }
}
