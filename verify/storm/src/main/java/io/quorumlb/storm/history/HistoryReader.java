package io.quorumlb.storm.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamReadException;

/** Reads a history file. */
public final class HistoryReader {
    private HistoryReader() {}

    /**
     * Reads all events. A last line that is cut off is ignored; such a history lacks its {@link RunEnded}.
     *
     * @throws IOException if the file cannot be read, has another version, or has any other malformed line
     */
    public static History read(Path file) throws IOException {
        // This decoder replaces a character that was cut in two, where Files.newBufferedReader would fail.
        try (var in = new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            RunStarted start = start(in.readLine());
            List<Event> events = new ArrayList<>();
            String line = in.readLine();
            while (line != null) {
                String next = in.readLine();
                try {
                    events.add(EventJson.parse(line));
                } catch (JacksonException e) {
                    if (next != null || !(e instanceof StreamReadException)) {
                        throw new IOException("line " + (events.size() + 2) + ": " + e.getOriginalMessage(), e);
                    }
                }
                line = next;
            }
            return new History(start, events);
        }
    }

    private static RunStarted start(@Nullable String line) throws IOException {
        try {
            int version = line == null ? 0 : EventJson.version(line);
            if (version != 0 && version != RunStarted.VERSION) {
                throw new IOException(
                        "the history has version " + version + ", but this checker reads " + RunStarted.VERSION);
            }
            if (line != null && EventJson.parse(line) instanceof RunStarted start) {
                return start;
            }
            throw new IOException("not a storm history: the first line is not a run-started event");
        } catch (JacksonException e) {
            throw new IOException("not a storm history: line 1: " + e.getOriginalMessage(), e);
        }
    }
}
