package io.quorumlb.lbctl.run;

import io.quorumlb.text.ControlEscapes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The standard streams and environment of a command.
 *
 * @param out the stream for data
 * @param err the stream for diagnostics
 * @param colour whether data may be coloured
 * @param environment the environment variables
 */
public record Console(PrintStream out, PrintStream err, Colour colour, Map<String, String> environment) {
    private static final int COLUMNS_MIN = 40;

    /** Whether escape sequences may be written. */
    public enum Colour {
        ON,
        OFF
    }

    /** Returns the console of this process. Colour requires a terminal and an unset NO_COLOR. */
    public static Console ofProcess() {
        Map<String, String> environment = System.getenv();
        boolean plain = !Boolean.getBoolean("lbctl.terminal")
                || !environment.getOrDefault("NO_COLOR", "").isEmpty()
                || environment.getOrDefault("TERM", "dumb").equals("dumb");
        return new Console(
                new StandardOutput(new FileOutputStream(FileDescriptor.out)),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                plain ? Colour.OFF : Colour.ON,
                environment);
    }

    /** Returns true if standard output is a terminal. */
    public boolean isTerminal() {
        return colour == Colour.ON || Boolean.getBoolean("lbctl.terminal");
    }

    /**
     * Flushes standard output.
     *
     * @return false if the output is closed or its disk is full; further writes are then lost
     */
    public boolean flush() {
        return !out.checkError();
    }

    /** Returns the width of standard output; empty unless it is a terminal of known width. */
    public OptionalInt columns() {
        return isTerminal() ? terminalColumns() : OptionalInt.empty();
    }

    /** The launcher sets the property if standard output or standard error is a terminal. */
    private OptionalInt terminalColumns() {
        String text = environment.getOrDefault("COLUMNS", System.getProperty("lbctl.columns", ""));
        return text.matches("[1-9][0-9]{1,3}")
                ? OptionalInt.of(Math.max(COLUMNS_MIN, Integer.parseInt(text)))
                : OptionalInt.empty();
    }

    /** Prints a diagnostic to standard error: wrapped on a terminal, and otherwise as one line. */
    public void printMessage(String message) {
        String line = "lbctl: " + ControlEscapes.of(message);
        OptionalInt columns = Boolean.getBoolean("lbctl.errorTerminal") ? terminalColumns() : OptionalInt.empty();
        err.println(columns.isEmpty() ? line : String.join("\n", LineWrap.prose(line, columns.getAsInt())));
    }
}
