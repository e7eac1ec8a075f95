package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.session.MemberPorts;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Discovery;
import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberBalance;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Suspicion;
import io.quorumlb.service.MemberState;
import io.quorumlb.service.ServiceDisplays;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The member table, with a health summary. The wide form has each observer's latest observation and its age. */
public final class MembersView implements View<ListMembersResponse> {
    @Override
    public void show(ListMembersResponse response, Page page) {
        var table = new ObjectTable(
                "POOL",
                "MEMBER",
                "ADDRESS",
                "SEGMENT",
                ">WEIGHT",
                ">EFFECTIVE",
                "ADMIN",
                ">SLOTS",
                "HEALTH",
                ">CONNS",
                ">NEW/S",
                ">TRAFFIC",
                ">IN",
                ">OUT",
                "OBSERVATIONS",
                "PORTS");
        List<MemberStatus> members = all(response);
        members.forEach(status -> {
            Member member = status.getMember();
            table.row(
                    member.getId(),
                    member.getLabelsMap(),
                    member.getRevision(),
                    Cell.of(member.getPool()),
                    Cell.of(member.getName()),
                    Cell.of(member.getAddress()),
                    Cell.of(member.getSegment()),
                    Cell.of(member.getWeight()),
                    page.width() == Page.Width.WIDE || status.getHeldDown().isEmpty()
                            ? effective(status)
                            : Cell.of(status.getEffectiveWeight()),
                    admin(status),
                    Cell.of(status.getSlots()),
                    health(worstPort(status).getObservationsList()),
                    TrafficText.connections(status.getTraffic()),
                    TrafficText.newConnections(status.getTraffic()),
                    TrafficText.both(status.getTraffic()),
                    TrafficText.received(status.getTraffic()),
                    TrafficText.returned(status.getTraffic()),
                    Cell.of(worstPort(status).getObservationsList().stream()
                            .map(MembersView::observation)
                            .collect(Collectors.joining(", "))),
                    MemberPorts.states(status));
            if (member.getAdmin() == AdminState.ADMIN_STATE_RETIRED) {
                table.table().note(deletion(status, response), Cell.Tone.WARNING);
            }
            noteProblems(status, table.table());
        });
        if (members.stream().allMatch(status -> status.getPortsCount() == 0 && status.getOtherPortsCount() == 0)) {
            table.table().without("PORTS");
        }
        page.table(table.table()
                .wideOnly("SEGMENT", "SLOTS", "IN", "OUT", "OBSERVATIONS")
                .optional("NEW/S", "TRAFFIC", "CONNS", "WEIGHT")
                .truncate("PORTS"));
        TrafficText.showNotes(response.getTrafficSource(), page);
        members.forEach(status -> TimersText.describe(status.getTimers())
                .forEach(phrase ->
                        page.line(new Cell("%s: %s".formatted(path(status.getMember()), phrase), Cell.Tone.WARNING))));
        response.getMembersList().stream()
                .filter(status -> status.getTimers().hasClaim())
                .map(status -> TimersText.nextStep(status.getTimers().getClaim()))
                .distinct()
                .forEach(page::line);
    }

    /** Returns the configured members, then the deleted ones. */
    private static List<MemberStatus> all(ListMembersResponse response) {
        return Stream.concat(response.getMembersList().stream(), response.getDeletedMembersList().stream())
                .toList();
    }

    /** Returns the port on which a server has the most trouble. */
    private static MemberStatus worstPort(MemberStatus server) {
        return MemberPorts.all(server)
                .max(Comparator.comparingLong(port -> port.getObservationsList().stream()
                        .filter(seen -> !isUp(seen))
                        .count()))
                .orElseThrow();
    }

    /** Returns the argument that names the member in a command. */
    private static String path(Member member) {
        return member.getPool() + "/"
                + (member.getAdmin() == AdminState.ADMIN_STATE_RETIRED ? member.getAddress() : member.getName());
    }

    private static Cell admin(MemberStatus status) {
        Member member = status.getMember();
        if (member.getAdmin() == AdminState.ADMIN_STATE_RETIRED) {
            return new Cell(
                    MemberState.awaitsReplacement(status)
                            ? "outgoing"
                            : status.getOutgoing() ? "outgoing,drained" : "deleted",
                    Cell.Tone.WARNING);
        }
        Cell admin = Cell.of(EnumNames.lower(AdminState.class, member.getAdminValue()));
        return member.getAdmin() == AdminState.ADMIN_STATE_DRAINED ? admin.withTone(Cell.Tone.WARNING) : admin;
    }

