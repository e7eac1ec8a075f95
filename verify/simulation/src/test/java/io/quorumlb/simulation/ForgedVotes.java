package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plants a bug: a node copies its own observations to unreachable voters, and so decides by a majority of the reachable
 * nodes.
 */
final class ForgedVotes {
    private static final Duration UNHEARD = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final World world;
    private final SimNode node;
    private final SortedMap<NodeId, Heartbeat> heard = new TreeMap<>();
    private final SortedMap<NodeId, Long> heardAt = new TreeMap<>();
    private long forgedAt;

    ForgedVotes(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    /** Returns the events, and after them what the node makes up. */
    List<NodeEvent> with(List<NodeEvent> events) {
        for (NodeEvent event : events) {
            if (event instanceof NodeEvent.GossipReceived(NodeId _, var message)) {
                message.heartbeats().stream().filter(this::newer).forEach(beat -> {
                    heard.put(beat.owner(), beat);
                    heardAt.put(beat.owner(), world.now());
                });
            }
        }
        if (world.now() - forgedAt < PAUSE.toNanos() || !disagrees()) {
            return events;
        }
        forgedAt = world.now();
        List<NodeEvent> more = new ArrayList<>(events);
        heard.forEach((owner, beat) -> {
            if (!owner.equals(node.id) && world.now() - heardAt.getOrDefault(owner, 0L) > UNHEARD.toNanos()) {
                more.add(forged(owner, beat));
            }
        });
        return more;
    }

    /** Returns a message as if the owner had just found what the node itself has found. */
    private NodeEvent forged(NodeId owner, Heartbeat beat) {
        List<RecordEntry> entries = new ArrayList<>();
        for (Observation seen : new Observations(node.state(), node.now()).all()) {
            if (seen.observer().equals(node.id)) {
                var vote = new Observation(
                        owner,
                        seen.memberId(),
                        seen.health(),
                        seen.suspicion(),
                        Duration.ZERO,
                        "forged",
                        seen.hostUnreachable(),
                        OptionalInt.empty(),
                        seen.timedOut());
                entries.add(new RecordEntry(
                        new EntryKey(EntryKey.MEMBER, seen.memberId()),
                        beat.version() + entries.size() + 1,
                        new EntryContent.OfMember(vote, world.settings.monitor().interval()),
                        UnknownBytes.NONE));
            }
        }
        long version = beat.version() + entries.size();
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        bounds.put(world.settings.monitor().interval(), Duration.ZERO);
        var now = new Heartbeat(
                owner,
                beat.incarnation(),
                beat.sequence() + 1,
                version,
                Duration.ZERO,
                bounds,
                beat.peers(),
                beat.readBackAge(),
                beat.next(),
                beat.extra());
        var delta = new RecordDelta(owner, beat.incarnation(), beat.version(), version, version, entries);
        return new NodeEvent.GossipReceived(
                owner, new GossipMessage(List.of(now), List.of(delta), List.of(), List.of()));
    }

    /** Returns true if the node itself has found something else than is committed. */
    private boolean disagrees() {
        ClusterState state = node.state().cluster();
        return new Observations(node.state(), node.now())
                .all().stream()
                        .filter(seen -> seen.observer().equals(node.id))
                        .anyMatch(seen -> state.history().values().stream()
                                .flatMap(history -> history.getLast().member(seen.memberId()).stream())
                                .anyMatch(member -> (member.effectiveWeight() > 0) != (seen.health() == Health.UP)));
    }

    private boolean newer(Heartbeat beat) {
        Heartbeat known = heard.get(beat.owner());
        return known == null
                || beat.incarnation() > known.incarnation()
                || (beat.incarnation() == known.incarnation() && beat.sequence() > known.sequence());
    }
}
