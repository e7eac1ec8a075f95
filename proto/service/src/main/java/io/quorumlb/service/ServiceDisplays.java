package io.quorumlb.service;

import io.quorumlb.proto.v1.ServiceDisplay;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides the counts, state texts and severities of services. The web UI gets them from its node; lbctl calls this class. */
public final class ServiceDisplays {
    private static final int PORT_NAMES_MAX = 2;

    private ServiceDisplays() {}

    /**
     * Returns the {@linkplain ServiceStatuses#combine combined} status of some listeners with its display.
     *
     * @param shown all listeners of a service by port, or one of them
     * @param service all listeners of that service
     */
    public static ServiceStatus of(List<ServiceStatus> shown, List<ServiceStatus> service) {
        ServiceStatus status = ServiceStatuses.combine(shown);
        var names = ServiceAddresses.portNames(ServiceStatuses.listeners(service));
        Function<ServiceStatus, String> name = port -> names.apply(port.getListener());
        var shares = HandshakeShares.of(status.getHandshakes());
        return status.toBuilder()
                .setDisplay(ServiceDisplay.newBuilder()
                        .setState(state(status))
                        .setMembers(range(shown.stream().mapToInt(ServiceStatus::getServing)) + "/"
                                + range(shown.stream().mapToInt(ServiceStatus::getWanted)))
                        .setMembersPhrase(membersPhrase(shown, name))
                        .setPort(shown.size() < service.size() ? name.apply(status) : "")
                        .setAtOnce(shares.atOnce())
                        .setHandshakes(status.hasHandshakes() ? shares.summary() : "")
                        .setHandshakesNote(shares.note()))
                .build();
    }

    /** Returns the status of a whole service with its display. */
    public static ServiceStatus of(List<ServiceStatus> service) {
        return of(service, service);
    }

    /** Returns the number that the ports have in common, or the lowest and the highest, as in {@code 0-2}. */
    public static String range(IntStream byPort) {
        IntSummaryStatistics numbers = byPort.summaryStatistics();
        return numbers.getMin() + (numbers.getMax() > numbers.getMin() ? "-" + numbers.getMax() : "");
    }

    private static String membersPhrase(List<ServiceStatus> ports, Function<ServiceStatus, String> name) {
        Map<String, List<String>> byCount = ports.stream()
                .collect(Collectors.groupingBy(
                        port -> port.getServing() + " of " + port.getWanted(),
                        LinkedHashMap::new,
                        Collectors.mapping(name, Collectors.toList())));
        List<String> parts = new ArrayList<>();
        byCount.forEach((count, names) -> parts.add(
                count + (parts.isEmpty() ? " members" : "") + (byCount.size() == 1 ? "" : " on " + ports(names))));
        return String.join(", ", parts);
    }

    private static String ports(List<String> names) {
        return names.size() > PORT_NAMES_MAX
                ? names.size() + " ports"
                : (names.size() == 1 ? "port " : "ports ") + String.join(" and ", names);
    }

    /** Returns the state of a listener or of a combined status, for example {@code degraded, port 443 down}. */
    public static StatusText state(ServiceStatus status) {
        String word = status.getState().name().replace("SERVICE_STATE_", "").toLowerCase(Locale.ROOT);
        return text(
                status.getDownPortsCount() == 0
                        ? word
                        : "%s, %s down".formatted(word, ports(status.getDownPortsList())),
                ServiceStatuses.worstPortState(status));
    }

    /** Returns the state of services that share a problem, and have the same state and the same worst port's state. */
    public static StatusText state(List<ServiceStatus> group) {
        StatusText first = state(group.getFirst());
        return group.stream().map(ServiceDisplays::state).allMatch(first::equals)
                ? first
                : first.toBuilder().setText("degraded, ports down").build();
    }

    /** Sums up the combined status of all services, for example {@code 1 of 6 services down, 2 degraded}. */
    public static StatusText headline(List<ServiceStatus> services) {
        Map<String, List<ServiceStatus>> byWord = services.stream()
                .filter(service -> service.getState() != ServiceState.SERVICE_STATE_IDLE)
                .sorted(ServiceStatuses.WORST_FIRST)
                .collect(Collectors.groupingBy(
                        service -> service.getDownPortsCount() > 0
                                ? "partly down"
                                : state(service).getText(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        int active = byWord.values().stream().mapToInt(List::size).sum();
        if (active == 0) {
            return text(
                    services.isEmpty()
                            ? "No services yet"
                            : number(services.size())
                                    + (services.size() == 1 ? " service is idle" : " services are idle"),
                    ServiceState.SERVICE_STATE_IDLE);
        }
        List<String> parts = new ArrayList<>();
        byWord.forEach((word, some) -> {
            if (parts.isEmpty()) {
                parts.add("%s of %s %s %s"
                        .formatted(number(some.size()), number(active), active == 1 ? "service" : "services", word));
            } else if (ServiceStatuses.isTroubled(some.getFirst())) {
                parts.add(number(some.size()) + " " + word);
            }
        });
        ServiceStatus worst = byWord.values().iterator().next().getFirst();
        return text(String.join(", ", parts), ServiceStatuses.worstPortState(worst));
    }

    private static String number(int number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static StatusText text(String text, ServiceState state) {
        return StatusText.newBuilder()
                .setText(text)
                .setSeverity(
                        switch (state) {
                            case SERVICE_STATE_SERVING -> StatusSeverity.STATUS_SEVERITY_GOOD;
                            case SERVICE_STATE_DEGRADED -> StatusSeverity.STATUS_SEVERITY_WARNING;
                            case SERVICE_STATE_DOWN -> StatusSeverity.STATUS_SEVERITY_ERROR;
                            case SERVICE_STATE_IDLE, SERVICE_STATE_UNSPECIFIED, UNRECOGNIZED ->
                                StatusSeverity.STATUS_SEVERITY_NEUTRAL;
                        })
                .build();
    }
}
