package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command;
import java.util.List;

/** The plan for reverting one configuration revision. */
public sealed interface UndoPlan {
    /**
     * No later change conflicts with the undo.
     *
     * @param command the command that reverts the revision; an empty batch if it is already reverted
     */
    record Possible(Command command) implements UndoPlan {}

    /**
     * The revision cannot be reverted in the current state.
     *
     * @param conflicts the reasons, at least one
     */
    record Blocked(List<Conflict> conflicts) implements UndoPlan {
        public Blocked {
            conflicts = List.copyOf(conflicts);
        }
    }

    /** The revision is no longer retained or never existed. */
    record Unknown() implements UndoPlan {}

    /**
     * A reason that blocks the undo.
     *
     * @param reason a readable explanation
     * @param revision the later revision that changed the same field; 0 if the cause is something else
     */
    record Conflict(String reason, long revision) {}
}
