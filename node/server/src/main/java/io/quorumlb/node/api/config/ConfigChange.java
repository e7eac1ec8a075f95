package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.api.pool.PoolChanges;
import io.quorumlb.node.api.write.Warnings;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.PoolChange;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        return pools(objects, List.of());
    }

    /**
     * Like {@link #pools(List)}, and lists a held pool even if the write only repeats the held change.
     *
     * @param subjects the pools that the request is about, besides those that the command names
     */
    List<PoolChange> pools(List<ObjectChange> objects, Collection<String> subjects) {
        if (!context.dryRun()) {
            return List.of();
        }
        SortedSet<String> pools = objects.stream()
                .filter(object -> object.getKind() == ObjectKind.OBJECT_KIND_POOL
                        || object.getKind() == ObjectKind.OBJECT_KIND_MEMBER)
                .map(object -> object.getName().split("/", 2)[0])
                .collect(Collectors.toCollection(TreeSet::new));
        SortedSet<String> named = poolsOf(command);
        named.addAll(subjects);
        return PoolChanges.all(pools, named, context.state(), after, context.now());
    }

    /** Returns the pools whose members a command edits, or to which it moves a listener. */
    static SortedSet<String> poolsOf(Command command) {
        SortedSet<String> pools = new TreeSet<>();
        switch (command) {
            case Command.Batch batch ->
                Stream.<Command>concat(batch.parts().stream(), batch.timers().stream())
                        .forEach(part -> pools.addAll(poolsOf(part)));
            case Command.SetListener set -> pools.add(set.pool());
            case Command.Edit edit -> pools.add(ObjectRef.of(edit).pool());
            case Command.Timed timed -> pools.add(timed.pool());
            default -> {
                // No other command edits members.
            }
        }
        pools.remove("");
        return pools;
    }

    /** Returns a plan that commits the command only at the revision that it was simulated at. */
    WritePlan plan(Message.Builder response) {
        return WritePlan.of(command, response.build())
                .simulatedAt(context.cluster().revision());
    }
}
