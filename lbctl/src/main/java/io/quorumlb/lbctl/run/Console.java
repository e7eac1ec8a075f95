package io.quorumlb.lbctl.run;

import io.quorumlb.text.ControlEscapes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The standard streams and environment of a command.
 *
 * @param out the stream for data
 * @param err the stream for diagnostics
 * @param colour whether data may be coloured
 * @param environment the environment variables
 */
public record Console(PrintStream out, PrintStream err, Colour colour, Map<String, String> environment) {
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

    /** Prints a diagnostic line to standard error. */
    public void printMessage(String message) {
        err.println("lbctl: " + ControlEscapes.of(message));
    }
}
