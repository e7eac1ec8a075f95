package io.quorumlb.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ChangeJournalTest {
    private static final Duration NO_WAIT = Duration.ZERO;
    private static final Duration LONG = Await.HANG;

    private final ChangeJournal journal = new ChangeJournal();
    private ClusterState state = ClusterState.empty();
    private long index;

    /** An entry that changes something: a node goes out of service, or back in. */
    private void change() {
        var service = index % 2 == 0 ? Command.Service.OUT : Command.Service.IN;
        NodeId node = new NodeId("n1");
        state = StateMachine.apply(
                        state,
                        new Command.SetService(
                                node, service, "test", new TreeSet<>(List.of(new NodeId("n2"), new NodeId("n3")))))
                .state();
        journal.advanced(++index, state);
    }

    private List<Long> indexes(ChangeJournal.Page page) {
        return page.entries().stream().map(ChangeJournal.Entry::index).toList();
    }

    @Test
    void changesAfterAnIndexAreReturnedInOrder() throws InterruptedException {
        change();
        change();
        journal.advanced(++index, state);
        change();
        assertEquals(List.of(1L, 2L), indexes(journal.after(0, NO_WAIT)).subList(0, 2));
        ChangeJournal.Page page = journal.after(1, NO_WAIT);
        assertEquals(2, indexes(page).getFirst());
        assertTrue(page.complete());
        assertEquals(index, page.index());
        assertEquals(List.of(), journal.after(index, NO_WAIT).entries());
    }

    @Test
    void aReaderIsWokenByTheNextChange() throws InterruptedException {
        change();
        var started = new CountDownLatch(1);
        Thread writer = Thread.ofVirtual().start(() -> {
            try {
                if (started.await(Await.HANG.toSeconds(), TimeUnit.SECONDS)) {
                    change();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        started.countDown();
        assertEquals(List.of(2L), indexes(journal.after(1, LONG)));
        writer.join();
    }

    @Test
    void onlyChangesAfterASnapshotAreKnown() throws InterruptedException {
        change();
        index = 101;
        journal.advanced(index, state);
        ChangeJournal.Page lost = journal.after(1, LONG);
        assertFalse(lost.complete());
        assertEquals(101, lost.since());
        change();
        assertEquals(List.of(102L), indexes(journal.after(101, LONG)));
    }

    @Test
    void theOldestGoFirst() throws InterruptedException {
        for (int i = 0; i < 5000; i++) {
            change();
        }
        assertFalse(journal.after(10, LONG).complete());
        ChangeJournal.Page page = journal.after(5000 - 4096, NO_WAIT);
        assertTrue(page.complete());
        assertEquals(4096, page.entries().size());
        assertEquals(904, journal.after(10, NO_WAIT).since());
    }

    @Test
    void readerAheadOfTheNodeWaits() throws InterruptedException {
        change();
        ChangeJournal.Page page = journal.after(7, NO_WAIT);
        assertTrue(page.complete());
        assertEquals(7, page.index());
        assertEquals(List.of(), page.entries());
    }

    @Test
    void burstOfWritesKeepsAWatchersPositionForAMinute() throws InterruptedException {
        var now = new AtomicLong();
        var timed = new ChangeJournal(now::get);
        var author = new AuditInfo(new Caller("otto", Role.OPERATOR, ""), "SetSlotFunction", "", new NodeId("n1"));
        for (int i = 1; i <= 4_200; i++) {
            if (i == 4_200) {
                assertTrue(timed.after(1, NO_WAIT).entries().size() > 4_096);
                now.set(61_000);
            }
            var origin = new Origin(
                    new RequestId("r" + i),
                    "",
                    i * 60_000L,
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Optional.of(author));
            var command =
                    new Command.SetSlotFunction(List.of(SlotFunction.values()).get(i % 2));
            state = StateMachine.apply(state, new Command.Requested(origin, command))
                    .state();
            timed.advanced(i, state);
        }
        assertEquals(4_200 - 4_096, timed.after(1, NO_WAIT).since());
    }
}
