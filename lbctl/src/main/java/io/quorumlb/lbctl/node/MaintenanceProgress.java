package io.quorumlb.lbctl.node;

import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reports each step of a node entering or leaving maintenance once, as the responses show it. */
abstract sealed class MaintenanceProgress permits MaintenanceEntry, MaintenanceExit {
    private final Consumer<String> reporter;
    private final SortedSet<String> reported = new TreeSet<>();
    private boolean done;

    MaintenanceProgress(Consumer<String> reporter) {
        this.reporter = reporter;
    }

    /** Processes a response. Returns true if all steps are complete. */
    final boolean update(GetNodeMaintenanceResponse response) {
        done = checkSteps(response);
        return done;
    }

    final boolean isDone() {
        return done;
    }

    /** Reports the new steps in a response. Returns true if all steps are complete. */
    abstract boolean checkSteps(GetNodeMaintenanceResponse response);

    /** Summarises the last response in one message, including the next step. */
    abstract String summary(GetNodeMaintenanceResponse last);

    /** Reports a message unless it was reported before. */
    final void reportOnce(String message) {
        if (reported.add(message)) {
            reporter.accept(message);
        }
    }
}
