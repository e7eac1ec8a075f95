package io.quorumlb.lbctl.output;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.NodeCounters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Shows traffic counters in total and per node, and names the nodes whose counters are missing. */
public final class CounterTable {
    private static final String ALL = "all";

    /** A node reads its switch every two seconds. */
    private static final long AGE_MILLIS_MAX = 10_000;

    private final GetCountersResponse response;

    /** Wraps one response. */
    public CounterTable(GetCountersResponse response) {
        this.response = response;
    }

    /**
     * Visits each item's total, followed by its value on each node that has it.
     *
     * @param items selects the items of one kind from a node's counters
     * @param identity returns the key that identifies an item across nodes
     * @param row receives the node name, or {@code all}, and the item
     */
    public <T> void forEach(
            Function<NodeCounters, List<T>> items, Function<T, Object> identity, BiConsumer<String, T> row) {
        SortedMap<String, Map<Object, T>> byNode = new TreeMap<>();
        for (NodeCounters node : response.getNodesList()) {
            Map<Object, T> byIdentity = byNode.computeIfAbsent(node.getNode(), _ -> new HashMap<>());
            items.apply(node).forEach(item -> byIdentity.put(identity.apply(item), item));
        }
        for (T item : items.apply(response.getSum())) {
            row.accept(ALL, item);
            byNode.forEach((node, byIdentity) -> Optional.ofNullable(byIdentity.get(identity.apply(item)))
                    .ifPresent(found -> row.accept(node, found)));
        }
    }

    /** Returns the cells of one counter: packets, packets per second, bytes. */
    static List<Cell> cells(Count count) {
        return List.of(
                Cell.of(Long.toUnsignedString(count.getPackets())),
                Cell.of(String.format(Locale.ROOT, "%.1f", count.getPacketsPerSecond())),
                Cell.of(Long.toUnsignedString(count.getBytes())));
    }

    /** Adds a row with the leading cells followed by the counters. */
    public static void row(Table table, List<Cell> first, Count... counts) {
        List<Cell> cells = new ArrayList<>(first);
        List.of(counts).forEach(count -> cells.addAll(cells(count)));
        table.row(cells.toArray(Cell[]::new));
    }

    /** Explains the zero reply counters of the listeners in direct pools. */
    public static void noteDirectReturn(Page page, List<String> listeners) {
        if (!listeners.isEmpty()) {
            page.line("direct server return: the replies of %s bypass the nodes, so OUT does not count them"
                    .formatted(NameList.of(listeners)));
        }
    }

    /** Labels simulated traffic, and warns about nodes with missing or stale counters, because the total is then incomplete. */
    public void showWarnings(Page page) {
        if (response.getSimulated()) {
            TrafficText.showSimulated(page);
        }
        response.getNodesList().stream()
                .filter(node -> !node.getReason().isEmpty())
                .forEach(node -> page.line(new Cell(
                        "node %s is missing from the total: %s".formatted(node.getNode(), node.getReason()),
                        Cell.Tone.BAD)));
        response.getNodesList().stream()
                .filter(node -> Integer.toUnsignedLong(node.getAgeMillis()) > AGE_MILLIS_MAX)
                .forEach(node -> page.line(new Cell(
                        "node %s has not read its switch for %s"
                                .formatted(node.getNode(), DurationText.ofMillis(node.getAgeMillis())),
                        Cell.Tone.WARNING)));
    }

    /** Returns success if every node reported its counters, failure if only some did, and unknown if none did. */
    public static ExitCode exitCode(GetCountersResponse response) {
        long reporting = response.getNodesList().stream()
                .filter(node -> node.getAnswered() && node.getReason().isEmpty())
                .count();
        if (reporting == 0) {
            return ExitCode.UNKNOWN;
        }
        return reporting == response.getNodesCount() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }
}
