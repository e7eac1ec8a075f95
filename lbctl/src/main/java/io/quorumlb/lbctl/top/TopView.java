package io.quorumlb.lbctl.top;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.HandshakeText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.run.Screen;
import io.quorumlb.lbctl.session.LiveView;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.HandshakeStats;
import io.quorumlb.proto.v1.NodeTraffic;
import io.quorumlb.proto.v1.ServiceTraffic;
import io.quorumlb.proto.v1.TrafficStats;
import io.quorumlb.service.HandshakeShares;
import io.quorumlb.service.ServiceStatuses;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the totals, then a table of services and one of members, whose common columns are aligned. */
final class TopView implements LiveView<GetTrafficResponse> {
    private static final Screen.Size UNLIMITED = new Screen.Size(Integer.MAX_VALUE, Integer.MAX_VALUE);
    private static final int GAP = 2;

    /** Names are shortened to this width before a column is dropped. */
    private static final int NAME_WIDTH_MIN = 16;

    /** A blank line and a heading for each table. */
    private static final int TABLE_LINES = 4;

    /** The widths are fixed, so that the columns stay in place while the figures change. */
    private static final List<Column> COLUMNS = List.of(
            traffic("CONNS", 7, SortOrder.CONNECTIONS, TrafficText::connections),
            traffic("NEW/S", 5, SortOrder.NEW, TrafficText::newConnections),
            traffic("IN", 11, SortOrder.IN, TrafficText::received),
            traffic("OUT", 11, SortOrder.OUT, TrafficText::returned),
            traffic("PACKETS/S", 9, SortOrder.PACKETS, TrafficText::packets));

    /** Only for services, and only while some service has these shares. */
    private static final List<Column> HANDSHAKES = List.of(
            share("AT ONCE", HandshakeText::atOnce),
            share("RETRIED", HandshakeText::retried),
            share("FAILED", HandshakeText::failed));

    /** The order in which a narrow screen loses columns. */
    private static final List<String> DROP_ORDER = List.of("AT ONCE", "PACKETS/S", "NEW/S", "RETRIED", "IN", "FAILED");

    private final ServiceFilter filter;
    private SortOrder order;

    private record Column(String heading, int width, Optional<SortOrder> order, Function<Row, Cell> cell) {}

    private record Row(String name, TrafficStats traffic, HandshakeStats handshakes) {}

    /**
     * Creates the view.
     *
     * @param filter the selection of services
     */
    TopView(SortOrder order, ServiceFilter filter) {
        this.order = order;
        this.filter = filter;
    }

    private static Column traffic(String heading, int width, SortOrder order, Function<TrafficStats, Cell> cell) {
        return new Column(heading, width, Optional.of(order), cell.compose(Row::traffic));
    }

    private static Column share(String heading, Function<HandshakeStats, Cell> cell) {
        return new Column(heading, heading.length(), Optional.empty(), cell.compose(Row::handshakes));
    }

    @Override
    public void onKey(char key) {
        order = Arrays.stream(SortOrder.values())
                .filter(other -> other.key() == key)
                .findFirst()
                .orElse(order);
    }

    @Override
    public void show(GetTrafficResponse response, Page page) {
        summary(response).forEach(page::line);
        showTables(response, UNLIMITED, page);
    }

    @Override
    public void fill(GetTrafficResponse response, Optional<String> error, Screen.Size size, Page page) {
        List<Cell> head = new ArrayList<>();
        error.ifPresent(text -> head.add(new Cell(text, Cell.Tone.BAD)));
        head.addAll(summary(response));
        head.add(Cell.of("by %s; t traffic, c conns, n new, i in, o out, p packets, a name, q quit"
                .formatted(order.name().toLowerCase(Locale.ROOT))));
        head.forEach(line -> page.line(new Cell(clip(line.text(), size.columns()), line.tone())));
        showTables(response, new Screen.Size(size.rows() - head.size(), size.columns()), page);
    }

    private static List<Cell> summary(GetTrafficResponse response) {
        List<Cell> lines = new ArrayList<>();
        lines.add(new Cell(
                (response.getSimulated() ? "simulated traffic: " : "traffic: ")
                        + TrafficText.summary(response.getTotal()),
                Cell.Tone.HEADING));
        lines.add(Cell.of(response.getNodesList().stream()
                .map(node -> node.getNode() + " "
                        + TrafficText.both(node.getTraffic()).text())
                .collect(Collectors.joining(", ", "nodes: ", ""))));
        List<NodeTraffic> missing = response.getNodesList().stream()
                .filter(node -> !node.getError().isEmpty())
                .toList();
        missing.forEach(node -> lines.add(TrafficText.missing(node)));
        return lines;
    }

