package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PendingWritesTest {
    private static final ProposeOutcome UNKNOWN = new ProposeOutcome.Unknown("timeout");
    private static final ProposeOutcome COMMITTED = new ProposeOutcome.Committed(new Outcome.Done(1, 1));

    private final List<CompletableFuture<ProposeOutcome>> entries = new ArrayList<>();
    private final PendingWrites writes = new PendingWrites(_ -> {
        entries.add(new CompletableFuture<>());
        return entries.getLast();
    });

    @Test
    void aRetryAfterATimeoutGetsTheOutcomeOfThePendingEntry() {
        writes.propose(write(1, 1)).complete(UNKNOWN);
        var retry = writes.propose(write(1, 1).withStampMillis(3_000));
        entries.getFirst().complete(COMMITTED);

        assertEquals(COMMITTED, retry.getNow(UNKNOWN));
        assertEquals(1, entries.size());
    }

    @Test
    void aRetryIsAppendedIfTheEntryLostItsLeaderAfterTheCallerGaveUp() {
        writes.propose(write(1, 1)).complete(UNKNOWN);
        entries.getFirst().complete(UNKNOWN);
        var retry = writes.propose(write(1, 1));
        entries.getLast().complete(COMMITTED);

        assertEquals(COMMITTED, retry.getNow(UNKNOWN));
    }

    @Test
    void otherRequestsOtherPlansAndCommandsWithoutRequestIdGetTheirOwnEntries() {
        for (Command command :
                List.of(write(1, 1), write(2, 1), write(1, 2), TestCluster.segment(1), TestCluster.segment(1))) {
            var _ = writes.propose(command);
        }

        assertEquals(5, entries.size());
    }

    private static Command.Requested write(int request, int segment) {
        return new Command.Requested(TestCluster.origin(request), TestCluster.segment(segment));
    }
}
