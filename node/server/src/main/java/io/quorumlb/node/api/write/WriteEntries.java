package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.machine.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Builds the Raft log entries of writes. */
final class WriteEntries {
    static final Command EMPTY_BATCH = new Command.Batch(List.of());

    private WriteEntries() {}

    /** Returns the entry of a plan, with its precondition, its audit details and the response for retries. */
    static Command.Requested of(ClusterState cluster, WritePlan plan, Origin origin) {
        Origin expecting = plan.withPrecondition(origin);
        Optional<StoredResponse> response = plan.response()
                .filter(message -> message.getSerializedSize() <= StoredResponse.BYTES_MAX)
                .map(message -> new StoredResponse(message.toByteArray()));
        return new Command.Requested(
                withAuditDetails(expecting, plan.object(), AuditChanges.outsideConfiguration(cluster, plan.command()))
                        .withResponse(response),
                plan.command());
    }

    static Origin withAuditDetails(Origin origin, String object, List<AuditChange> changes) {
        return origin.withAuthor(origin.author()
                .map(author -> new AuditInfo(
                        author.caller(),
                        author.method(),
                        object.isEmpty() ? author.object() : object,
                        author.node(),
                        changes)));
    }
}
