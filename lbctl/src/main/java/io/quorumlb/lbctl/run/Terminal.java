package io.quorumlb.lbctl.run;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The user's terminal in full-screen mode. It is configured through stty(1), because the JDK has no API for that. Closing
 * it restores the terminal, as does the end of the process by a signal.
 */
public final class Terminal implements Screen, AutoCloseable {
    private static final File DEVICE = new File("/dev/tty");
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,3}) ([1-9][0-9]{0,3})");
    private static final Size SIZE_DEFAULT = new Size(24, 80);

    /** The alternate screen, without cursor and line wrapping. */
    private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
    private static final String HOME = "\u001b[H";
    private static final String CLEAR_LINE = "\u001b[2K";
    private static final String CLEAR_BELOW = "\u001b[J";

    private final Console console;
    private final String savedSettings;
    private final InputStream keys;
    private boolean closed;

    private Terminal(Console console, String savedSettings, InputStream keys) {
        this.console = console;
        this.savedSettings = savedSettings;
        this.keys = keys;
    }

    /** Switches to full-screen mode. Returns empty if standard output is not a terminal that can do so. */
    public static Optional<Terminal> open(Console console) {
        if (!console.isTerminal()
                || console.environment().getOrDefault("TERM", "dumb").equals("dumb")) {
            return Optional.empty();
        }
        Optional<String> saved = stty("-g");
        if (saved.isEmpty()) {
            return Optional.empty();
        }
        try {
            var terminal = new Terminal(console, saved.get(), new FileInputStream(DEVICE));
            Runtime.getRuntime().addShutdownHook(new Thread(terminal::close, "restore-terminal"));
            terminal.enter();
            return Optional.of(terminal);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private synchronized void enter() {
        if (!closed) {
            // A read waits 0.3 s for a key. Ctrl-Z is off, because it would leave the shell on the alternate screen.
            var _ = stty("-icanon", "-echo", "min", "0", "time", "3", "susp", "undef");
            write(ENTER);
        }
    }

    @Override
    public Size size() {
        return stty("size")
                .map(SIZE::matcher)
                .filter(Matcher::matches)
                .map(size -> new Size(Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2))))
                .orElse(SIZE_DEFAULT);
    }

    @Override
    public Optional<Character> awaitKey() {
        try {
            // An escape sequence arrives as a whole, and its letters are no commands.
            byte[] typed = new byte[16];
            return keys.read(typed) > 0 ? Optional.of((char) (typed[0] & 0xff)) : Optional.empty();
        } catch (IOException _) {
            // The terminal has hung up.
            return Optional.of(QUIT);
        }
    }

    /** Overwrites the screen line by line, because clearing it would flicker. */
    @Override
    public synchronized void draw(List<String> lines) {
        if (!closed) {
            write(HOME + CLEAR_LINE + String.join("\n" + CLEAR_LINE, lines) + CLEAR_BELOW);
        }
    }

    private void write(String text) {
        console.out().print(text);
        console.out().flush();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            write(LEAVE);
            var _ = stty(savedSettings);
        }
    }

    /** Returns the output of stty; empty if it fails. */
    private static Optional<String> stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(DEVICE)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return process.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
