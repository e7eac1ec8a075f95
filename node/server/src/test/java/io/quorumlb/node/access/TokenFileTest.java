package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    static String sha256(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void tokenMapsToNameAndRole() {
        TokenFile file =
                TokenFile.parse("""
                # who may look
                dashboard Viewer %s  # Grafana

                  ci\toperator %s
                """.formatted(sha256("look"), sha256("deploy").toUpperCase(java.util.Locale.ROOT)));
        assertEquals(2, file.size());
        assertEquals(Optional.of(new Caller("dashboard", Role.VIEWER, "a:1")), file.find("look", "a:1"));
        assertEquals(Optional.of(new Caller("ci", Role.OPERATOR, "a:1")), file.find("deploy", "a:1"));
        assertEquals(Optional.empty(), file.find("Look", "a:1"));
        assertEquals(Optional.empty(), file.find(sha256("look"), "a:1"));
        assertEquals(Optional.empty(), TokenFile.empty().find("", "a:1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-3", "format-4", "format-5", "format-6", "format-7"})
    void releasedFileWithATenantIsRead(String format) throws IOException {
        TokenFile file =
                TokenFile.parse(Files.readString(Path.of("src", "test", "resources", "released", format, "tokens")));
        assertEquals(3, file.size());
    }

    @Test
    void firstReleaseFileKeepsItsMeaning() throws IOException {
        TokenFile file = TokenFile.parse(
                Files.readString(Path.of("src", "test", "resources", "released", "format-1", "tokens")));
        assertEquals(3, file.size());
        assertEquals(Optional.of(new Caller("dashboard", Role.VIEWER, "a:1")), file.find("look", "a:1"));
        assertEquals(Optional.of(new Caller("ci", Role.OPERATOR, "a:1")), file.find("deploy", "a:1"));
        assertEquals(Optional.of(new Caller("anna@example.org", Role.ADMIN, "a:1")), file.find("rule", "a:1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dashboard viewer| 2 fields",
                "dashboard viewer x y| 4 fields",
                "dashboard root SHA| role 'root' is invalid: expected viewer, tenant, operator, deployer or admin",
                "dashboard viewer secret-token| not a SHA-256",
                "dash;board viewer SHA| name 'dash;board'"
            })
    void invalidLineIsReported(String line, String part) {
        String text = "a admin %s\n%s\n".formatted(sha256("a"), line.replace("SHA", sha256("b")));
        String message = refused(text);
        assertTrue(message.startsWith("line 2: "), message);
        assertTrue(message.contains(part), message);
        assertFalse(message.contains("secret-token"), message);
    }

    @Test
    void duplicateTokenIsRejected() {
        String line = " viewer %s\n".formatted(sha256("a"));
        assertTrue(refused("a" + line + "b" + line).startsWith("line 2: the same token"));
    }

    @Test
    void tooManyTokensAreRejected() {
        var text = new StringBuilder();
        for (int i = 0; i <= TokenFile.COUNT_MAX; i++) {
            text.append("a viewer ").append(sha256("t" + i)).append('\n');
        }
        assertTrue(refused(text.toString()).startsWith("line 1001: more than 1000 tokens"));
    }

    private static String refused(String text) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> TokenFile.parse(text))
                .getMessage());
    }
}
