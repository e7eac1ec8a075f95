package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeGateway;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tracks a node leaving maintenance: slot tables, routes, gateways. */
final class MaintenanceExit extends MaintenanceProgress {
    MaintenanceExit(Consumer<String> reporter) {
        super(reporter);
    }

    @Override
    boolean checkSteps(GetNodeMaintenanceResponse response) {
        if (response.hasMaintenance()) {
            reportOnce("%s is in maintenance again: another client started it".formatted(response.getNode()));
            return false;
        }
        if (!response.getReachable()) {
            reportOnce("the node is not responding yet");
            return false;
        }
        if (!response.getUnproven().isEmpty()) {
            reportOnce("not ready: " + response.getUnproven());
            return false;
        }
        if (response.getWitness()) {
            return response.getServing();
        }
        reportOnce("slot tables verified in the switch");
        if (!response.getServing()) {
            return false;
        }
        if (response.getAnnounced()) {
            reportOnce(response.getWithoutBgp() ? "ready to own VIPs" : "routes announced");
        }
        boolean restored = preferredGateways(response).stream().allMatch(MaintenanceExit::isWithPreferredOwner);
        reportOnce(restored ? "gateways returned" : "gateways return once the node has been healthy for 10 s");
        return restored;
    }

    private static List<NodeGateway> preferredGateways(GetNodeMaintenanceResponse response) {
        return response.getGatewaysList().stream()
                .filter(gateway -> gateway.getHome().equals(response.getNode()))
                .toList();
    }

    private static String owners(List<NodeGateway> gateways) {
        return gateways.stream().map(NodeGateway::getOwner).distinct().sorted().collect(Collectors.joining(", "));
    }

    private static boolean isWithPreferredOwner(NodeGateway gateway) {
        return gateway.getOwner().equals(gateway.getHome()) && gateway.getAnswered();
    }

    @Override
    String summary(GetNodeMaintenanceResponse last) {
        String node = last.getNode();
        if (isDone()) {
            return "%s is %s again".formatted(node, last.getWitness() ? "in service" : "forwarding");
        }
        if (last.hasMaintenance()) {
            return "%s is in maintenance".formatted(node);
        }
        String reason = !last.getUnproven().isEmpty()
                ? last.getUnproven()
                : last.getServing()
                        ? "its gateways are still owned by " + owners(preferredGateways(last))
                        : last.getNotAnnouncedReason();
        return "%s is not fully in service yet: %s. It returns automatically; see 'lbctl cluster status'"
                .formatted(node, reason);
    }
}
