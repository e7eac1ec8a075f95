package io.quorumlb.lbctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A table of configuration objects. Wide output adds each object's labels, revision and ID. */
public final class ObjectTable {
    private static final String ID = ">ID";

    private final Table table;
    private final Page page;
    private final boolean labelled;
    private final boolean numbered;

    /**
     * Creates an empty table.
     *
     * @param headings column names in the format of {@link Table}
     */
    public ObjectTable(Page page, String... headings) {
        this.page = page;
        List<String> all = new ArrayList<>(List.of(headings));
        this.labelled = page.width() == Page.Width.WIDE;
        this.numbered = labelled && !all.contains(ID);
        if (labelled) {
            all.addAll(List.of("LABELS", ">REVISION"));
        }
        if (numbered) {
            all.add(ID);
        }
        this.table = new Table(all.toArray(String[]::new));
    }

    /**
     * Adds an object.
     *
     * @param revision the revision that last changed it
     * @param cells one for each heading
     */
    public void row(int id, Map<String, String> labels, long revision, Cell... cells) {
        List<Cell> all = new ArrayList<>(List.of(cells));
        if (labelled) {
            all.addAll(List.of(Cell.of(formatLabels(labels)), Cell.of(revision)));
        }
        if (numbered) {
            all.add(Cell.of(id));
        }
        table.row(all.toArray(Cell[]::new));
    }

    /** Prints the table. */
    public void show() {
        page.table(table);
    }

    /** Formats labels as KEY=VALUE pairs, sorted by key. */
    static String formatLabels(Map<String, String> labels) {
        return new TreeMap<>(labels)
                .entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(","));
    }
}
