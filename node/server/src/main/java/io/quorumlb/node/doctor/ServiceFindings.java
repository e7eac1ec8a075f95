package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Derives findings for listeners that are down or degraded, by the same rule as {@code lbctl status}. */
final class ServiceFindings {
    private static final int NAMES_MAX = 3;

    /** Listeners with the same status and reasons share one finding. */
    private record Kind(FindingCode code, List<String> reasons) {}

    private ServiceFindings() {}

    /** Returns the findings. Empty pools are omitted, because every node reports them itself. */
    static List<Condition> of(List<ServiceHealth> services) {
        Map<Kind, List<String>> byKind = new LinkedHashMap<>();
        services.stream()
                .filter(service ->
                        service.state() == State.DEGRADED || (service.state() == State.DOWN && service.serving() > 0))
                .forEach(service -> byKind.computeIfAbsent(
                                new Kind(code(service), service.reasons()), _ -> new ArrayList<>())
                        .add(service.listener().name()));
        return byKind.entrySet().stream()
                .map(entry -> toFinding(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static FindingCode code(ServiceHealth service) {
        if (service.state() != State.DOWN) {
            return FindingCode.SERVICE_DEGRADED;
        }
        return service.vip()
                        .filter(vip -> vip.state() == VipHealth.State.UNANSWERED)
                        .isPresent()
                ? FindingCode.VIP_UNANSWERED
                : FindingCode.SERVICE_DOWN;
    }

    private static Condition toFinding(Kind kind, List<String> names) {
        String named = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        String more = names.size() > NAMES_MAX ? " and %d more".formatted(names.size() - NAMES_MAX) : "";
        boolean down = kind.code != FindingCode.SERVICE_DEGRADED;
        return Condition.ofCluster(
                kind.code,
                "%s%s %s: %s".formatted(named, more, down ? "down" : "degraded", String.join("; ", kind.reasons)));
    }
}
