package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeGateway;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tracks a node entering maintenance: routes, gateways, VIPs, leadership, and finally the remaining traffic. */
final class MaintenanceEntry extends MaintenanceProgress {
    /** Routers and members have long since switched to other nodes after this time. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

    private static final Duration RATE_REPORT_INTERVAL = Duration.ofSeconds(2);

    private final IdleTimer idle = new IdleTimer();
    private long rateReportedNanos = System.nanoTime();

    /** Stays false for a node without BGP, which has no routes to withdraw. */
    private boolean sawRoutes;

    MaintenanceEntry(Consumer<String> reporter) {
        super(reporter);
    }

    @Override
    boolean checkSteps(GetNodeMaintenanceResponse response) {
        String node = response.getNode();
        if (!response.hasMaintenance()) {
            reportOnce("%s is no longer in maintenance: another client ended it".formatted(node));
            return false;
        }
        if (!response.getReachable()) {
            reportOnce("%s is not responding: its remaining traffic is unknown".formatted(node));
            return false;
        }
        List<String> pending = pendingSteps(response);
        if (response.getAnnounced()) {
            sawRoutes = !response.getWithoutBgp();
        } else if (sawRoutes) {
            reportOnce("routes withdrawn");
        }
        if (gatewaysNotMoved(response).isEmpty() && !preferredGateways(response).isEmpty()) {
            reportOnce("gateways moved to " + owners(preferredGateways(response)));
        }
        List<Vip> vips = response.getVipsList();
        if (!vips.isEmpty() && vipsNotMoved(response).isEmpty()) {
            reportOnce("VIPs moved to "
                    + vips.stream().map(Vip::getOwner).distinct().sorted().collect(Collectors.joining(", ")));
        }
        if (!response.getLeader().isEmpty() && !response.getLeader().equals(node)) {
            reportOnce(response.getLeader() + " is the leader");
        }
        if (!response.hasPackets()) {
            return response.getWitness() && pending.isEmpty();
        }
        idle.record(response.getPackets(), Duration.ofMillis(response.getPacketsAgeMillis()));
        boolean quiet = idle.idleTime().compareTo(QUIET_PERIOD) >= 0;
        if (quiet) {
            reportOnce("no traffic for %d s".formatted(QUIET_PERIOD.toSeconds()));
        } else if (!response.getAnnounced() && System.nanoTime() - rateReportedNanos > RATE_REPORT_INTERVAL.toNanos()) {
            rateReportedNanos = System.nanoTime();
            idle.rate().ifPresent(rate -> report("still receiving %d packets/s".formatted(rate)));
        }
        return quiet && pending.isEmpty();
    }

    /** Returns the steps that the node has not completed. */
    private static List<String> pendingSteps(GetNodeMaintenanceResponse response) {
        List<String> pending = new ArrayList<>();
        if (response.getAnnounced()) {
            pending.add(response.getWithoutBgp() ? "it still answers for VIPs" : "its routes are still announced");
        }
        gatewaysNotMoved(response)
                .forEach(gateway -> pending.add("it still owns gateway %s in segment %s"
                        .formatted(String.join(", ", gateway.getAddressesList()), gateway.getSegment())));
        List<Vip> owned = vipsNotMoved(response).stream()
                .filter(vip -> vip.getOwner().equals(response.getNode()))
                .toList();
        if (!owned.isEmpty()) {
            pending.add("it still owns " + names(owned));
        } else {
            vipsNotMoved(response).stream()
                    .findFirst()
                    .ifPresent(vip -> pending.add("VIP %s: %s".formatted(vip.getAddress(), vip.getReason())));
        }
        if (response.getLeader().isEmpty()) {
            pending.add("the cluster has no leader");
        } else if (response.getLeader().equals(response.getNode())) {
            pending.add("it is still the leader");
        }
        pending.addAll(response.getIncompleteTablesList());
        return pending;
    }

    private static List<Vip> vipsNotMoved(GetNodeMaintenanceResponse response) {
        return response.getVipsList().stream()
                .filter(vip ->
                        vip.getOwner().equals(response.getNode()) || vip.getState() == VipState.VIP_STATE_UNANSWERED)
                .toList();
    }

    private static String names(List<Vip> vips) {
        return (vips.size() == 1 ? "VIP " : "VIPs ")
                + NameList.of(vips.stream().map(Vip::getAddress).toList());
    }

    private static List<NodeGateway> gatewaysNotMoved(GetNodeMaintenanceResponse response) {
        return response.getGatewaysList().stream()
                .filter(gateway -> gateway.getOwner().equals(response.getNode()) || !gateway.getAnswered())
                .toList();
    }

    @Override
    String summary(GetNodeMaintenanceResponse last) {
        String node = last.getNode();
        if (isDone()) {
            return "%s can be restarted; it stays in maintenance until 'lbctl node maintenance off %s'"
                    .formatted(node, node);
        }
        if (!last.hasMaintenance()) {
            return "%s is not in maintenance".formatted(node);
        }
        if (!last.getReachable()) {
            return "%s is not responding: check the host before you restart it".formatted(node);
        }
        List<String> pending = pendingSteps(last);
        if (pending.isEmpty() && !last.hasPackets()) {
            pending = List.of("node %s receives no traffic counters from it; query another node with --endpoints"
                    .formatted(last.getAnsweredBy()));
        } else if (pending.isEmpty()) {
            pending = List.of(
                    "it still receives packets from a client or router that %s; 'lbctl listener stats' shows the listener"
                            .formatted(
                                    last.getWithoutBgp()
                                            ? "has not updated its ARP or NDP cache"
                                            : "ignores the routes"));
        }
        return "do not restart %s yet: %s. It stays in maintenance; repeat the command to keep waiting"
                .formatted(node, String.join("; ", pending));
    }
}
