package io.quorumlb.node.api.event;

import io.grpc.Status;
import io.quorumlb.consensus.wire.AuditCodec;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import java.time.Duration;

/** Handles ListChanges: returns committed changes page by page, for clients that cannot stream. */
public final class ListChangesHandler {
    public static final int ENTRIES_MAX = 500;
    static final int CHANGES_MAX = 5_000;
    private static final int WAIT_MILLIS_MAX = 20_000;

    private final ChangeJournal journal;

    public ListChangesHandler(ChangeJournal journal) {
        this.journal = journal;
    }

    /**
     * Returns the next page, waiting up to wait_millis for a change.
     *
     * @throws io.grpc.StatusRuntimeException with OUT_OF_RANGE if the next changes are no longer retained
     */
    public ListChangesResponse respond(ListChangesRequest request) throws InterruptedException {
        long waitMillis = Integer.toUnsignedLong(request.getWaitMillis());
        if (waitMillis > WAIT_MILLIS_MAX) {
            throw ApiErrors.outOfRange("wait_millis", Long.toString(waitMillis), "0.." + WAIT_MILLIS_MAX);
        }
        if (!request.hasAfterIndex()) {
            ChangeJournal.Page end = journal.after(journal.index(), Duration.ZERO);
            return respond(end).setIndex(end.index()).build();
        }
        return page(request.getAfterIndex(), Duration.ofMillis(waitMillis));
    }

    private ListChangesResponse page(long after, Duration wait) throws InterruptedException {
        ChangeJournal.Page page = journal.after(after, wait);
        if (!page.complete()) {
            throw ApiErrors.compacted(after, page.since());
        }
        var response = respond(page).setIndex(page.index());
        int changes = 0;
        for (ChangeJournal.Entry entry : page.entries()) {
            changes += entry.changes().size();
            boolean fits = response.getChangesCount() < ENTRIES_MAX && changes <= CHANGES_MAX;
            if (!fits && response.getChangesCount() > 0) {
                CommittedChange last = response.getChanges(response.getChangesCount() - 1);
                return response.setIndex(last.getChange().getIndex())
                        .setRevision(last.getChange().getRevision())
                        .build();
            }
            response.addChanges(toWire(entry));
        }
        return response.build();
    }

    /** Converts a journal entry. The audit record omits its field changes. */
    public static CommittedChange toWire(ChangeJournal.Entry entry) {
        var committed = CommittedChange.newBuilder()
                .setChange(WatchCodec.toWire(entry))
                .setAppliedMillis(entry.appliedMillis());
        entry.write()
                .ifPresent(write -> committed.setWrite(AuditCodec.toWire(write).toBuilder()
                        .clearChanges()
                        .setStatus(Status.Code.OK.name())
                        .setCount(1)));
        return committed.build();
    }

    private static ListChangesResponse.Builder respond(ChangeJournal.Page page) {
        return ListChangesResponse.newBuilder().setRevision(page.revision()).setSince(page.since());
    }
}
