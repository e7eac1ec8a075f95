package io.quorumlb.lbctl.output;

import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.LineWrap;
import io.quorumlb.text.ControlEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** A buffer of human-readable output lines. */
public final class Page {
    /** The width of help texts, and of default tables unless a terminal has another. */
    public static final int COLUMNS = 100;

    private final Palette palette;
    private final Width width;
    private final List<String> lines = new ArrayList<>();
    private OptionalInt wrapColumns;

    /** The level of detail. */
    public enum Width {
        NORMAL,
        WIDE
    }

    /** Creates an empty page that follows the width of the console's terminal. */
    public Page(Console console, Width width) {
        this(new Palette(console.colour()), width, console.columns());
    }

    /** Creates an empty page that wraps no prose. */
    public Page(Palette palette, Width width) {
        this(palette, width, OptionalInt.empty());
    }

    private Page(Palette palette, Width width, OptionalInt wrapColumns) {
        this.palette = palette;
        this.wrapColumns = wrapColumns;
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

    /** Adds a line that concatenates the cells. It is wrapped on a terminal. */
    public Page line(Cell... cells) {
        String line = List.of(cells).stream().map(palette::paint).collect(Collectors.joining());
        lines.addAll(wrapColumns.isEmpty() ? List.of(line) : LineWrap.prose(line, wrapColumns.getAsInt()));
        return this;
    }

    /**
     * Adds a heading followed by a list, on as many lines as it needs. The prose after it gets the same width, even in a
     * pipe. The wide form keeps each on one line.
     */
    Page list(String heading, List<String> items) {
        if (width == Width.NORMAL) {
            wrapColumns = OptionalInt.of(columns());
        }
        List<String> parts = new ArrayList<>(List.of(ControlEscapes.of(heading) + (items.isEmpty() ? "" : ":")));
        for (int i = 0; i < items.size(); i++) {
            parts.add(ControlEscapes.of(items.get(i)) + (i + 1 < items.size() ? "," : ""));
        }
        int columns = width == Width.WIDE ? Integer.MAX_VALUE : columns();
        LineWrap.fill(parts, "", "    ", columns).forEach(line -> lines.addAll(LineWrap.prose(line, columns)));
        return this;
    }

    private int columns() {
        return wrapColumns.orElse(COLUMNS);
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
        lines.addAll(table.lines(palette, width, columns()));
        if (width == Width.NORMAL) {
            table.notes().forEach(this::line);
        }
        return this;
    }

    /** Returns the lines, each terminated by a newline. */
    public String text() {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }
}
