package io.quorumlb.lbctl.output;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A text table. Each column is as wide as its widest cell, and columns are two spaces apart. */
public final class Table {
    private final List<Column> columns;
    private final List<List<Cell>> rows = new ArrayList<>();

    private record Column(String name, Alignment alignment) {}

    private enum Alignment {
        LEFT,
        RIGHT
    }

    /**
     * Creates an empty table.
     *
     * @param headings the column names; a leading {@code >} right-aligns a numeric column
     */
    public Table(String... headings) {
        this.columns = List.of(headings).stream()
                .map(heading -> heading.startsWith(">")
                        ? new Column(heading.substring(1), Alignment.RIGHT)
                        : new Column(heading, Alignment.LEFT))
                .toList();
    }

    /**
     * Adds a row.
     *
     * @throws IllegalArgumentException if the cell count differs from the column count
     */
    public void row(Cell... cells) {
        if (cells.length != columns.size()) {
            throw new IllegalArgumentException("%d cells for %d columns".formatted(cells.length, columns.size()));
        }
        rows.add(List.of(cells));
    }

    /** Returns the heading and the rows, without trailing spaces. */
    public List<String> lines(Palette palette) {
        List<List<Cell>> all = new ArrayList<>();
        all.add(columns.stream()
                .map(column -> new Cell(column.name(), Cell.Tone.HEADING))
                .toList());
        all.addAll(rows);
        int[] widths = new int[columns.size()];
        for (List<Cell> row : all) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).text().length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<Cell> row : all) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                Cell cell = row.get(i);
                String blanks = " ".repeat(widths[i] - cell.text().length());
                boolean right = columns.get(i).alignment() == Alignment.RIGHT;
                line.append(i == 0 ? "" : "  ").append(right ? blanks : "").append(palette.paint(cell));
                line.append(right ? "" : blanks);
            }
            lines.add(line.toString().stripTrailing());
        }
        return Collections.unmodifiableList(lines);
    }
}
