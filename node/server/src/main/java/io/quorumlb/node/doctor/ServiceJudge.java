package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.ServiceStanding;
import io.quorumlb.node.core.report.ServiceStanding.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Derives findings for listeners that are down or degraded, by the same rule as {@code lbctl status}. */
final class ServiceJudge {
    private static final int NAMED = 3;

    /** Listeners with the same status and reasons share one finding. */
    private record Kind(State state, List<String> reasons) {}

    private ServiceJudge() {}

    /** Returns the findings. Empty pools are omitted, because every node reports them itself. */
    static List<Judgement> of(List<ServiceStanding> services) {
        Map<Kind, List<String>> byKind = new LinkedHashMap<>();
        services.stream()
                .filter(service ->
                        service.state() == State.DEGRADED || (service.state() == State.DOWN && service.serving() > 0))
                .forEach(service -> byKind.computeIfAbsent(
                                new Kind(service.state(), service.reasons()), _ -> new ArrayList<>())
                        .add(service.listener().name()));
        return byKind.entrySet().stream()
                .map(entry -> judged(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Judgement judged(Kind kind, List<String> names) {
        String named = names.stream().limit(NAMED).collect(Collectors.joining(", "));
        String more = names.size() > NAMED ? " and %d more".formatted(names.size() - NAMED) : "";
        boolean down = kind.state == State.DOWN;
        return new Judgement(
                "",
                down ? FindingCode.SERVICE_DOWN : FindingCode.SERVICE_DEGRADED,
                "%s%s %s: %s".formatted(named, more, down ? "down" : "degraded", String.join("; ", kind.reasons)));
    }
}