    /** Returns how many of the observers see the member up. */
    private static Cell health(List<MemberObservation> observations) {
        long up = observations.stream().filter(MembersView::isUp).count();
        if (observations.isEmpty()) {
            return Cell.of("");
        }
        Cell cell = Cell.of(up + "/" + observations.size() + " up");
        return up == observations.size() ? cell : cell.withTone(up == 0 ? Cell.Tone.BAD : Cell.Tone.WARNING);
    }

    private static boolean isUp(MemberObservation observation) {
        return observation.getHealth() == Health.HEALTH_UP;
    }

    /** Describes the traffic that a deleted member still has. */
    public static String deletion(MemberStatus status, ListMembersResponse all) {
        return path(status.getMember()) + ": "
                + MemberState.deletion(
                        status,
                        all.getMembersList().stream()
                                .map(MemberStatus::getMember)
                                .filter(member -> member.getPool()
                                        .equals(status.getMember().getPool())));
    }

    /** Notes why a member is held down, and the observations that are not up. */
    private static void noteProblems(MemberStatus status, Table table) {
        String name = path(status.getMember());
        if (!status.getHeldDown().isEmpty()) {
            table.note("%s: held down: %s".formatted(name, status.getHeldDown()), Cell.Tone.WARNING);
        }
        Discovery discovery = status.getMember().getDiscovery();
        if (discovery.getState() == DiscoveryState.DISCOVERY_STATE_REMOVED) {
            table.note(name + ": no longer in DNS", Cell.Tone.WARNING);
        } else if (discovery.getState() == DiscoveryState.DISCOVERY_STATE_STANDBY) {
            table.note("%s: on standby with SRV priority %d".formatted(name, discovery.getPriority()), Cell.Tone.PLAIN);
        }
        if (status.getBalance().getFull()) {
            table.note("%s: %s".formatted(name, BalanceText.limit(status.getBalance())), Cell.Tone.WARNING);
        }
        if (status.getKeepsConnections()) {
            table.note(
                    "%s: gets no new connections, but keeps its established ones".formatted(name), Cell.Tone.WARNING);
        }
        Map<String, List<String>> portsByFailure = new LinkedHashMap<>();
        MemberPorts.all(status)
                .forEach(port -> portsByFailure
                        .computeIfAbsent(failures(port), _ -> new ArrayList<>())
                        .addAll(port.getPortsList()));
        portsByFailure.remove("");
        portsByFailure.forEach((failing, ports) -> table.note(
                "%s%s: %s".formatted(name, ports.isEmpty() ? "" : " on port " + String.join(",", ports), failing),
                Cell.Tone.WARNING));
    }

    private static String failures(MemberStatus status) {
        return status.getObservationsList().stream()
                .filter(observation -> !isUp(observation))
                .map(MembersView::observation)
                .collect(Collectors.joining(", "));
    }

    /** Returns the member's effective weight, with the reason if it is held down, full or scaled. */
    static Cell effective(MemberStatus status) {
        if (MemberPorts.all(status).anyMatch(port -> port.getEffectiveWeight() != status.getEffectiveWeight())) {
            return Cell.of(ServiceDisplays.range(MemberPorts.all(status).mapToInt(MemberStatus::getEffectiveWeight)));
        }
        MemberBalance balance = status.getBalance();
        if (balance.getFull()) {
            return new Cell(status.getEffectiveWeight() + " (full)", Cell.Tone.WARNING);
        }
        if (balance.hasWeightPercent() && balance.getWeightPercent() < 100) {
            return Cell.of("%d (at %d %%)".formatted(status.getEffectiveWeight(), balance.getWeightPercent()));
        }
        if (status.hasReportedWeight() && status.getHeldDown().isEmpty()) {
            return Cell.of("%d (reports %d)".formatted(status.getEffectiveWeight(), status.getReportedWeight()));
        }
        return status.getHeldDown().isEmpty()
                ? Cell.of(status.getEffectiveWeight())
                : new Cell(
                        "%d (held_down: %s)".formatted(status.getEffectiveWeight(), status.getHeldDown()),
                        Cell.Tone.WARNING);
    }

    /** Formats one observation. */
    static String observation(MemberObservation observation) {
        String detail = observation.getDetail().isEmpty() ? "" : " (" + observation.getDetail() + ")";
        if (observation.getHealth() == Health.HEALTH_UNSPECIFIED) {
            // This is not a vote. A new member stays ineligible until enough nodes have voted.
            return observation.getObserver() + " down" + detail;
        }
        String health = EnumNames.lower(Health.class, observation.getHealthValue());
        String suspect = observation.getSuspicion() == Suspicion.SUSPICION_SUSPECT ? " suspect" : "";
        return "%s %s%s %s%s"
                .formatted(
                        observation.getObserver(),
                        health,
                        suspect,
                        DurationText.ofMillis(observation.getAgeMillis()),
                        detail);
    }
}
