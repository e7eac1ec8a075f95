package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import java.time.Duration;
import java.util.function.Consumer;

/** Prints the progress that the cluster reports for a node entering maintenance. */
final class MaintenanceEntry extends MaintenanceProgress {
    /** Releases before 1.2.0 report no progress. Their nodes have left after this time without packets. */
    private static final Duration LEGACY_IDLE_TIME = Duration.ofSeconds(5);

    private String pending = "";
    private long packets = -1;
    private long idleSinceNanos;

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
            case DEPARTURE_PHASE_UNSPECIFIED -> isIdle(response) ? "" : "its traffic or leadership may not have moved";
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

    private boolean isIdle(GetNodeMaintenanceResponse response) {
        long readNanos = System.nanoTime()
                - Duration.ofMillis(response.getPacketsAgeMillis()).toNanos();
        if (response.getPackets() != packets || !response.hasPackets()) {
            packets = response.getPackets();
            idleSinceNanos = readNanos;
        }
        return (response.getWitness() || readNanos - idleSinceNanos >= LEGACY_IDLE_TIME.toNanos())
                && !response.getAnnounced()
                && response.getIncompleteTablesCount() == 0
                && !response.getLeader().isEmpty()
                && !response.getLeader().equals(response.getNode());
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
