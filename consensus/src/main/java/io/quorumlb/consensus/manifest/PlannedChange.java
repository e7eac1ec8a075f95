package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ObjectKind;
import java.util.List;

/**
 * The planned change to one object.
 *
 * @param name the object's name; for a member, qualified by its pool: {@code web/be1}
 * @param verb the type of change
 * @param edits the edits that perform it
 */
public record PlannedChange(ObjectKind kind, String name, Verb verb, List<Command.Edit> edits) {
    /** The type of change. */
    public enum Verb {
        CREATE,
        SET,
        DELETE
    }

    public PlannedChange {
        edits = List.copyOf(edits);
    }

    static PlannedChange create(ObjectKind kind, String name, Command.Edit edit) {
        return new PlannedChange(kind, name, Verb.CREATE, List.of(edit));
    }

    static PlannedChange delete(ObjectKind kind, String name, Command.Edit edit) {
        return new PlannedChange(kind, name, Verb.DELETE, List.of(edit));
    }
}
