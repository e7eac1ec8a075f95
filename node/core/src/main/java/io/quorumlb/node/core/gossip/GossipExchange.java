package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.health.SuspicionHandling;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.GossipMessage;
import io.quorumlb.node.core.state.record.GossipState;
import io.quorumlb.node.core.state.record.HeardHeartbeat;
import io.quorumlb.node.core.state.record.Heartbeat;
import io.quorumlb.node.core.state.record.OwnRecord;
import io.quorumlb.node.core.state.record.PeerRecord;
import io.quorumlb.node.core.state.record.RecordDelta;
import io.quorumlb.node.core.state.record.RecordVersion;
import io.quorumlb.node.core.time.EvenChoice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Publishes this node's record and relays the records of other nodes, so that one broken link hides no node.
 *
 * <p>Changes to the local record are pushed to every peer at once, assuming that earlier changes arrived. Every {@link
 * GossipState#PERIOD}, all known heartbeats go to every peer, and one pseudo-randomly chosen peer receives the version
 * of every record held here (anti-entropy). A node that detects a gap requests the missing entries. No sender waits for
 * a response.
 */
public final class GossipExchange {
    /** Delays a request, because the owner's delta for a heartbeat may still be in flight. */
    private static final Duration PATIENCE = Duration.ofMillis(100);

    /** The entry limit per record: several times the size of a record in the largest supported cluster. */
    static final int ENTRIES_MAX = 1 << 18;

    private static final Duration ASK_AGAIN = Duration.ofMillis(200);

    /**
     * Steps are normally at most one tick apart. After a longer gap, incoming messages may have been queued for as
     * long.
     */
    private static final Duration STALL = Duration.ofMillis(200);

    private static final Duration STALL_COUNTS = Duration.ofSeconds(1);

    /**
     * An incarnation is the start time in milliseconds since the epoch, or slightly more, and clocks may be wrong by
     * decades. A value further ahead than this is invalid. Raising the local incarnation above it could overflow.
     */
    private static final long AHEAD_MAX = Duration.ofDays(200L * 365).toMillis();

    private GossipExchange() {}

    /** Records a long gap since the previous step as the possible queueing delay of incoming messages. */
    public static void noticeStall(StepContext step) {
        Duration gap = step.now.since(step.before);
        if (gap.compareTo(STALL) > 0) {
            Duration longest = gap.compareTo(waited(step)) > 0 ? gap : waited(step);
            step.gossip = step.gossip.stalled(longest, step.now.plus(STALL_COUNTS));
        }
    }

    /** Returns an upper bound on the time that a message was queued before this step. */
    private static Duration waited(StepContext step) {
        Duration gap = step.now.since(step.before);
        Duration stall = step.now.reached(step.gossip.stallCounts()) ? Duration.ZERO : step.gossip.stall();
        return gap.compareTo(stall) > 0 ? gap : stall;
    }

    public static void received(StepContext step, NodeId from, GossipMessage message) {
        if (!isPeer(step, from)) {
            return;
        }
        message.beats().stream().filter(beat -> credible(step, beat.stamp())).forEach(beat -> beat(step, from, beat));
        message.deltas().stream()
                .filter(delta -> credible(step, delta.stamp()))
                .forEach(delta -> delta(step, from, delta));
        message.held().stream().filter(stamp -> credible(step, stamp)).forEach(stamp -> compare(step, from, stamp));
        message.wanted().stream()
                .filter(stamp -> step.settings.nodes().contains(stamp.owner()) && credible(step, stamp))
                .forEach(stamp -> step.answer(from, stamp));
    }

    private static boolean credible(StepContext step, RecordVersion said) {
        long known = Math.max(
                step.gossip.incarnation(),
                Optional.ofNullable(step.gossip.held().get(said.owner()))
                        .map(PeerRecord::incarnation)
                        .orElse(0L));
        return said.incarnation() - known <= AHEAD_MAX;
    }

    private static boolean isPeer(StepContext step, NodeId node) {
        return step.settings.nodes().contains(node) && !node.equals(step.settings.self());
    }

    private static void beat(StepContext step, NodeId from, Heartbeat beat) {
        if (beat.owner().equals(step.settings.self())) {
            goAbove(step, beat.stamp(), beat.sequence());
        } else if (isPeer(step, beat.owner())) {
            PeerRecord old = held(step, beat.owner());
            PeerRecord next = old.with(new HeardHeartbeat(beat.older(waited(step)), step.now), from, PATIENCE);
            keep(step, beat.owner(), old, next);
        }
    }

    private static void delta(StepContext step, NodeId from, RecordDelta delta) {
        if (delta.owner().equals(step.settings.self())) {
            goAbove(step, delta.stamp(), 0);
        } else if (isPeer(step, delta.owner())) {
            PeerRecord old = held(step, delta.owner());
            if (old.content().entries().size() + delta.entries().size() > ENTRIES_MAX) {
                // Dropping the delta makes the owner appear unreachable, which operators notice.
                return;
            }
            if (old.content().takes(delta)) {
                keep(step, delta.owner(), old, old.with(delta));
            } else if (old.content().isNews(delta)) {
                step.lack(delta.owner(), from);
            }
        }
    }

    /**
     * Processes the suspicions of each peer whose record changed, once per step regardless of the number of messages.
     */
    public static void doubts(StepContext step) {
        for (NodeId owner : step.heardOf) {
            SuspicionHandling.heard(step, owner, held(step, owner).suspects(step.now));
        }
    }

    private static void keep(StepContext step, NodeId owner, PeerRecord before, PeerRecord now) {
        if (!now.equals(before)) {
            step.gossip = step.gossip.with(now, owner);
            step.heardOf.add(owner);
        }
    }

    private static PeerRecord held(StepContext step, NodeId owner) {
        PeerRecord held = step.gossip.held().get(owner);
        return held == null ? PeerRecord.nothing(owner, step.now) : held;
    }

    private static void compare(StepContext step, NodeId from, RecordVersion theirs) {
        RecordVersion mine = step.gossip.stamp(step.settings.self(), theirs.owner());
        if (theirs.owner().equals(step.settings.self())) {
            goAbove(step, theirs, 0);
        } else if (isPeer(step, theirs.owner()) && mine.before(theirs)) {
            step.lack(theirs.owner(), from);
        }
        if (theirs.before(mine)) {
            step.answer(from, theirs);
        }
    }

    /**
     * Raises the local incarnation if a record from an earlier process of this node would supersede its current one.
     */
    private static void goAbove(StepContext step, RecordVersion heard, long sequence) {
        RecordVersion own = step.gossip.own().content().stamp(step.settings.self());
        boolean hides = own.before(heard)
                || (heard.incarnation() == own.incarnation()
                        && sequence > step.gossip.own().sequence());
        if (hides) {
            step.say(
                    Severity.WARNING,
                    "incarnation-raised",
                    "a peer holds a newer record of this node; raising incarnation from %d to %d",
                    own.incarnation(),
                    heard.incarnation() + 1);
            step.gossip = step.gossip.livingOn(heard.incarnation() + 1);
            step.news = true;
        }
    }

    public static void due(StepContext step) {
        boolean beats = step.now.reached(step.gossip.nextBeat());
        if (!beats
                && !step.news
                && step.answers.isEmpty()
                && step.lacks.isEmpty()
                && step.gossip.held().values().stream().noneMatch(PeerRecord::lacks)) {
            return;
        }
        SortedMap<NodeId, GossipMessageBuilder> letters = new TreeMap<>();
        step.settings.nodes().stream()
                .filter(peer -> isPeer(step, peer))
                .forEach(peer -> letters.put(peer, new GossipMessageBuilder(step, peer)));
        if (step.news || beats) {
            publish(step, letters, beats);
        }
        answer(step, letters);
        ask(step, letters);
        letters.forEach((peer, letter) -> letter.send());
    }

    private static void publish(StepContext step, SortedMap<NodeId, GossipMessageBuilder> letters, boolean beats) {
        OwnRecord own = RecordPublication.next(step.state(), step.now, beats);
        step.gossip = step.gossip.published(own, beats ? step.now.plus(GossipState.PERIOD) : step.gossip.nextBeat());
        letters.forEach((peer, letter) -> {
            letter.beat(step.settings.self());
            letter.since(step.gossip.sent().getOrDefault(peer, RecordVersion.nothing(step.settings.self())));
            if (beats) {
                step.gossip.held().keySet().forEach(letter::beat);
            }
        });
        if (beats && !letters.isEmpty()) {
            List<NodeId> peers = new ArrayList<>(letters.keySet());
            int chosen = EvenChoice.pick(step.settings.self().value(), step.gossip.exchanges(), peers.size());
            step.gossip = step.gossip.exchanged();
            GossipMessageBuilder letter = letters.get(peers.get(chosen));
            if (letter != null) {
                step.settings.nodes().forEach(letter::held);
            }
        }
    }

    private static void answer(StepContext step, SortedMap<NodeId, GossipMessageBuilder> letters) {
        step.answers.forEach((peer, stamps) -> {
            GossipMessageBuilder letter = letters.get(peer);
            if (letter != null) {
                stamps.values().forEach(stamp -> {
                    letter.beat(stamp.owner());
                    letter.since(stamp);
                });
            }
        });
    }

    /** Requests missing entries, from one peer at a time. */
    private static void ask(StepContext step, SortedMap<NodeId, GossipMessageBuilder> letters) {
        var owners = new TreeSet<>(step.lacks.keySet());
        step.gossip.held().forEach((owner, held) -> {
            if (held.lacks() && step.now.reached(held.ask())) {
                owners.add(owner);
            }
        });
        for (NodeId owner : owners) {
            PeerRecord held = held(step, owner);
            boolean justAsked = held.asked() > 0 && !step.now.reached(held.ask());
            if (!justAsked) {
                NodeId whom = Optional.ofNullable(step.lacks.get(owner)).orElseGet(() -> whom(step, owner, held));
                GossipMessageBuilder letter = letters.get(whom);
                if (letter != null) {
                    letter.want(held.content().stamp(owner));
                    step.gossip = step.gossip.with(held.asking(step.now.plus(ASK_AGAIN), held.asked() + 1), owner);
                }
            }
        }
    }

    /** Tries the peer that relayed the heartbeat first, then the owner, then the other peers in turn. */
    private static NodeId whom(StepContext step, NodeId owner, PeerRecord held) {
        List<NodeId> candidates = new ArrayList<>(List.of(held.via()));
        candidates.add(owner);
        step.settings.nodes().stream()
                .filter(peer -> isPeer(step, peer) && !candidates.contains(peer))
                .forEach(candidates::add);
        return candidates.get(held.asked() % candidates.size());
    }
}
