package io.quorumlb.node.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the inbox's limits while the loop is busy. */
class InboxTest {
    private static final GossipMessage NOTHING = new GossipMessage(List.of(), List.of(), List.of(), List.of());

    private final Inbox inbox = new Inbox();

    private static NodeEvent from(String node) {
        return new NodeEvent.GossipReceived(new NodeId(node), NOTHING);
    }

    @Test
    void floodFromOneSenderDoesNotStarveOthers() throws Exception {
        for (int i = 0; i < 640; i++) {
            inbox.deliver(from("n2"));
        }
        inbox.deliver(from("n3"));
        List<NodeEvent> taken = new ArrayList<>();
        inbox.take(taken, Duration.ZERO);
        assertEquals(65, taken.size());
        assertEquals(from("n3"), taken.getLast());
        assertEquals(576, inbox.dropped());
        inbox.deliver(from("n2"));
        assertEquals(576, inbox.dropped());
    }
}
