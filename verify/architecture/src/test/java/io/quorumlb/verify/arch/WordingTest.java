package io.quorumlb.verify.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that texts for users say "verified". Only the released API fields are named "proven". */
class WordingTest {
    private static final Pattern WORD = Pattern.compile("(?i)\\b(?:un)?(?:prov(?:e[nsd]?|ing)|proofs?)\\b");

    /** Comments and character literals are matched too, because they can contain quotes. */
    private static final Pattern JAVA_TOKEN = Pattern.compile(
            "(?s)//[^\\n]*+|/\\*.*?\\*/|'(?:[^'\\\\]|\\\\.)++'|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"");

    /** A field's declaration in a .proto file, or an access to it in JavaScript. */
    private static final Pattern API_FIELD = Pattern.compile("\\b(?:un)?proven = \\d+|\\.(?:un)?proven\\b");

    @Test
    void messagesAndHelpTextsSayVerified() throws IOException {
        assertNone(".*/src/main/java/.*\\.java", WordingTest::findInLiterals);
    }

    @Test
    void webUiApiCommentsAndAlertsSayVerified() throws IOException {
        assertNone(
                ".*/src/main/.*\\.(js|html|proto)|packaging/observe/(alerts\\.yaml|.*\\.json)",
                WordingTest::findOutsideFields);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            1 | new Cell("NOT PROVEN")
            2 | log("a \\"proof\\" of", '"', "http://n1 is unproven")
            1 | \"""a "text block" that proves it\"""
            0 | response.getProven() ? "approved" : "proven_by"
            0 | /* silence "proves" nothing */ call(proof) // "proven"
            """)
    void findsTheWordOnlyInJavaLiterals(int count, String code) {
        assertEquals(count, findInLiterals(code).count());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | bool proven = 1;
            1 | bool proven = 1; // True if proven.
            1 | cell(response.proven ? "proven" : "missing")
            """)
    void ignoresOnlyTheApiFields(int count, String text) {
        assertEquals(count, findOutsideFields(text).count());
    }

    private static void assertNone(String paths, Function<String, Stream<String>> finder) throws IOException {
        List<Path> files = SourceFiles.matching(paths);
        assertFalse(files.isEmpty(), "no file matches " + paths);
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            finder.apply(Files.readString(file))
                    .forEach(word -> found.add(Repository.ROOT.relativize(file) + ": " + word));
        }
        assertEquals("", String.join("\n", found), "write verify, verified or verification");
    }

    private static Stream<String> findInLiterals(String code) {
        return JAVA_TOKEN
                .matcher(code)
                .results()
                .map(MatchResult::group)
                .filter(token -> token.startsWith("\""))
                .flatMap(literal -> find(literal.replace("\\n", " ").replace("%n", " ")));
    }

    private static Stream<String> findOutsideFields(String text) {
        return find(API_FIELD.matcher(text).replaceAll(""));
    }

    private static Stream<String> find(String text) {
        return WORD.matcher(text).results().map(MatchResult::group);
    }
}
