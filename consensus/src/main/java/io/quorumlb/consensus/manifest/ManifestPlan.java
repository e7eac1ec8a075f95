package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import java.util.List;

/** The result of comparing a manifest with the configuration. */
public sealed interface ManifestPlan {
    /**
     * The manifest can be applied.
     *
     * @param changes in execution order; empty if the configuration already matches
     * @param exact the services whose deleted members wait for their replacements
     */
    record Changes(List<PlannedChange> changes, ExactServices exact) implements ManifestPlan {
        public Changes {
            changes = List.copyOf(changes);
        }

        /** Returns all changes as one batch. */
        public Command.Batch batch() {
            return new Command.Batch(ManifestDiff.deletionsFirst(exact.awaitingReplacements(
                    changes.stream().flatMap(change -> change.edits().stream()).toList())));
        }
    }

    /** The manifest changes an immutable field. */
    record Rejected(Outcome.Rejected rejection) implements ManifestPlan {}
}
