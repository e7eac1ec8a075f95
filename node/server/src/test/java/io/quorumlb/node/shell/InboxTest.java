package io.quorumlb.node.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Tests the inbox's limits while the loop is busy. */
class InboxTest {
    private static final GossipMessage NOTHING = new GossipMessage(List.of(), List.of(), List.of(), List.of());

    private final Inbox inbox = new Inbox();

    private static NodeEvent from(String node) {
        return new NodeEvent.GossipReceived(new NodeId(node), NOTHING);
    }

    @Test
    void deferredEventWaitsForTheNextOneThatNeedsAStep() throws Exception {
        var at = new MonotonicTime(7);
        NodeEvent repeated = new NodeEvent.NeighbourUpdates(List.of());
        List<NodeEvent> taken = new ArrayList<>();
        var taking = new FutureTask<>(() -> {
            inbox.take(
                    taken,
                    Duration.ofDays(1),
                    event -> event.equals(repeated) ? new NodeEvent.Deferred(at, event) : event);
            return taken;
        });
        Thread loop = Thread.ofPlatform().daemon().start(taking);
        while (loop.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        inbox.deliver(repeated);
        inbox.deliver(repeated);
        inbox.deliver(from("n2"));
        var deferred = new NodeEvent.Deferred(at, repeated);
        assertEquals(List.of(deferred, deferred, from("n2")), taking.get());
    }

    @Test
    void floodFromOneSenderDoesNotStarveOthers() throws Exception {
        for (int i = 0; i < 640; i++) {
            inbox.deliver(from("n2"));
        }
        inbox.deliver(from("n3"));
        List<NodeEvent> taken = new ArrayList<>();
        inbox.take(taken, Duration.ZERO, event -> event);
        assertEquals(65, taken.size());
        assertEquals(from("n3"), taken.getLast());
        assertEquals(576, inbox.dropped());
        inbox.deliver(from("n2"));
        assertEquals(576, inbox.dropped());
    }
}
