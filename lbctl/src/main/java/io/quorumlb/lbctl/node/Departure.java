package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeGateway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tracks a node entering maintenance: routes, gateways, leadership, and finally the remaining traffic. */
final class Departure extends MaintenanceSteps {
    /** Routers and members have long since switched to other nodes after this time. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private static final Duration BETWEEN_RATES = Duration.ofSeconds(2);

    private final Silence silence = new Silence();
    private long ratedAt = System.nanoTime();

    Departure(Consumer<String> teller) {
        super(teller);
    }

    @Override
    boolean look(GetNodeMaintenanceResponse answer) {
        String node = answer.getNode();
        if (!answer.hasMaintenance()) {
            tell("%s is no longer in maintenance: another client ended it".formatted(node));
            return false;
        }
        if (!answer.getReachable()) {
            tell("%s is not responding: its remaining traffic is unknown".formatted(node));
            return false;
        }
        List<String> left = left(answer);
        if (!answer.getAnnounced()) {
            tell("routes withdrawn");
        }
        if (gatewaysHere(answer).isEmpty() && !own(answer).isEmpty()) {
            tell("gateways moved to " + owners(own(answer)));
        }
        if (!answer.getLeader().isEmpty() && !answer.getLeader().equals(node)) {
            tell(answer.getLeader() + " is the leader");
        }
        if (!answer.hasPackets()) {
            return false;
        }
        silence.counted(answer.getPackets(), Duration.ofMillis(answer.getPacketsAgeMillis()));
        boolean quiet = silence.length().compareTo(QUIET) >= 0;
        if (quiet) {
            tell("no traffic for %d s".formatted(QUIET.toSeconds()));
        } else if (!answer.getAnnounced() && System.nanoTime() - ratedAt > BETWEEN_RATES.toNanos()) {
            ratedAt = System.nanoTime();
            silence.rate().ifPresent(rate -> repeat("still receiving %d packets/s".formatted(rate)));
        }
        return quiet && left.isEmpty();
    }

    /** Returns the steps that the node has not completed. */
    private static List<String> left(GetNodeMaintenanceResponse answer) {
        List<String> left = new ArrayList<>();
        if (answer.getAnnounced()) {
            left.add("its routes are still announced");
        }
        gatewaysHere(answer)
                .forEach(gateway -> left.add("it still owns gateway %s in segment %s"
                        .formatted(String.join(", ", gateway.getAddressesList()), gateway.getSegment())));
        if (answer.getLeader().isEmpty()) {
            left.add("the cluster has no leader");
        } else if (answer.getLeader().equals(answer.getNode())) {
            left.add("it is still the leader");
        }
        return left;
    }

    private static List<NodeGateway> gatewaysHere(GetNodeMaintenanceResponse answer) {
        return answer.getGatewaysList().stream()
                .filter(gateway -> gateway.getOwner().equals(answer.getNode()) || !gateway.getAnswered())
                .toList();
    }

    @Override
    String verdict(GetNodeMaintenanceResponse last) {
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
        List<String> left = left(last);
        if (left.isEmpty() && !last.hasPackets()) {
            left = List.of("node %s receives no traffic counters from it; query another node with --endpoints"
                    .formatted(last.getAnsweredBy()));
        } else if (left.isEmpty()) {
            left = List.of("it still receives packets from a client or router that ignores the routes;"
                    + " 'lbctl listener stats' shows the listener");
        }
        return "do not restart %s yet: %s. It stays in maintenance; repeat the command to keep waiting"
                .formatted(node, String.join("; ", left));
    }
}
