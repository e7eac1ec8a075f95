package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.HandshakeText;
import io.quorumlb.lbctl.output.MaintenanceText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.service.ServiceAddresses;
import io.quorumlb.service.ServiceDisplays;
import io.quorumlb.service.ServiceStatuses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Shows one row per service, then the reasons for any degradation, then the convergence verdict. */
public final class ServicesView implements View<ListServicesResponse> {
    private static final int NAMES_MAX = 2;

    private final ServiceFilter filter;

    private record Row(ServiceStatus status, String address) {}

    /** Creates the view of the services that a filter has selected. */
    public ServicesView(ServiceFilter filter) {
        this.filter = filter;
    }

    @Override
    public void show(ListServicesResponse response, Page page) {
        List<Row> rows = ServiceStatuses.byService(response.getServicesList()).values().stream()
                .map(this::row)
                .toList();
        if (response.getServicesCount() == 0) {
            page.line(filter.emptyText());
        } else {
            page.table(table(response, rows));
            TrafficText.showNotes(response.getTrafficSource(), page);
        }
        showReasons(rows, page);
        response.getWarningsList().forEach(warning -> page.line(new Cell("warning: " + warning, Cell.Tone.WARNING)));
        MaintenanceText.show(response.getMaintenanceList(), page);
        showQuorumLoss(response, page);
        page.blankLine()
                .line(new Cell(response.getVerdict(), response.getConverged() ? Cell.Tone.GOOD : Cell.Tone.WARNING));
    }

    private Row row(List<ServiceStatus> ports) {
        List<Listener> listeners = ServiceStatuses.listeners(ports);
        String name = filter.rowName(
                ports.getFirst().getService(),
                listeners.stream().map(Listener::getName).toList());
        return new Row(ServiceDisplays.of(ports).toBuilder().setService(name).build(), ServiceAddresses.of(listeners));
    }

    private static Table table(ListServicesResponse response, List<Row> rows) {
        // The address comes last, because an IPv6 address would push later columns beyond the terminal.
        Table table = new Table(
                        "SERVICE",
                        "STATE",
                        ">MEMBERS",
                        ">NODES",
                        ">CONNS",
                        ">NEW/S",
                        ">TRAFFIC",
                        ">IN",
                        ">OUT",
                        ">IN PKTS/S",
                        ">AT ONCE",
                        ">RETRIED",
                        ">FAILED",
                        ">SINCE",
                        "FORWARDING",
                        "OWNER",
                        "ADDRESS")
                .wideOnly("IN", "OUT", "IN PKTS/S", "AT ONCE", "RETRIED", "FAILED")
                .optional("NEW/S", "SINCE", "FORWARDING", "CONNS");
        for (Row row : rows) {
            ServiceStatus service = row.status();
            table.row(
                    Cell.of(service.getService()),
                    state(service),
                    Cell.of(service.getDisplay().getMembers()),
                    Cell.of(service.getNodes() + "/" + response.getNodes()),
                    TrafficText.connections(service.getTraffic()),
                    TrafficText.newConnections(service.getTraffic()),
                    TrafficText.both(service.getTraffic()),
                    TrafficText.received(service.getTraffic()),
                    TrafficText.returned(service.getTraffic()),
                    Cell.of(TrafficText.rate(service.getPacketsPerSecond())),
                    HandshakeText.atOnce(service.getHandshakes()),
                    HandshakeText.retried(service.getHandshakes()),
                    HandshakeText.failed(service.getHandshakes()),
                    Cell.of(since(service.getSinceMillis())),
                    Cell.of(ForwardingText.name(service.getForwardingValue())),
                    owner(service),
                    Cell.of(row.address()));
        }
        boolean natOverBgp = response.getServicesList().stream()
                .allMatch(service -> ForwardingText.isNat(service.getForwardingValue()) && !service.getVipOwned());
        return natOverBgp ? table.wideOnly("FORWARDING", "OWNER") : table.wideOnly("NODES", "SINCE");
    }

    private static Cell owner(ServiceStatus service) {
        return service.getVipProvisionalHolder().isEmpty()
                ? Cell.of(service.getVipOwned() ? service.getVipOwner() : "(BGP)")
                : new Cell("provisional (%s)".formatted(service.getVipProvisionalHolder()), Cell.Tone.WARNING);
    }

    /** Prints each reason once, because a failed member affects every listener of its pool. */
    private static void showReasons(List<Row> rows, Page page) {
        Map<String, List<ServiceStatus>> byReason = new LinkedHashMap<>();
        rows.stream()
                .map(Row::status)
                .forEach(service -> Stream.concat(
                                ServiceStatuses.reasonsAndNotes(service).stream(),
                                Stream.of(service.getDisplay().getHandshakesNote())
                                        .filter(note -> !note.isEmpty()))
                        .forEach(reason -> byReason.computeIfAbsent(reason, _ -> new ArrayList<>())
                                .add(service)));
        if (!byReason.isEmpty()) {
            page.blankLine();
        }
        byReason.forEach((reason, services) -> page.line(new Cell(
                "%s: %s".formatted(ServiceStatuses.names(services, NAMES_MAX), reason),
                state(services.getFirst()).tone())));
    }

    /** The column has only the state's name, because scripts split rows at spaces. The reasons name a dead port. */
    private static Cell state(ServiceStatus service) {
        return new Cell(
                EnumNames.lower(ServiceState.class, service.getStateValue()),
                Cell.of(service.getDisplay().getState()).tone());
    }

    /** Adds the cause, the effect and the remedy of a lost quorum, if the response has one. */
    public static void showQuorumLoss(ListServicesResponse response, Page page) {
        if (response.hasQuorumLoss()) {
            page.blankLine().line(Cell.of(response.getQuorumLoss().getState()));
            response.getQuorumLoss().getExplanationList().forEach(line -> page.line("  " + line));
        }
    }

    private static String since(long millis) {
        return millis == 0 ? "" : DurationText.of(Duration.ofMillis(Math.max(0, System.currentTimeMillis() - millis)));
    }
}
