package io.quorumlb.consensus.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProposalQueueTest {
    private static final ProposeOutcome NOT_WRITTEN = new ProposeOutcome.NotLeader(Optional.empty());
    private static final Command DECISION = new Command.AdvanceClock(1);
    private static final Command WRITE = new Command.Requested(
            new Origin(new RequestId("w"), "", 0, OptionalLong.empty(), OptionalLong.empty(), Optional.empty()),
            new Command.DeletePool("web"));

    private final List<List<Integer>> entries = new ArrayList<>();
    private final List<CompletableFuture<List<ProposeOutcome>>> replies = new ArrayList<>();
    private final ProposalQueue<Integer> queue = new ProposalQueue<>(
            commands -> {
                entries.add(commands);
                replies.add(new CompletableFuture<>());
                return replies.getLast();
            },
            Runnable::run);

    private List<CompletableFuture<ProposeOutcome>> write(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> queue.propose(WRITE, number, 10))
                .toList();
    }

    private static ProposeOutcome done(int number) {
        return new ProposeOutcome.Committed(new Outcome.Done(number, number));
    }

    private void commit(int entry) {
        replies.get(entry)
                .complete(
                        entries.get(entry).stream().map(ProposalQueueTest::done).toList());
    }

    @Test
    void loneWritesWaitForNothing() {
        write(1, 1);
        assertEquals(List.of(List.of(1)), entries);
        commit(0);
        write(2, 2);
        assertEquals(List.of(List.of(1), List.of(2)), entries);
    }

    @Test
    void queuedWritesShareTheNextEntryAndGetTheirOwnOutcomes() {
        var outcomes = write(1, 4);
        assertEquals(4, queue.pendingWrites());
        commit(0);
        assertEquals(List.of(List.of(1), List.of(2, 3, 4)), entries);
        assertFalse(outcomes.get(1).isDone());
        commit(1);
        assertEquals(
                List.of(done(1), done(2), done(3), done(4)),
                outcomes.stream().map(CompletableFuture::join).toList());
        assertEquals(0, queue.pendingWrites());
    }

    @Test
    void decisionsPassQueuedWritesEvenIfTheirLaneIsFull() {
        write(1, ProposalQueue.PENDING_MAX);
        assertEquals(NOT_WRITTEN, write(0, 0).getFirst().join());
        assertEquals(1, queue.rejected());
        var _ = queue.propose(DECISION, -1, 10);
        assertEquals(List.of(List.of(1), List.of(-1)), entries);
        assertEquals(ProposalQueue.PENDING_MAX, queue.pendingWrites());
    }

    @Test
    void entriesAreLimitedByCount() {
        write(0, ProposalQueue.GROUP_COMMANDS_MAX + 2);
        commit(0);
        commit(1);
        assertEquals(
                List.of(1, ProposalQueue.GROUP_COMMANDS_MAX, 2),
                entries.stream().map(List::size).toList());
    }

    @Test
    void largeWriteKeepsItsPlaceAndGetsItsOwnEntry() {
        write(1, 3);
        var _ = queue.propose(WRITE, 4, ProposalQueue.GROUP_BYTES_MAX + 1);
        write(5, 6);
        IntStream.range(0, 3).forEach(this::commit);
        assertEquals(List.of(List.of(1), List.of(2, 3), List.of(4), List.of(5, 6)), entries);
    }

    @Test
    void pendingBytesAreLimited() {
        var _ = queue.propose(WRITE, 1, (int) ProposalQueue.PENDING_BYTES_MAX);
        assertEquals(NOT_WRITTEN, write(2, 2).getFirst().join());
        commit(0);
        write(3, 3);
        assertEquals(List.of(List.of(1), List.of(3)), entries);
    }

    @Test
    void lostLeadershipDropsQueuedWritesAndFreesTheLane() {
        var outcomes = write(1, 2);
        queue.onLeadershipLost();
        assertFalse(outcomes.get(0).isDone(), "only the log knows the fate of an appended write");
        assertEquals(NOT_WRITTEN, outcomes.get(1).join());
        write(3, 4);
        commit(0);
        assertEquals(List.of(List.of(1), List.of(3)), entries, "the old entry's end must not start a second one");
        commit(1);
        assertEquals(List.of(4), entries.getLast());
    }

    @Test
    void failedEntryHasAnUnknownOutcomeAndDoesNotBlockTheLane() {
        var outcomes = write(1, 2);
        replies.getFirst().completeExceptionally(new IllegalStateException());
        assertInstanceOf(ProposeOutcome.Unknown.class, outcomes.getFirst().join());
        assertEquals(List.of(2), entries.getLast());
    }
}
