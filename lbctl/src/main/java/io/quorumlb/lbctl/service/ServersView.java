package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.member.MembersView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.session.MemberPorts;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.service.ServiceAddresses;
import io.quorumlb.service.ServiceStatuses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows each server of a service once, with its state on every port. */
final class ServersView {
    private ServersView() {}

    /**
     * Adds the table to a page.
     *
     * @param servers the members of the service's pool, with their traffic on all ports
     * @param listeners the listeners whose ports are shown
     */
    static void show(ListMembersResponse servers, List<Listener> listeners, Page page) {
        Map<String, String> portsByPool = listeners.stream()
                .collect(Collectors.groupingBy(
                        ServiceStatuses::servingPool,
                        LinkedHashMap::new,
                        Collectors.mapping(ServiceAddresses.portNames(listeners), Collectors.joining(","))));
        var table = new Table("MEMBER", "HOST", ">WEIGHT", ">CONNS", ">NEW/S", ">TRAFFIC", "PORTS")
                .optional("NEW/S", "TRAFFIC", "CONNS", "WEIGHT");
        List<String> notes = new ArrayList<>();
        for (MemberStatus server : Stream.concat(
                        servers.getMembersList().stream(), servers.getDeletedMembersList().stream())
                .toList()) {
            Member member = server.getMember();

            Map<String, List<String>> byProblem = new LinkedHashMap<>();
            portsByPool.forEach((pool, port) -> MemberPorts.all(server)
                    .filter(copy -> copy.getMember().getPool().equals(pool))
                    .flatMap(copy -> problem(copy).stream())
                    .forEach(text -> byProblem
                            .computeIfAbsent(text, _ -> new ArrayList<>())
                            .add(port)));
            table.row(
                    Cell.of(member.getName()),
                    Cell.of(host(member)),
                    Cell.of(member.getWeight()),
                    TrafficText.connections(server.getTraffic()),
                    TrafficText.newConnections(server.getTraffic()),
                    TrafficText.both(server.getTraffic()),
                    MemberPorts.states(
                            server,
                            copy -> Stream.ofNullable(
                                            portsByPool.get(copy.getMember().getPool()))
                                    .toList()));
            byProblem.forEach((text, some) ->
                    notes.add("%s on port %s: %s".formatted(member.getName(), String.join(",", some), text)));
            TimersText.describe(server.getTimers()).forEach(text -> notes.add(member.getName() + ": " + text));
        }
        servers.getDeletedMembersList().forEach(deleted -> notes.add(MembersView.deletion(deleted, servers)));
        page.table(table);
        TrafficText.showNotes(servers.getTrafficSource(), page);
        notes.forEach(note -> page.line(new Cell(note, Cell.Tone.WARNING)));
    }

    private static Optional<String> problem(MemberStatus status) {
        return failures(status)
                .findFirst()
                .map(first -> "%s, seen by %s"
                        .formatted(
                                first.getDetail(),
                                failures(status)
                                        .map(MemberObservation::getObserver)
                                        .collect(Collectors.joining(", "))))
                .or(() -> Optional.of(status.getHeldDown())
                        .filter(text -> !text.isEmpty())
                        .map("held down: "::concat));
    }

    private static Stream<MemberObservation> failures(MemberStatus status) {
        return status.getObservationsList().stream().filter(seen -> seen.getHealth() == Health.HEALTH_DOWN);
    }

    private static String host(Member member) {
        return member.getAddress().replaceFirst(":[0-9]+$", "");
    }
}
