package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.Baseline;
import io.quorumlb.node.core.takeover.state.ProbeRound;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Tries the {@linkplain ProbeRounds probes} on live nodes, so that their later silence means something. A private VLAN or
 * a router that routes nothing back into its segment therefore prevents takeovers, and the status says so.
 */
final class Baselines {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** The period of the checks for due baselines, and of the first retries. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    private static final int RETRIES_MAX = 15;

    private Baselines() {}

    /** Returns the addresses to probe now: one gateway address per live node and segment whose baseline is due. */
    static List<SegmentAddress> due(StepContext step) {
        if (!step.now.reached(step.takeover().nextBaselineCheck())) {
            return List.of();
        }
        step.setTakeover(step.takeover().withNextBaselineCheck(step.now.plus(RETRY)));
        if (!areNeeded(step)) {
            return List.of();
        }
        List<SegmentAddress> due = new ArrayList<>();
        for (SegmentAddress target : targets(step)) {
            if (!step.now.reached(of(step, target.baseline()).next())) {
                continue;
            }
            // A round also sends a request to the router.
            if (ArpBudget.URGENT.room(step, target.address().family()) < 2) {
                step.setTakeover(step.takeover().withNextBaselineCheck(step.now));
                break;
            }
            ArpBudget.spend(step, target.address().family());
            if (due.isEmpty()) {
                ArpBudget.spend(step, target.address().family());
            }
            due.add(target);
        }
        return List.copyOf(due);
    }

    /** Only voters take over, so the number of probes grows with the nodes and not with their square. */
    static boolean areNeeded(StepContext step) {
        ClusterState cluster = step.log().cluster();
        return cluster.allowsProvisionalTakeover()
                && !cluster.model().ownedVips().isEmpty()
                && step.settings().voters().contains(step.settings().self())
                && step.settings().forwarders().size() > 1
                && step.log().caughtUp();
    }

    /** Returns a gateway address of each live node in each segment, of a family that has a router if possible. */
    static List<SegmentAddress> targets(StepContext step) {
        SortedMap<Baseline.Key, SegmentAddress> targets = new TreeMap<>();
        for (SegmentAddress source : SegmentAddresses.sources(step)) {
            if (!PeerPathProbe.silent(step, source.owner())) {
                targets.merge(source.baseline(), source, BinaryOperator.minBy(SegmentAddresses.probeOrder(step)));
            }
        }
        return List.copyOf(targets.values());
    }

    static Baseline of(StepContext step, Baseline.Key key) {
        return step.takeover().baselines().getOrDefault(key, Baseline.untested(step.now));
    }

    /** Records the results of a round. Those of a node that has fallen silent meanwhile do not count. */
    static void record(StepContext step, ProbeRound round) {
        SortedMap<Baseline.Key, Baseline> baselines =
                new TreeMap<>(step.takeover().baselines());
        baselines.keySet().removeIf(key -> !step.settings().nodes().contains(key.node()));
        for (SegmentAddress target : round.baselines()) {
            if (PeerPathProbe.silent(step, target.owner())) {
                continue;
            }
            Baseline before = of(step, target.baseline());
            if (!round.echoed().contains(target.segment())) {
                baselines.put(target.baseline(), new Baseline(before.direct(), before.routed(), step.now.plus(PERIOD)));
                continue;
            }
            boolean own = target.owner().equals(step.settings().self());
            Baseline.Results direct =
                    before.direct().after(own || round.direct().contains(target.address()));
            Baseline.Results routed = before.routed().after(round.routed().containsKey(target.address()));
            long misses = Math.max(direct.misses(), SegmentAddresses.hasRouter(step, target) ? routed.misses() : 0);
            boolean retry = misses > 0 && misses <= RETRIES_MAX;
            baselines.put(target.baseline(), new Baseline(direct, routed, retry ? step.now : step.now.plus(PERIOD)));
        }
        step.setTakeover(step.takeover().withBaselines(baselines));
    }

    /** Returns true if both probes have worked for an address's owner until it fell silent. */
    static boolean cover(StepContext step, SegmentAddress target) {
        Baseline baseline = of(step, target.baseline());
        // A segment that has only members often has no router. The probe in a VIP's segment then tells about the owner.
        return baseline.direct().works()
                && (target.isVip() ? baseline.routed().works() : isRoutedTo(step, target.owner()));
    }

    /** Returns true if the echo request through the router reaches a node in some segment. */
    static boolean isRoutedTo(StepContext step, NodeId node) {
        return step.settings().segments().keySet().stream()
                .anyMatch(segment ->
                        of(step, new Baseline.Key(node, segment)).routed().works());
    }

    /** Returns the reason why this node could not take a peer's VIPs over, as a predicate; empty if none is known. */
    static Optional<String> obstacle(StepContext step) {
        Model model = step.log().cluster().model();
        for (var entry : step.takeover().baselines().entrySet()) {
            String segment = entry.getKey().segment();
            NodeId node = entry.getKey().node();
            Baseline baseline = entry.getValue();
            if ((!baseline.direct().fails() && !baseline.routed().fails())
                    || model.segment(segment)
                            .filter(model.ownedVips()::containsValue)
                            .isEmpty()) {
                continue;
            }
            if (SegmentAddresses.routers(step, segment).isEmpty()) {
                return Optional.of("has no router in segment " + segment);
            }
            if (baseline.direct().fails()) {
                return Optional.of("gets no ARP or ND responses from %s in segment %s".formatted(node, segment));
            }
            if (!node.equals(step.settings().self())) {
                return Optional.of(
                        "gets no echo replies from %s through the router of segment %s".formatted(node, segment));
            }
        }
        return Optional.empty();
    }
}
