package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import java.util.function.Consumer;

/** Prints the progress that the cluster reports for a node entering maintenance. */
final class MaintenanceEntry extends MaintenanceProgress {

    private String pending = "";

    MaintenanceEntry(Consumer<String> reporter) {
        super(reporter);
    }

    @Override
    boolean checkSteps(GetNodeMaintenanceResponse response) {
        if (!response.hasMaintenance()) {
            reportOnce("%s is no longer in maintenance: another client ended it".formatted(response.getNode()));
            return false;
        }
        pending = switch (response.getDeparturePhase()) {
            case DEPARTURE_PHASE_UNSPECIFIED -> "the responding node reports no progress";
            case DEPARTURE_PHASE_UNCONFIRMED -> {
                reportOnce("warning: its remaining traffic is unknown: " + response.getDepartureDetail());
                yield "";
            }
            default -> response.getDepartureDetail();
        };
        if (!pending.isEmpty()) {
            reportOnce("waiting: " + pending);
        }
        return pending.isEmpty();
    }

    @Override
    String summary(GetNodeMaintenanceResponse last) {
        String node = last.getNode();
        if (isDone()) {
            return "%1$s can be restarted; it stays in maintenance until 'lbctl node maintenance off %1$s'"
                    .formatted(node);
        }
        return last.hasMaintenance()
                ? "do not restart %s yet: %s. It stays in maintenance; repeat the command to keep waiting"
                        .formatted(node, pending)
                : "%s is not in maintenance".formatted(node);
    }
}
