package io.quorumlb.lbctl.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Palette;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Screen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LiveScreenTest implements Screen, LiveView<String> {
    private final List<String> drawn = new ArrayList<>();
    private volatile String cluster = "first";
    private int columns = 80;
    private char lastKey = '-';

    private String request() {
        String response = cluster;
        if (response.equals("down")) {
            throw new CommandFailure(ExitCode.UNKNOWN, "no node responded");
        }
        return response;
    }

    @Test
    void screenFollowsResizingKeysAndAnOutage() {
        new LiveScreen<>(this::request, Duration.ofMillis(1)).run(this, this, new Palette(Console.Colour.OFF));
        assertEquals(
                List.of("first 80 -", "first 40 -", "first 40 c", "first 40 c no node responded", "second 40 c"),
                drawn.stream().distinct().toList());
    }

    /** Plays the user and the cluster: each screen causes the next event. */
    @Override
    public Optional<Character> awaitKey() {
        switch (drawn.getLast()) {
            case "first 80 -" -> columns = 40;
            case "first 40 -" -> {
                return Optional.of('c');
            }
            case "first 40 c" -> cluster = "down";
            case "first 40 c no node responded" -> cluster = "second";
            default -> {
                return Optional.of(QUIT);
            }
        }
        return Optional.empty();
    }

    @Override
    public Size size() {
        return new Size(1, columns);
    }

    @Override
    public void draw(List<String> lines) {
        drawn.add(String.join("\n", lines));
    }

    @Override
    public void fill(String response, Optional<String> error, Size size, Page page) {
        page.line(response + " " + size.columns() + " " + lastKey
                + error.map(text -> text.substring(text.indexOf(':') + 1)).orElse(""));
        page.line("beyond the last row");
    }

    @Override
    public void onKey(char key) {
        lastKey = key;
    }

    @Override
    public void show(String response, Page page) {
        page.line(response);
    }
}
