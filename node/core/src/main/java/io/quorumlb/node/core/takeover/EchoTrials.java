package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.EchoTrial;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.node.core.time.EvenChoice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tells a dead owner from a router that limits or loses pings. A request to a live owner is as likely to pass as a control
 * request to this node's own gateway address, so the chance that n controls pass before any of them is at most 2^-n.
 */
final class EchoTrials {
    /** The controls that must pass during an address's silence. */
    static final int CONTROLS_MIN = 20;

    /** Without loss, three rounds suffice. */
    static final int COPIES = 8;

    private static final int ROUNDS_BEFORE_INTRODUCTION = 3;

    /** At least 30 s. */
    private static final int ROUNDS_BEFORE_RISKY_INTRODUCTION = 60;

    private EchoTrials() {}

    /** Returns the trial for a segment's watched addresses; empty if its result would say nothing about their owners. */
    static Optional<EchoTrial> plan(StepContext step, String name, List<SegmentAddress> watched, int copies) {
        Model model = step.log().cluster().model();
        NodeId self = step.settings().self();
        Segment segment = model.segment(name).orElse(null);
        if (segment == null || watched.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<NodeId, SegmentAddress> suspects = new TreeMap<>();
        watched.stream()
                .filter(target -> !target.owner().equals(self) && SegmentAddresses.hasRouter(step, target))
                // This node's switch replies for its own addresses, whoever owns them.
                .filter(target -> !segment.nodeWith(target.address()).equals(Optional.of(self)))
                .sorted(SegmentAddresses.probeOrder(step))
                .forEach(target -> suspects.putIfAbsent(target.owner(), target));
        // Only in a segment with owned VIPs does every switch reply.
        if (!model.ownedVips().containsValue(segment)
                && (suspects.isEmpty()
                        || !suspects.values().stream()
                                .allMatch(target -> Baselines.of(step, target.baseline())
                                        .routed()
                                        .works()))) {
            return Optional.empty();
        }
        // A router limits each address family separately.
        List<IpAddress> controls = segment.gateways(self).stream()
                .filter(own -> SegmentAddresses.router(step, name, own.family()).isPresent())
                .filter(own -> suspects.isEmpty()
                        || suspects.values().stream()
                                .anyMatch(target -> target.address().family() == own.family()))
                .limit(suspects.isEmpty() ? 1 : Long.MAX_VALUE)
                .toList();
        return controls.isEmpty()
                ? Optional.empty()
                : Optional.of(new EchoTrial(
                        controls,
                        suspects.values().stream().map(SegmentAddress::address).toList(),
                        copies));
    }

    /**
     * Returns the targets of a round's echo requests in the order of sending. The trial goes first, so that it gets the
     * tokens of a rate limit.
     */
    static List<IpAddress> order(StepContext step, long round, Optional<EchoTrial> trial, List<IpAddress> probed) {
        String seed = "%s/%d/%s".formatted(step.settings().self(), round, step.now);
        List<IpAddress> tried = trial.stream()
                .flatMap(it -> Stream.concat(it.controls().stream(), it.suspects().stream()))
                .toList();
        List<IpAddress> order = shuffled(
                seed,
                Collections.nCopies(trial.map(EchoTrial::copies).orElse(0), tried).stream()
                        .flatMap(List::stream));
        order.addAll(shuffled(seed, probed.stream().filter(address -> !tried.contains(address))));
        return order;
    }

    private static List<IpAddress> shuffled(String seed, Stream<IpAddress> addresses) {
        List<IpAddress> list = new ArrayList<>(addresses.toList());
        for (int last = list.size() - 1; last > 0; last--) {
            Collections.swap(list, last, EvenChoice.pick(seed, last, last + 1));
        }
        return list;
    }

    /**
     * Returns true if the router must be told where a control address is. No host answers for it after this node has
     * started alone, or if a dead peer owns it. If that peer lives, this diverts the replies of members behind the router,
     * so the node then waits longer for a sign of life.
     */
    static boolean needsIntroduction(StepContext step, IpAddress control) {
        WatchedAddress known = step.takeover().watched().get(control);
        return known != null
                && !known.held()
                && known.silentRounds()
                        >= (hasRoutedMembers(step, known.target().segment())
                                ? ROUNDS_BEFORE_RISKY_INTRODUCTION
                                : ROUNDS_BEFORE_INTRODUCTION);
    }

    private static boolean hasRoutedMembers(StepContext step, String name) {
        Model model = step.log().cluster().model();
        Segment segment = model.segment(name).orElseThrow();
        return model.members().values().stream()
                .filter(member -> member.segmentId() == segment.id())
                .map(Member::key)
                .anyMatch(key -> !segment.contains(key.address()));
    }
}
