package io.quorumlb.lbctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Fills a table of configuration objects. Its wide form ends with each object's labels, revision and ID. */
public final class ObjectTable {
    private static final String ID = ">ID";

    private final Table table;
    private final boolean appendsId;

    /**
     * Creates an empty table.
     *
     * @param headings column names in the format of {@link Table}
     */
    public ObjectTable(String... headings) {
        List<String> all = new ArrayList<>(List.of(headings));
        this.appendsId = !all.contains(ID);
        all.addAll(List.of("LABELS", ">REVISION"));
        if (appendsId) {
            all.add(ID);
        }
        this.table = new Table(all.toArray(String[]::new)).wideOnly("LABELS", "REVISION", "ID");
    }

    /**
     * Adds an object.
     *
     * @param revision the revision that last changed it
     * @param cells one for each heading
     */
    public void row(int id, Map<String, String> labels, long revision, Cell... cells) {
        List<Cell> all = new ArrayList<>(List.of(cells));
        all.addAll(List.of(Cell.of(formatLabels(labels)), Cell.of(revision)));
        if (appendsId) {
            all.add(Cell.of(id));
        }
        table.row(all.toArray(Cell[]::new));
    }

    /** Returns the underlying table. */
    public Table table() {
        return table;
    }

    /** Formats labels as KEY=VALUE pairs, sorted by key. */
    static String formatLabels(Map<String, String> labels) {
        return new TreeMap<>(labels)
                .entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(","));
    }
}