    private void showTables(GetTrafficResponse response, Screen.Size size, Page page) {
        if (response.getServicesCount() == 0) {
            page.blankLine().line(clip(filter.emptyText(), size.columns()));
            return;
        }
        List<Row> services = sorted(response.getServicesList().stream()
                .collect(Collectors.groupingBy(
                        listener -> listener.getPartOf().isEmpty() ? listener.getService() : listener.getPartOf()))
                .entrySet()
                .stream()
                .map(service -> new Row(
                        filter.rowName(
                                service.getKey(),
                                service.getValue().stream()
                                        .map(ServiceTraffic::getService)
                                        .toList()),
                        service.getValue().stream()
                                .map(ServiceTraffic::getTraffic)
                                .reduce(ServiceStatuses::sum)
                                .orElseThrow(),
                        service.getValue().stream()
                                .filter(ServiceTraffic::hasHandshakes)
                                .map(ServiceTraffic::getHandshakes)
                                .reduce(ServiceStatuses::sum)
                                .orElseGet(HandshakeStats::getDefaultInstance))));
        List<Row> members = sorted(response.getMembersList().stream()
                .map(member -> new Row(
                        member.getPool() + "/" + member.getMember(),
                        member.getTraffic(),
                        HandshakeStats.getDefaultInstance())));
        // Each table gets half of the rows, and those that the other does not need.
        int rows = Math.max(1, size.rows() - TABLE_LINES);
        int serviceRows = Math.min(services.size(), Math.max(rows - rows / 2, rows - members.size()));
        int memberRows = Math.min(members.size(), rows - serviceRows);
        String serviceHeading = heading("SERVICE", serviceRows, services.size());
        String memberHeading = heading("MEMBER", memberRows, members.size() + response.getMembersOmitted());
        int longest = Stream.concat(
                        Stream.of(serviceHeading, memberHeading),
                        Stream.concat(
                                        services.stream().limit(serviceRows),
                                        members.stream().limit(memberRows))
                                .map(Row::name))
                .mapToInt(String::length)
                .max()
                .orElseThrow();
        List<Column> columns = fitting(size.columns() - Math.min(longest, NAME_WIDTH_MIN), services);
        int nameWidth = Math.clamp(size.columns() - (long) width(columns), 1, longest);
        page.blankLine().table(table(serviceHeading, nameWidth, columns, services.subList(0, serviceRows)));
        if (memberRows > 0) {
            page.blankLine()
                    .table(table(
                            memberHeading,
                            nameWidth,
                            columns.stream().filter(COLUMNS::contains).toList(),
                            members.subList(0, memberRows)));
        }
    }

    private List<Row> sorted(Stream<Row> rows) {
        Comparator<Row> byName = Comparator.comparing(Row::name);
        return rows.sorted(
                        order == SortOrder.NAME
                                ? byName
                                : descending(order)
                                        .thenComparing(descending(SortOrder.TRAFFIC))
                                        .thenComparing(byName))
                .toList();
    }

    private static Comparator<Row> descending(SortOrder order) {
        return Comparator.<Row>comparingDouble(row -> order.of(row.traffic())).reversed();
    }

    private static String heading(String name, int shown, int all) {
        return shown == all ? name : "%s (%d of %d)".formatted(name, shown, all);
    }

    /** Returns the columns that fit a width. The sorted one is never dropped. */
    private List<Column> fitting(int width, List<Row> services) {
        List<Column> columns = new ArrayList<>(COLUMNS);
        if (services.stream().map(Row::handshakes).map(HandshakeShares::of).anyMatch(HandshakeShares::isKnown)) {
            columns.addAll(HANDSHAKES);
        }
        for (String dropped : DROP_ORDER) {
            if (width(columns) > width) {
                columns.removeIf(column ->
                        column.heading().equals(dropped) && !column.order().equals(Optional.of(order)));
            }
        }
        return columns;
    }

    private static int width(List<Column> columns) {
        return columns.stream().mapToInt(column -> GAP + column.width()).sum();
    }

    private static Table table(String heading, int nameWidth, List<Column> columns, List<Row> rows) {
        String name = clip(heading, nameWidth);
        var table = new Table(Stream.concat(
                        Stream.of(name + " ".repeat(nameWidth - name.length())),
                        columns.stream()
                                .map(column -> ">"
                                        + " "
                                                .repeat(column.width()
                                                        - column.heading().length()) + column.heading()))
                .toArray(String[]::new));
        rows.forEach(row -> table.row(Stream.concat(
                        Stream.of(Cell.of(shorten(row.name(), nameWidth))),
                        columns.stream().map(column -> column.cell().apply(row)))
                .toArray(Cell[]::new)));
        return table;
    }

    /** Cuts the middle out of a long name, because similar names usually differ at an end. */
    private static String shorten(String name, int width) {
        return name.length() <= width
                ? name
                : name.substring(0, (width - 1) / 2) + "~" + name.substring(name.length() - width / 2);
    }

    private static String clip(String text, int width) {
        return text.length() <= width ? text : text.substring(0, width);
    }
}
