package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.gossip.state.ReceivedHeartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the gossip message for one peer during a step. */
final class GossipMessageBuilder {
    private final StepContext step;
    private final NodeId peer;
    private final SortedMap<NodeId, Heartbeat> heartbeats = new TreeMap<>();
    private final SortedMap<NodeId, RecordDelta> deltas = new TreeMap<>();
    private final List<RecordVersion> held = new ArrayList<>();
    private final List<RecordVersion> requested = new ArrayList<>();

    GossipMessageBuilder(StepContext step, NodeId peer) {
        this.step = step;
        this.peer = peer;
    }

    void addHeartbeat(NodeId owner) {
        Optional<ReceivedHeartbeat> last = owner.equals(step.settings().self())
                ? step.gossip().own().heartbeat()
                : Optional.ofNullable(step.gossip().peers().get(owner)).flatMap(PeerRecord::latest);
        last.ifPresent(received -> heartbeats.put(owner, received.asOf(step.now)));
    }

    /** Adds the entries of a record that are newer than the given version. */
    void addDeltaSince(RecordVersion stamp) {
        VersionedRecord record = step.gossip().recordOf(step.settings().self(), stamp.owner());
        Optional<RecordDelta> delta = record.since(stamp);
        delta.ifPresent(change -> deltas.put(stamp.owner(), change));
        if (delta.isPresent() && stamp.owner().equals(step.settings().self())) {
            SortedMap<NodeId, RecordVersion> sent = new TreeMap<>(step.gossip().sent());
            sent.put(peer, record.recordVersion(stamp.owner()));
            step.setGossip(step.gossip().sent(sent));
        }
    }

    void addHeldVersion(NodeId owner) {
        held.add(step.gossip().versionOf(step.settings().self(), owner));
    }

    void addRequest(RecordVersion stamp) {
        requested.add(stamp);
    }

    void send() {
        var message =
                new GossipMessage(List.copyOf(heartbeats.values()), List.copyOf(deltas.values()), held, requested);
        if (!message.isEmpty()) {
            step.emit(new NodeEffect.Gossip(peer, message));
        }
    }
}
