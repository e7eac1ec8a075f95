package io.quorumlb.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextFileTest {
    private static final int MAX = 100;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"UTF-8,", "UTF-8, \ufeff", "UTF-16LE,", "UTF-16LE, \ufeff", "UTF-16BE,", "UTF-16BE, \ufeff"})
    void readsEveryDetectableEncoding(String charset, String mark) throws Exception {
        Path file = directory.resolve("site.yaml");
        Files.write(file, ((mark == null ? "" : mark) + "name: bücher\r\n").getBytes(Charset.forName(charset)));
        assertEquals("name: bücher\r\n", TextFile.read(file, MAX));
    }

    @Test
    void anEmptyFileIsAnEmptyText() throws Exception {
        assertEquals("", TextFile.read(Files.createFile(directory.resolve("empty")), MAX));
    }

    @Test
    void errorNamesTheUndecodableLine() {
        byte[] latin = "a: 1\nb: b\u00fccher\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
                "line 2: byte 0xfc is not valid UTF-8; save the file in UTF-8",
                assertThrows(UnreadableFileException.class, () -> TextFile.decode(latin))
                        .reason());
    }

    @Test
    void unreadableFileIsReportedWithTheReason() throws IOException {
        Files.createFile(directory.resolve("site.yaml"));
        assertEquals("no such file; did you mean 'site.yaml'?", why(directory.resolve("site.yml")));
        assertEquals("no such file", why(directory.resolve("members.txt")));
        assertEquals("no such file, and no directory " + directory.resolve("none"), why(directory.resolve("none/a")));
        assertEquals("is a directory; specify a file in it", why(directory));
        assertEquals("read failed: Not a directory", why(directory.resolve("site.yaml/a")));
        Files.write(directory.resolve("long"), new byte[MAX + 1]);
        assertEquals("larger than the limit of 100 bytes", why(directory.resolve("long")));
    }

    private static String why(Path file) {
        return assertThrows(UnreadableFileException.class, () -> TextFile.read(file, MAX))
                .reason();
    }

    @Test
    void aStreamHasTheSameLimit() {
        assertEquals(
                "larger than the limit of 2 bytes",
                assertThrows(
                                UnreadableFileException.class,
                                () -> TextFile.read(new ByteArrayInputStream(new byte[] {'a', 'b', 'c'}), 2))
                        .reason());
    }
}
