package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.service.ServiceStatuses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives findings for services that are down or degraded, by the same rule as {@code lbctl status}. */
final class ServiceFindings {
    private static final int NAMES_MAX = 3;

    /** Services with the same status and reasons share one finding. */
    private record Kind(FindingCode code, ServiceState state, List<String> reasons, String pool) {}

    private final Map<Kind, List<ServiceStatus>> byKind = new LinkedHashMap<>();
    private final Set<String> coveredPools = new HashSet<>();

    /** Every node reports each empty pool itself. Those findings stand for a service with one listener. */
    ServiceFindings(List<ServiceStatus> listeners) {
        Set<String> leftToNodes = new HashSet<>();
        for (List<ServiceStatus> ports : ServiceStatuses.byService(listeners).values()) {
            ServiceStatus service = ServiceStatuses.combine(ports);
            List<String> empty = ports.stream()
                    .filter(port -> port.getState() == ServiceState.SERVICE_STATE_DOWN && port.getServing() == 0)
                    .map(port -> "pool/" + ServiceStatuses.servingPool(port.getListener()))
                    .toList();
            if (ports.size() == 1 && !empty.isEmpty()) {
                leftToNodes.addAll(empty);
            } else if (ServiceStatuses.isTroubled(service)) {
                coveredPools.addAll(empty);
                var kind = empty.isEmpty()
                        ? new Kind(code(service), service.getState(), service.getReasonsList(), "")
                        : new Kind(
                                FindingCode.POOL_EMPTY,
                                service.getState(),
                                service.getReasonsList(),
                                service.getListener().getPool());
                byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(service);
            }
        }
        coveredPools.removeAll(leftToNodes);
    }

    /** Returns the findings. */
    List<Condition> all() {
        return byKind.entrySet().stream()
                .map(entry -> toFinding(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Returns true if a node's finding describes a port of a service that has its own finding. */
    boolean covers(Finding finding) {
        return finding.getCode().equals(FindingCode.POOL_EMPTY.code()) && coveredPools.contains(finding.getObject());
    }

    private static FindingCode code(ServiceStatus service) {
        if (service.getState() != ServiceState.SERVICE_STATE_DOWN) {
            return FindingCode.SERVICE_DEGRADED;
        }
        return service.getVipUnanswered() ? FindingCode.VIP_UNANSWERED : FindingCode.SERVICE_DOWN;
    }

    private static Condition toFinding(Kind kind, List<ServiceStatus> services) {
        Condition finding = Condition.ofCluster(
                kind.code,
                "%s %s: %s"
                        .formatted(
                                ServiceStatuses.names(services, NAMES_MAX),
                                kind.state == ServiceState.SERVICE_STATE_DOWN ? "down" : "degraded",
                                String.join("; ", kind.reasons)));
        return kind.pool.isEmpty() ? finding : finding.about(Condition.Kind.POOL, kind.pool);
    }
}
