package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.RouteReport;
import java.util.ArrayList;
import java.util.List;

/** Turns a node's BGP sessions and unexported VIPs into findings. */
final class RouteFindings {
    private RouteFindings() {}

    static List<DoctorFinding> of(String node, RouteReport routes) {
        List<DoctorFinding> found = new ArrayList<>();
        routes.exportProblems()
                .forEach(problem -> found.add(new DoctorFinding(node, FindingCode.VIP_NOT_EXPORTED, problem)));
        routes.sessions().stream()
                .filter(session -> !session.established())
                .forEach(session -> found.add(new DoctorFinding(
                        node,
                        FindingCode.BGP_SESSION_DOWN,
                        "BGP session %s is not Established: %s".formatted(session.name(), session.state()))));
        return found;
    }
}
