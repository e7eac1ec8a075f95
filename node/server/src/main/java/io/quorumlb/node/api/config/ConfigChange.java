package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.api.pool.PoolChanges;
import io.quorumlb.node.api.write.Warnings;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.PoolChange;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A valid command and its simulated result, from which the parts of a response are derived.
 *
 * @param after the state that the command produces
 */
record ConfigChange(PlanContext context, Command command, ClusterState after) {
    /** Returns each changed object with its old and new field values. */
    List<ObjectChange> objects() {
        return RevisionChanges.between(context.cluster().configuration(), after.configuration());
    }

    /** Returns the consequences that the caller may not intend. */
    List<String> warnings() {
        return Warnings.between(context.state(), after);
    }

    /** Predicts the slot tables of the pools that the changed objects belong to; empty unless this is a dry run. */
    List<PoolChange> pools(List<ObjectChange> objects) {
        if (!context.dryRun()) {
            return List.of();
        }
        SortedSet<String> pools = objects.stream()
                .filter(object -> object.getKind() == ObjectKind.OBJECT_KIND_POOL
                        || object.getKind() == ObjectKind.OBJECT_KIND_MEMBER)
                .map(object -> object.getName().split("/", 2)[0])
                .collect(Collectors.toCollection(TreeSet::new));
        return PoolChanges.all(pools, context.state(), after, context.now());
    }

    /** Returns a plan that commits the command only at the revision that it was simulated at. */
    WritePlan plan(Message.Builder response) {
        return WritePlan.of(command, response.build())
                .simulatedAt(context.cluster().revision());
    }
}
