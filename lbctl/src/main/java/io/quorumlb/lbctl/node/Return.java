package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeGateway;
import java.util.function.Consumer;

/** Tracks a node leaving maintenance: slot tables, routes, gateways. */
final class Return extends MaintenanceSteps {
    Return(Consumer<String> teller) {
        super(teller);
    }

    @Override
    boolean look(GetNodeMaintenanceResponse answer) {
        if (answer.hasMaintenance()) {
            tell("%s is in maintenance again: another client started it".formatted(answer.getNode()));
            return false;
        }
        if (!answer.getReachable()) {
            tell("the node is not responding yet");
            return false;
        }
        if (!answer.getUnproven().isEmpty()) {
            tell("not ready: " + answer.getUnproven());
            return false;
        }
        tell("slot tables verified in the switch");
        if (!answer.getServing()) {
            return false;
        }
        if (answer.getAnnounced()) {
            tell("routes announced");
        }
        boolean home = own(answer).stream().allMatch(Return::isHome);
        tell(home ? "gateways returned" : "gateways return once the node has been healthy for 10 s");
        return home;
    }

    private static boolean isHome(NodeGateway gateway) {
        return gateway.getOwner().equals(gateway.getHome()) && gateway.getAnswered();
    }

    @Override
    String verdict(GetNodeMaintenanceResponse last) {
        String node = last.getNode();
        if (isDone()) {
            return "%s is forwarding again".formatted(node);
        }
        if (last.hasMaintenance()) {
            return "%s is in maintenance".formatted(node);
        }
        String why = !last.getUnproven().isEmpty()
                ? last.getUnproven()
                : last.getServing()
                        ? "its gateways are still owned by " + owners(own(last))
                        : last.getNotAnnouncedReason();
        return "%s is not fully in service yet: %s. It returns automatically; see 'lbctl cluster status'"
                .formatted(node, why);
    }
}
