package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.gateway.Advertisement;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.TakeoverState;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ProvisionalResponses;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.Port;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Makes the controller respond for the addresses that the node holds provisionally, and announces and reports them. */
final class HeldAddresses {
    /** The rounds after a takeover that announce the address: after 0, 0.5, 1, 3 and 10 s. */
    private static final List<Long> ANNOUNCED_ROUNDS = List.of(0L, 1L, 2L, 6L, 20L);

    /** One minute. */
    private static final int REFRESH_ROUNDS = 120;

    private static final int LOGGED_MAX = 8;

    private HeldAddresses() {}

    /** Only a round without another host's response is followed by an announcement. */
    static boolean isAnnouncementDue(WatchedAddress known) {
        return known.silentRounds() > 0
                && known.heldRounds().stream()
                        .anyMatch(round -> ANNOUNCED_ROUNDS.contains(round) || round % REFRESH_ROUNDS == 0);
    }

    /** Replaces the state, and renews the responses for the held addresses. */
    static void update(StepContext step, TakeoverState next, List<SegmentAddress> toAnnounce) {
        TakeoverState before = step.takeover();
        step.setTakeover(next.held().isEmpty() ? next.withLeaderSince(Optional.empty()) : next);
        if (!before.held().isEmpty() || !next.held().isEmpty()) {
            step.settings().segments().keySet().forEach(segment -> respond(step, segment, toAnnounce));
        }
        List<IpAddress> taken =
                next.held().stream().filter(address -> !before.holds(address)).toList();
        List<IpAddress> released =
                before.held().stream().filter(address -> !next.holds(address)).toList();
        if (!taken.isEmpty()) {
            logTaken(step, taken);
        }
        // No other node needs to advertise an address that this switch has got.
        if (!released.stream()
                .allMatch(step.datapath().snapshot().map(ReadBack::respondsFor).orElse(_ -> false))) {
            step.setTakeover(step.takeover().withReleases(step.takeover().releases() + 1));
        }
        if (!released.stream().allMatch(before.succeeded()::containsKey)) {
            step.logEvent(
                    Severity.INFO,
                    "takeover-ended",
                    "no longer answering provisionally count=%d addresses=%s",
                    released.size(),
                    released.stream().limit(LOGGED_MAX).toList());
        }
        step.markDirtyIf(!taken.isEmpty() || !released.isEmpty());
    }

    private static void logTaken(StepContext step, List<IpAddress> taken) {
        List<IpAddress> shown = taken.stream().limit(LOGGED_MAX).toList();
        if (step.takeover().succeeded().containsKey(taken.getFirst())) {
            step.logEvent(
                    Severity.INFO,
                    "succession-began",
                    "answering for the addresses of a dead node until the commit count=%d addresses=%s",
                    taken.size(),
                    shown);
        } else {
            step.logEvent(
                    Severity.WARNING,
                    "takeover-began",
                    "answering provisionally for addresses without a live owner count=%d addresses=%s",
                    taken.size(),
                    shown);
        }
    }

    private static void respond(StepContext step, String segment, List<SegmentAddress> toAnnounce) {
        Attachment link = SegmentAddresses.link(step, segment);
        Optional<Port> port = step.datapath().snapshot().flatMap(snapshot -> SwitchIntents.port(step, snapshot, link));
        SortedSet<IpAddress> vips = new TreeSet<>();
        SortedSet<IpAddress> sources = new TreeSet<>();
        step.takeover().held().stream()
                .flatMap(address -> step.takeover().holding(address).stream())
                .filter(known -> known.target().segment().equals(segment))
                .map(WatchedAddress::target)
                .forEach(target -> (target.isVip() ? vips : sources).add(target.address()));
        step.emit(new NodeEffect.RespondProvisionally(
                link,
                port.filter(_ -> !vips.isEmpty() || !sources.isEmpty())
                        .map(own -> new ProvisionalResponses(own.number(), own.mac(), vips, sources))));
        port.ifPresent(own -> {
            List<AddressFrame> frames = toAnnounce.stream()
                    .filter(target -> target.segment().equals(segment))
                    .flatMap(target -> form(step, target).frames(step, own, target.address()).stream())
                    .toList();
            if (!frames.isEmpty()) {
                ArpBudget.spend(step, frames);
                step.emit(new NodeEffect.SendFrames(own.number(), frames));
            }
        });
    }

    /** The forms take turns, so that a round has one frame per address. */
    private static Advertisement form(StepContext step, SegmentAddress target) {
        long round = step.takeover()
                .holding(target.address())
                .map(known -> known.heldRounds().orElse(0L))
                .orElse(0L);
        long turn = ANNOUNCED_ROUNDS.contains(round) ? ANNOUNCED_ROUNDS.indexOf(round) : round / REFRESH_ROUNDS;
        List<Advertisement> forms = List.of(Advertisement.values());
        return forms.get(Math.floorMod(turn, forms.size()));
    }

    /** Notes that a peer has ended a takeover, so that this node announces its own addresses again. */
    static void notePeerReleases(StepContext step) {
        for (NodeId node : step.updatedPeers()) {
            long releases = TakeoverRules.heard(step, node)
                    .map(report -> report.gateways().takeover().releases())
                    .orElse(0L);
            if (releases != step.takeover().peerReleases().getOrDefault(node, 0L)) {
                SortedMap<NodeId, Long> known = new TreeMap<>(step.takeover().peerReleases());
                known.put(node, releases);
                step.setTakeover(step.takeover().withPeerReleases(known));
                if (releases > 0) {
                    step.setTakeover(step.takeover().withPeerReleasedAt(Optional.of(step.now)));
                }
            }
        }
    }
}
