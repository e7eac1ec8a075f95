package io.quorumlb.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads user-written text files in UTF-8 or UTF-16, detected from the first bytes. Some editors and shells save UTF-16.
 */
public final class TextFile {
    /** Stands for invalid bytes. It is a Unicode noncharacter, because U+FFFD also occurs in valid text. */
    private static final char UNDECODABLE = '\uFDD0';

    /** Maximum number of directory entries to search for a similar file name. */
    private static final int SIBLINGS_MAX = 1_000;

    private TextFile() {}

    /**
     * Returns the text of a file, without a byte order mark.
     *
     * @param bytesMax maximum file size
     */
    public static String read(Path file, int bytesMax) throws UnreadableFileException {
        return decode(bytes(file, bytesMax));
    }

    /**
     * Reads a stream to its end, like {@link #read(Path, int)}.
     *
     * @param bytesMax maximum number of bytes
     */
    public static String read(InputStream in, int bytesMax) throws UnreadableFileException {
        return decode(bytes(in, bytesMax));
    }

    /**
     * Returns the content of a file.
     *
     * @param bytesMax maximum file size
     */
    public static byte[] bytes(Path file, int bytesMax) throws UnreadableFileException {
        if (Files.isDirectory(file)) {
            throw new UnreadableFileException("is a directory; specify a file in it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(in, bytesMax);
        } catch (UnreadableFileException e) {
            throw e;
        } catch (NoSuchFileException _) {
            throw new UnreadableFileException("no such file" + suggestion(file));
        } catch (AccessDeniedException _) {
            throw new UnreadableFileException("permission denied");
        } catch (FileSystemException e) {
            throw new UnreadableFileException(
                    "read failed: " + Objects.requireNonNullElse(e.getReason(), "not a regular file"));
        } catch (IOException e) {
            throw new UnreadableFileException("read failed: " + e.getMessage());
        }
    }

    /**
     * Reads a stream to its end.
     *
     * @param bytesMax maximum number of bytes
     */
    public static byte[] bytes(InputStream in, int bytesMax) throws UnreadableFileException {
        byte[] content;
        try {
            content = in.readNBytes(bytesMax + 1);
        } catch (IOException e) {
            throw new UnreadableFileException("read failed: " + e.getMessage());
        }
        if (content.length > bytesMax) {
            throw new UnreadableFileException("larger than the limit of %d bytes".formatted(bytesMax));
        }
        return content;
    }

    private static String suggestion(Path file) {
        Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        if (!Files.isDirectory(directory)) {
            return ", and no directory " + directory;
        }
        try (Stream<Path> siblings = Files.list(directory)) {
            List<String> names = siblings.limit(SIBLINGS_MAX)
                    .map(sibling -> String.valueOf(sibling.getFileName()))
                    .toList();
            Optional<String> near = Suggestions.closest(String.valueOf(file.getFileName()), names);
            return near.map("; did you mean '%s'?"::formatted).orElse("");
        } catch (IOException _) {
            return "";
        }
    }

    /**
     * Decodes content and replaces invalid bytes by a marker. For files with comments, which editors also
     * save in Windows-1252 or another legacy encoding. The parser must call {@link #requireDecoded} on values.
     */
    public static String decodeLoosely(byte[] content) {
        CharsetDecoder decoder = charset(content)
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(UNDECODABLE));
        CharBuffer out = CharBuffer.allocate(content.length);
        var _ = decoder.decode(ByteBuffer.wrap(content), out, true);
        // Concatenated files have a byte order mark at the start of each part.
        return withoutMark(out).replace("\n\uFEFF", "\n");
    }

    /**
     * Checks a value from {@link #decodeLoosely}.
     *
     * @throws IllegalArgumentException if the file had invalid bytes in it
     */
    public static void requireDecoded(String value) {
        if (value.indexOf(UNDECODABLE) >= 0) {
            throw new IllegalArgumentException(
                    "a character outside a comment is not valid UTF-8; save the file in UTF-8");
        }
    }

    /** Decodes content strictly and drops the byte order mark. */
    public static String decode(byte[] content) throws UnreadableFileException {
        CharsetDecoder decoder = charset(content).newDecoder();
        ByteBuffer in = ByteBuffer.wrap(content);
        CharBuffer out = CharBuffer.allocate((int) (in.remaining() * (double) decoder.maxCharsPerByte()) + 1);
        CoderResult result = decoder.decode(in, out, true);
        if (result.isError()) {
            long line = out.flip().chars().filter(letter -> letter == '\n').count() + 1;
            throw new UnreadableFileException("line %d: byte 0x%02x is not valid %s; save the file in UTF-8"
                    .formatted(line, in.get(), decoder.charset()));
        }
        return withoutMark(out);
    }

    /** Detects UTF-16 as YAML does: by the byte order mark, or by the zero byte of a leading ASCII character. */
    private static Charset charset(byte[] content) {
        if (content.length < 2) {
            return StandardCharsets.UTF_8;
        }
        char start = ByteBuffer.wrap(content).getChar();
        if (start == '\uFEFF' || content[0] == 0) {
            return StandardCharsets.UTF_16BE;
        }
        return start == '\uFFFE' || content[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    private static String withoutMark(CharBuffer decoded) {
        String text = decoded.flip().toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
