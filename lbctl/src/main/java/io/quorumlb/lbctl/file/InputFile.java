package io.quorumlb.lbctl.file;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * A file named by the user.
 *
 * @param origin the option, variable or context that named the file, for error messages
 * @param file the path; {@value #STANDARD_INPUT} selects standard input when text is read
 */
public record InputFile(String origin, String file) {
    public static final String STANDARD_INPUT = "-";

    /** Returns the file's name for error messages. */
    public String name() {
        return file.equals(STANDARD_INPUT) ? "standard input" : file;
    }

    /**
     * Returns the content as text.
     *
     * @throws CommandFailure if the file cannot be read
     */
    public String text(int bytesMax) {
        try {
            return file.equals(STANDARD_INPUT) ? TextFile.read(System.in, bytesMax) : TextFile.read(path(), bytesMax);
        } catch (UnreadableFileException e) {
            throw invalid(e.reason());
        }
    }

    /**
     * Returns the content of a file whose comments may be in any encoding, as {@link TextFile#decodeLoosely} does.
     *
     * @throws CommandFailure if the file cannot be read
     */
    public String commentedText(int bytesMax) {
        try {
            return TextFile.decodeLoosely(
                    file.equals(STANDARD_INPUT) ? TextFile.bytes(System.in, bytesMax) : bytes(bytesMax));
        } catch (UnreadableFileException e) {
            throw invalid(e.reason());
        }
    }

    /**
     * Returns the content as bytes.
     *
     * @throws CommandFailure if the file cannot be read
     */
    public byte[] bytes(int bytesMax) {
        try {
            return TextFile.bytes(path(), bytesMax);
        } catch (UnreadableFileException e) {
            throw invalid(e.reason());
        }
    }

    /**
     * Returns the path.
     *
     * @throws CommandFailure if the name is not a valid path
     */
    public Path path() {
        try {
            return Path.of(file);
        } catch (InvalidPathException e) {
            throw invalid("invalid file name: " + e.getReason());
        }
    }

    /** Returns the failure for an unusable file. The reason must not quote the file's content. */
    public CommandFailure invalid(String reason) {
        return new CommandFailure(ExitCode.USAGE, "%s %s: %s".formatted(origin, name(), reason));
    }
}
