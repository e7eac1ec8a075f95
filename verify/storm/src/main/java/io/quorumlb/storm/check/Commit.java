package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.History;
import java.util.List;
import java.util.Optional;

/**
 * One Raft log entry that changed something, as the watches delivered it.
 *
 * @param write the write that caused it; empty for the cluster's own decisions, and if only a stream delivered it
 * @param time the times between which it was committed
 */
public record Commit(WatchResponse change, Optional<AuditRecord> write, Span time) {
    /** Returns the commits of a history in log order. */
    public static List<Commit> of(History history) {
        List<Call> calls = history.all(Call.class);
        return List.copyOf(new CommitLog(WatchPage.of(history), Write.of(calls), new Reports(calls))
                .commits()
                .values());
    }

    long index() {
        return change.getIndex();
    }

    long revision() {
        return change.getRevision();
    }

    public List<ClusterEvent> events() {
        return change.getEventsList();
    }

    /** Returns true if the entry changed a configuration object, and so certainly created its revision. */
    boolean changesObjects() {
        return events().stream().anyMatch(event -> Configuration.object(event).isPresent());
    }

    Step step() {
        String cause = write.map(
                        record -> "%s %s [%s]".formatted(record.getMethod(), record.getObject(), record.getRequestId()))
                .orElseGet(() -> Fields.brief(events().getFirst()));
        return new Step(
                time.to(),
                "index %d is known to be committed, at revision %d: %s".formatted(index(), revision(), cause));
    }
}
