package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeGateway;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reports each step of a node entering or leaving maintenance once, as the responses show it. */
abstract sealed class MaintenanceSteps permits Departure, Return {
    private final Consumer<String> teller;
    private final SortedSet<String> told = new TreeSet<>();
    private boolean done;

    MaintenanceSteps(Consumer<String> teller) {
        this.teller = teller;
    }

    /** Processes a response. Returns true if all steps are complete. */
    final boolean done(GetNodeMaintenanceResponse answer) {
        done = look(answer);
        return done;
    }

    final boolean isDone() {
        return done;
    }

    /** Reports the new steps in a response. Returns true if all steps are complete. */
    abstract boolean look(GetNodeMaintenanceResponse answer);

    /** Summarises the last response in one message, including the next step. */
    abstract String verdict(GetNodeMaintenanceResponse last);

    /** Reports a message unless it was reported before. */
    final void tell(String sentence) {
        if (told.add(sentence)) {
            teller.accept(sentence);
        }
    }

    /** Reports a message, even if it was reported before. */
    final void repeat(String sentence) {
        teller.accept(sentence);
    }

    static List<NodeGateway> own(GetNodeMaintenanceResponse answer) {
        return answer.getGatewaysList().stream()
                .filter(gateway -> gateway.getHome().equals(answer.getNode()))
                .toList();
    }

    static String owners(List<NodeGateway> gateways) {
        return gateways.stream().map(NodeGateway::getOwner).distinct().sorted().collect(Collectors.joining(", "));
    }
}
