package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.model.ConfigObject;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A write request translated into a command, based on the responding node's state.
 *
 * @param command the command to commit
 * @param response the response without id and revision; empty if it has no other fields
 * @param basis the revision that the command is valid for; if another write commits first, the request is planned
 *     again. Empty if the command is valid at any revision
 * @param objectBasis the revision of the command's target object; if present, only writes to that object invalidate the
 *     plan
 * @param object the changed objects, for the audit record; empty if the request names them
 * @param simulated true if the planner has applied the command, with its caller, to the state of the basis
 */
public record WritePlan(
        Command command,
        Optional<Message> response,
        OptionalLong basis,
        OptionalLong objectBasis,
        String object,
        boolean simulated) {
    public static WritePlan of(Command command) {
        return new WritePlan(command, Optional.empty(), OptionalLong.empty(), OptionalLong.empty(), "", false);
    }

    public static WritePlan of(Command command, Message response) {
        return new WritePlan(command, Optional.of(response), OptionalLong.empty(), OptionalLong.empty(), "", false);
    }

    public WritePlan validAt(long revision) {
        return new WritePlan(command, response, OptionalLong.of(revision), objectBasis, object, simulated);
    }

    public WritePlan simulatedAt(long revision) {
        return new WritePlan(command, response, OptionalLong.of(revision), objectBasis, object, true);
    }

    WritePlan withResponse(Message message) {
        return new WritePlan(command, Optional.of(message), basis, objectBasis, object, simulated);
    }

    public WritePlan withObjects(String objects) {
        return new WritePlan(command, response, basis, objectBasis, objects, simulated);
    }

    /** Narrows the basis to the command's target object, so that writes to other objects do not force a new plan. */
    public WritePlan validWhileUnchanged(ConfigObject target) {
        return new WritePlan(
                command, response, basis, OptionalLong.of(target.meta().revision()), object, simulated);
    }

    /** Returns true if any other write invalidates the plan, and the caller lets the node plan it again. */
    boolean competesWithAllWrites(Origin origin) {
        return basis.isPresent()
                && objectBasis.isEmpty()
                && origin.expectedRevision().isEmpty();
    }

    /**
     * Returns true if the command only creates objects, and adds none to an existing pool. The state machine then
     * rejects it if a concurrent write has taken one of its names or addresses.
     */
    boolean onlyCreatesServices() {
        if (!(command instanceof Command.Batch batch)
                || batch.parts().isEmpty()
                || !batch.timers().isEmpty()) {
            return false;
        }
        Set<String> pools = new HashSet<>();
        for (Command.Edit edit : batch.parts()) {
            if (edit instanceof Command.CreatePool create) {
                pools.add(create.pool().name());
            }
        }
        return batch.parts().stream().allMatch(edit -> switch (edit) {
            case Command.CreatePool _, Command.CreatePrefixList _, Command.CreateLoadBalancer _ -> true;
            case Command.CreateMember create -> pools.contains(create.pool());
            case Command.CreateListener create -> pools.contains(create.pool());
            default -> false;
        });
    }

    WritePlan validAtAnyRevision() {
        return new WritePlan(command, response, OptionalLong.empty(), objectBasis, object, simulated);
    }

    /** Returns the origin with this plan's precondition, unless the caller has set one of the same kind. */
    Origin withPrecondition(Origin origin) {
        if (objectBasis.isPresent()) {
            return origin.expectedObjectRevision().isPresent()
                    ? origin
                    : origin.withExpectedObjectRevision(objectBasis);
        }
        return origin.expectedRevision().isPresent() ? origin : origin.withExpectedRevision(basis);
    }
}
