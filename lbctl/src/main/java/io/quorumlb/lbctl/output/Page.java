package io.quorumlb.lbctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A buffer of human-readable output lines. */
public final class Page {
    /** The terminal width that default tables and help texts fit. */
    public static final int COLUMNS = 100;

    private final Palette palette;
    private final Width width;
    private final List<String> lines = new ArrayList<>();

    /** The level of detail. */
    public enum Width {
        NORMAL,
        WIDE
    }

    /** Creates an empty page. */
    public Page(Palette palette, Width width) {
        this.palette = palette;
        this.width = width;
    }

    /** Returns the level of detail. */
    public Width width() {
        return width;
    }

    Palette palette() {
        return palette;
    }

    /** Adds a line of text. */
    public Page line(String line) {
        return line(new Cell(line, Cell.Tone.PLAIN));
    }

    /** Adds a line that concatenates the cells. */
    public Page line(Cell... cells) {
        return rawLine(List.of(cells).stream().map(palette::paint).collect(Collectors.joining()));
    }

    /** Adds an already styled line without escaping it. The line must contain no untrusted text. */
    Page rawLine(String line) {
        lines.add(line);
        return this;
    }

    /** Adds an empty line. */
    public Page blankLine() {
        return line("");
    }

    /** Adds a table. */
    public Page table(Table table) {
        lines.addAll(table.lines(palette, width));
        return this;
    }

    /** Returns the lines, each terminated by a newline. */
    public String text() {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }
}
