package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.gossip.state.OwnRecord;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.gossip.state.PortFailures;
import io.quorumlb.node.core.gossip.state.ReceivedHeartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.SuspicionHandler;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.EvenChoice;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Publishes this node's record and relays the records of other nodes, so that one broken link hides no node.
 *
 * <p>Changes to the local record are pushed to every peer at once, assuming that earlier changes arrived; only
 * {@linkplain RecordChange#PROGRESS progress} waits for its result. Every {@link
 * GossipState#PERIOD}, all known heartbeats go to every peer, and one pseudo-randomly chosen peer receives the version
 * of every record held here (anti-entropy). A node that detects a gap requests the missing entries. No sender waits for
 * a response.
 *
 * <p>A {@linkplain Hubs spoke} pushes only to the hubs, and relays only on request.
 */
public final class GossipExchange {
    /** Delays a request, because the owner's delta for a heartbeat may still be in flight. */
    private static final Duration REQUEST_DELAY = Duration.ofMillis(100);

    /** Longer than the commit of a write's generation takes. */
    private static final Duration PROGRESS_DELAY = Duration.ofMillis(40);

    /** The entry limit per record: several times the size of a record in the largest supported cluster. */
    static final int ENTRIES_MAX = 1 << 18;

    private static final Duration REQUEST_RETRY = Duration.ofMillis(200);

    /** After a longer queueing delay, old messages may keep arriving in the following steps. */
    private static final Duration STALL = Duration.ofMillis(250);

    private static final Duration STALL_WINDOW = Duration.ofSeconds(1);

    /**
     * An incarnation is the start time in milliseconds since the epoch, or slightly more, and clocks may be wrong by
     * decades. A value further ahead than this is invalid. Raising the local incarnation above it could overflow.
     */
    private static final long AHEAD_MAX = Duration.ofDays(200L * 365).toMillis();

    private GossipExchange() {}

    /** Forgets the records of the nodes that are no longer members. */
    public static void onMembershipChanged(StepContext step) {
        step.setGossip(step.gossip().retainNodes(step.settings().nodes()));
    }

    /** Counts the failed checks of a peer's ports while its gossip, possibly relayed, shows that it runs. */
    public static void onPortsChecked(StepContext step, NodeId peer, List<NodePort> failed) {
        PortFailures before = step.gossip().ports().getOrDefault(peer, PortFailures.NONE);
        PortFailures next =
                ClusterViews.view(step.state(), peer, step.now).reachable() ? before.after(failed) : PortFailures.NONE;
        if (!next.equals(before)) {
            step.setGossip(step.gossip().with(next, peer));
            step.markDirty();
        }
    }

    /** Records a long queueing delay, so that it also applies to the messages of the following steps. */
    public static void detectStall(StepContext step) {
        Duration gap = step.queueDelay();
        if (gap.compareTo(STALL) > 0) {
            Duration longest = gap.compareTo(maxQueueDelay(step)) > 0 ? gap : maxQueueDelay(step);
            step.setGossip(step.gossip().stalled(longest, step.now.plus(STALL_WINDOW)));
        }
    }

    /** Returns an upper bound on the time that a message was queued before this step. */
    private static Duration maxQueueDelay(StepContext step) {
        Duration gap = step.queueDelay();
        Duration stall = step.now.reached(step.gossip().stallAppliesUntil())
                ? Duration.ZERO
                : step.gossip().stall();
        return gap.compareTo(stall) > 0 ? gap : stall;
    }

    public static void onMessage(StepContext step, NodeId from, GossipMessage message) {
        if (!isPeer(step, from)) {
            return;
        }
        message.heartbeats().stream()
                .filter(heartbeat -> isPlausible(step, heartbeat.recordVersion()))
                .forEach(heartbeat -> onHeartbeat(step, from, heartbeat));
        message.deltas().stream()
                .filter(delta -> isPlausible(step, delta.recordVersion()))
                .forEach(delta -> onDelta(step, from, delta));
        message.held().stream()
                .filter(recordVersion -> isPlausible(step, recordVersion))
                .forEach(recordVersion -> compare(step, from, recordVersion));
        message.requested().stream()
                .filter(recordVersion ->
                        step.settings().nodes().contains(recordVersion.owner()) && isPlausible(step, recordVersion))
                .forEach(recordVersion -> step.queueResponse(from, recordVersion));
    }

    private static boolean isPlausible(StepContext step, RecordVersion version) {
        long known = Math.max(
                step.gossip().incarnation(),
                Optional.ofNullable(step.gossip().peers().get(version.owner()))
                        .map(PeerRecord::incarnation)
                        .orElse(0L));
        return version.incarnation() - known <= AHEAD_MAX;
    }

    private static boolean isPeer(StepContext step, NodeId node) {
        return step.settings().nodes().contains(node)
                && !node.equals(step.settings().self());
    }

    private static void onHeartbeat(StepContext step, NodeId from, Heartbeat heartbeat) {
        if (heartbeat.owner().equals(step.settings().self())) {
            raiseIncarnationIfNeeded(step, heartbeat.recordVersion(), heartbeat.sequence());
        } else if (isPeer(step, heartbeat.owner())) {
            PeerRecord old = peerRecord(step, heartbeat.owner());
            Duration queued = maxQueueDelay(step);
            PeerRecord next =
                    old.with(new ReceivedHeartbeat(heartbeat.agedBy(queued), step.now, queued), from, REQUEST_DELAY);
            store(step, heartbeat.owner(), old, next);
        }
    }

    private static void onDelta(StepContext step, NodeId from, RecordDelta delta) {
        if (delta.owner().equals(step.settings().self())) {
            raiseIncarnationIfNeeded(step, delta.recordVersion(), 0);
        } else if (isPeer(step, delta.owner())) {
            PeerRecord old = peerRecord(step, delta.owner());
            if (old.content().entries().size() + delta.entries().size() > ENTRIES_MAX) {
                // Dropping the delta makes the owner appear unreachable, which operators notice.
                return;
            }
            if (old.content().canApply(delta)) {
                PeerRecord next = old.with(delta);
                store(step, delta.owner(), old, next);
                warnIfTooOld(step, delta.owner(), old, next);
            } else if (old.content().isNewer(delta)) {
                step.markMissing(delta.owner(), from);
            }
        }
    }

    /** Logs an unsupported peer once, when its first report of that version arrives. */
    private static void warnIfTooOld(StepContext step, NodeId peer, PeerRecord before, PeerRecord now) {
        if (isTooOld(now) && !isTooOld(before)) {
            step.logEvent(
                    Severity.WARNING,
                    "peer-too-old",
                    "%s node=%s level=%d",
                    FeatureLevel.UNSUPPORTED_UPGRADE,
                    peer,
                    now.report().orElseThrow().featureLevel());
        }
    }

    private static boolean isTooOld(PeerRecord peer) {
        return peer.report()
                .filter(report -> FeatureLevel.isTooOld(report.featureLevel()))
                .isPresent();
    }

    /**
     * Processes the suspicions of each peer whose record changed, once per step regardless of the number of messages.
     */
    public static void processSuspicions(StepContext step) {
        if (Hubs.of(step).isSpoke()) {
            // Its fast probes would not speed up a verdict.
            return;
        }
        for (NodeId owner : step.updatedPeers()) {
            SuspicionHandler.onSuspicions(step, owner, peerRecord(step, owner).suspects(step.now));
        }
    }

    private static void store(StepContext step, NodeId owner, PeerRecord before, PeerRecord now) {
        if (!now.equals(before)) {
            step.setGossip(step.gossip().with(now, owner));
            step.markPeerUpdated(owner);
        }
    }

    private static PeerRecord peerRecord(StepContext step, NodeId owner) {
        PeerRecord held = step.gossip().peers().get(owner);
        return held == null ? PeerRecord.empty(owner, step.now) : held;
    }

    private static void compare(StepContext step, NodeId from, RecordVersion theirs) {
        RecordVersion mine = step.gossip().versionOf(step.settings().self(), theirs.owner());
        if (theirs.owner().equals(step.settings().self())) {
            raiseIncarnationIfNeeded(step, theirs, 0);
        } else if (isPeer(step, theirs.owner()) && mine.before(theirs)) {
            step.markMissing(theirs.owner(), from);
        }
        if (theirs.before(mine)) {
            step.queueResponse(from, theirs);
        }
    }

    /**
     * Raises the local incarnation if a record from an earlier process of this node would supersede its current one.
     */
    private static void raiseIncarnationIfNeeded(StepContext step, RecordVersion received, long sequence) {
        RecordVersion own =
                step.gossip().own().content().recordVersion(step.settings().self());
        boolean hides = own.before(received)
                || (received.incarnation() == own.incarnation()
                        && sequence > step.gossip().own().sequence());
        if (hides) {
            step.logEvent(
                    Severity.WARNING,
                    "incarnation-raised",
                    "a peer holds a newer record of this node; raising incarnation from %d to %d",
                    own.incarnation(),
                    received.incarnation() + 1);
            step.setGossip(step.gossip().withIncarnation(received.incarnation() + 1));
            step.markDirty();
        }
    }

    public static void tick(StepContext step) {
        boolean heartbeatDue = step.now.reached(step.gossip().nextHeartbeat());
        boolean changed = step.dirty() || step.reportChanged() || isProgressDue(step);
        boolean promised =
                heartbeatDue || nextHeartbeat(step).filter(step.now::reached).isPresent() || owesSignOfLife(step);
        if (!promised
                && !changed
                && step.peerRequests().isEmpty()
                && step.missingRecords().isEmpty()
                && step.gossip().peers().values().stream().noneMatch(PeerRecord::isBehind)) {
            return;
        }
        SortedMap<NodeId, GossipMessageBuilder> messages = new TreeMap<>();
        if (changed || promised) {
            OwnRecord own = RecordPublisher.next(step.state(), step.now, heartbeatDue);
            if (promised || !withhold(step, own)) {
                publish(step, own, messages, heartbeatDue);
            }
        }
        sendRequested(step, messages);
        requestMissing(step, messages);
        messages.forEach((peer, builder) -> builder.send());
    }

    /** When a peer falls silent, the others need to know that they still hear each other. */
    private static boolean owesSignOfLife(StepContext step) {
        return step.gateways().paths().keySet().stream()
                .flatMap(node -> PeerPathProbe.suspectedSince(step, node).stream())
                .anyMatch(since -> step.gossip()
                        .own()
                        .heartbeat()
                        .filter(last -> last.at().reached(since))
                        .isEmpty());
    }

    private static Optional<MonotonicTime> nextHeartbeat(StepContext step) {
        return step.gossip().own().heartbeat().map(ReceivedHeartbeat::nextDue);
    }

    /** Reports the times of the next heartbeat, of withheld progress, and of the requests for missing entries. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        nextHeartbeat(step).ifPresent(timer);
        step.gossip().publishAt().ifPresent(timer);
        for (PeerRecord held : step.gossip().peers().values()) {
            if (held.isBehind()) {
                timer.accept(held.requestAt());
            }
        }
    }

    /** The end of a flow change is published at once, and makes the progress before it obsolete. */
    private static boolean isProgressDue(StepContext step) {
        return step.gossip().publishAt().filter(step.now::reached).isPresent()
                && (!step.datapath().phase().hasCallInFlight()
                        || step.datapath().comparison().attempt().isEmpty());
    }

    /** Returns true if the record is not worth a message yet, and sets the time of that message. */
    private static boolean withhold(StepContext step, OwnRecord next) {
        GossipState gossip = step.gossip();
        return switch (RecordChange.between(gossip.own(), next)) {
            case NONE -> {
                step.setGossip(gossip.withPublishAt(Optional.empty()));
                yield true;
            }
            case PROGRESS -> {
                if (gossip.publishAt().isEmpty()) {
                    step.setGossip(gossip.withPublishAt(Optional.of(step.now.plus(PROGRESS_DELAY))));
                }
                yield !isProgressDue(step);
            }
            case RESULT -> false;
        };
    }

    private static void publish(
            StepContext step, OwnRecord own, SortedMap<NodeId, GossipMessageBuilder> messages, boolean heartbeatDue) {
        step.setGossip(step.gossip()
                .published(
                        own,
                        heartbeatDue
                                ? PhasedSchedule.next(
                                        step.now, step.settings().self().value(), GossipState.PERIOD)
                                : step.gossip().nextHeartbeat()));
        Hubs hubs = Hubs.of(step);
        List<NodeId> peers =
                hubs.neighbours().stream().filter(peer -> isPeer(step, peer)).toList();
        peers.forEach(peer -> {
            GossipMessageBuilder builder = messageTo(step, messages, peer);
            builder.addHeartbeat(step.settings().self());
            builder.addDeltaSince(step.gossip()
                    .sent()
                    .getOrDefault(peer, RecordVersion.none(step.settings().self())));
            if (heartbeatDue && !hubs.isSpoke()) {
                step.gossip().peers().forEach((owner, held) -> {
                    if (!owner.equals(peer) || !isCurrent(step, held)) {
                        builder.addHeartbeat(owner);
                    }
                });
            }
        });
        if (heartbeatDue && !peers.isEmpty()) {
            int chosen = EvenChoice.pick(
                    step.settings().self().value(), step.gossip().exchanges(), peers.size());
            step.setGossip(step.gossip().exchanged());
            step.settings().nodes().forEach(messageTo(step, messages, peers.get(chosen))::addHeldVersion);
        }
    }

    /** A node needs its own heartbeat back only if its newer ones are ignored here, to raise its incarnation. */
    private static boolean isCurrent(StepContext step, PeerRecord held) {
        return held.silence(step.now)
                .filter(silence -> silence.compareTo(GossipState.PERIOD) <= 0)
                .isPresent();
    }

    private static GossipMessageBuilder messageTo(
            StepContext step, SortedMap<NodeId, GossipMessageBuilder> messages, NodeId peer) {
        return messages.computeIfAbsent(peer, _ -> new GossipMessageBuilder(step, peer));
    }

    private static void sendRequested(StepContext step, SortedMap<NodeId, GossipMessageBuilder> messages) {
        step.peerRequests().forEach((peer, versions) -> {
            if (isPeer(step, peer)) {
                GossipMessageBuilder builder = messageTo(step, messages, peer);
                versions.values().forEach(recordVersion -> {
                    builder.addHeartbeat(recordVersion.owner());
                    builder.addDeltaSince(recordVersion);
                });
            }
        });
    }

    /** Requests missing entries, from one peer at a time. */
    private static void requestMissing(StepContext step, SortedMap<NodeId, GossipMessageBuilder> messages) {
        var owners = new TreeSet<>(step.missingRecords().keySet());
        step.gossip().peers().forEach((owner, held) -> {
            if (held.isBehind() && step.now.reached(held.requestAt())) {
                owners.add(owner);
            }
        });
        for (NodeId owner : owners) {
            PeerRecord held = peerRecord(step, owner);
            boolean justRequested = held.requests() > 0 && !step.now.reached(held.requestAt());
            if (!justRequested) {
                NodeId source = Optional.ofNullable(step.missingRecords().get(owner))
                        .orElseGet(() -> nextSource(step, owner, held));
                if (isPeer(step, source)) {
                    messageTo(step, messages, source).addRequest(held.content().recordVersion(owner));
                    step.setGossip(step.gossip()
                            .with(held.withRequest(step.now.plus(REQUEST_RETRY), held.requests() + 1), owner));
                }
            }
        }
    }

    /** Tries the peer that relayed the heartbeat first, then the owner, then the other neighbours in turn. */
    private static NodeId nextSource(StepContext step, NodeId owner, PeerRecord held) {
        List<NodeId> candidates = new ArrayList<>(List.of(held.via()));
        candidates.add(owner);
        Hubs.of(step).neighbours().stream()
                .filter(peer -> isPeer(step, peer) && !candidates.contains(peer))
                .forEach(candidates::add);
        return candidates.get(held.requests() % candidates.size());
    }
}
