package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Verifies that this node's switch hashes every connection to the same slot as the other switches. Equal tables do not
 * guarantee this, because the hash depends on the Open vSwitch build.
 *
 * <p>A node installs nothing until its first fingerprint matches the majority's, or a grace period passes without a
 * mismatch. Until then the switch forwards with its existing flows. A node whose fingerprint differs later leaves
 * service.
 */
public final class HashFingerprint {
    /** Longer than the other nodes need to report their fingerprints. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(5);
    /** For a missing hash that the cluster does not use. The switch is serving, and a measurement costs it CPU time. */
    private static final Duration SLOW_RETRY = Duration.ofSeconds(30);

    private static final Duration PREPARE_RETRY = Duration.ofSeconds(1);
    private static final MacAddress PLACEHOLDER_MAC = new MacAddress(0x0200_0000_0001L);

    private HashFingerprint() {}

    public static void invalidate(StepContext step) {
        step.setFingerprint(step.fingerprint().invalidated(step.now));
    }

    public static void onTaken(StepContext step, long number, Fingerprint fingerprint) {
        if (number != step.fingerprint().number()) {
            return;
        }
        if (!step.fingerprint().known().equals(Optional.of(fingerprint))) {
            String reason = fingerprint.markError().isEmpty() ? fingerprint.datapathError() : fingerprint.markError();
            step.logEvent(
                    Severity.INFO,
                    "fingerprint-taken",
                    "hash fingerprint taken table=%s datapath=%s mark=%s%s",
                    fingerprint.table(),
                    fingerprint.datapath().map(Digest::toString).orElse("none"),
                    fingerprint.mark().map(Digest::toString).orElse("none"),
                    reason.isEmpty() ? "" : " reason=\"" + reason + "\"");
            step.markDirty();
        }
        boolean harmless = !fingerprint.isComplete()
                && fingerprint.supports(step.log().cluster().slotFunction());
        step.setFingerprint(
                step.fingerprint().taken(fingerprint, step.now, step.now.plus(harmless ? SLOW_RETRY : RETRY)));
    }

    public static void onFailed(StepContext step, long number, String reason) {
        if (number != step.fingerprint().number()) {
            return;
        }
        if (!step.fingerprint().problem().equals(reason)) {
            step.logEvent(
                    Severity.WARNING, "fingerprint-failed", "cannot take the hash fingerprint reason=\"%s\"", reason);
            step.markDirty();
        }
        step.setFingerprint(step.fingerprint().failed(reason, step.now.plus(RETRY)));
    }

    public static void onRuleRepaired(StepContext step, String difference) {
        step.logEvent(
                Severity.WARNING,
                "slot-rule-repaired",
                "restored the nftables rule of the slot function reason=\"%s\"",
                difference);
    }

    /** Withdraws the fingerprint of the marks, so the node leaves service until a later measurement succeeds. */
    public static void onRuleFailed(StepContext step, String reason) {
        step.logEvent(
                Severity.WARNING,
                "slot-rule-failed",
                "cannot restore the nftables rule of the slot function reason=\"%s\"",
                reason);
        step.setFingerprint(step.fingerprint().withoutMarks(reason, step.now.plus(RETRY)));
        step.markDirty();
    }

    public static void tick(StepContext step) {
        step.datapath().snapshot().ifPresent(snapshot -> {
            // During a call, the dump may be that of a switch that has since restarted and lost the group.
            if (step.fingerprint().needed()
                    && step.datapath().phase() == SwitchPhase.IDLE
                    && step.now.reached(step.fingerprint().tryAt())
                    && isPrepared(snapshot)) {
                step.setFingerprint(step.fingerprint().requested(step.now.plus(REQUEST_TIMEOUT)));
                request(step.fingerprint().number(), step.settings(), snapshot).ifPresent(step::emit);
            }
        });
        compareWithPeers(step);
    }

    /** Returns the request to measure a switch; empty if the switch lacks the flows or the group for that. */
    public static Optional<NodeEffect.TakeFingerprint> request(
            long number, NodeSettings settings, SwitchSnapshot snapshot) {
        return isPrepared(snapshot)
                ? Optional.of(new NodeEffect.TakeFingerprint(number, router(snapshot), own(settings, snapshot)))
                : Optional.empty();
    }

    private static void compareWithPeers(StepContext step) {
        if (step.fingerprint().known().isEmpty()) {
            return;
        }
        boolean graceOver = isGraceOver(step);
        var inputs = DecisionInputs.of(
                step.settings(),
                step.log().cluster(),
                step.gossip().peers(),
                step.fingerprint().known(),
                step.fingerprint().problem(),
                graceOver);
        if (inputs.isSameAs(step.fingerprint().comparedInputs())) {
            return;
        }
        Optional<String> differs = mismatch(step.state());
        boolean agreed = differs.isEmpty()
                && (graceOver
                        || majority(step.state(), step.log().cluster().slotFunction())
                                .isPresent());
        String problem = differs.or(() -> graceOver ? tie(step.state()) : Optional.empty())
                .orElse("");
        if (!problem.equals(step.fingerprint().problem())) {
            if (!problem.isEmpty()) {
                step.logEvent(Severity.WARNING, "fingerprint-differs", "%s", problem);
            } else {
                step.logEvent(
                        Severity.INFO, "fingerprint-agrees", "the hash fingerprint matches the other nodes again");
            }
            step.markDirty();
        }
        step.setFingerprint(step.fingerprint().compared(step.fingerprint().accepted() || agreed, problem, inputs));
    }

    private static boolean isGraceOver(StepContext step) {
        return step.fingerprint()
                .knownSince()
                .filter(since -> step.now.reached(since.plus(GRACE_PERIOD)))
                .isPresent();
    }

    /**
     * Returns a description of the mismatch between this switch and the committed slot function or the majority; empty
     * if none is known.
     */
    public static Optional<String> mismatch(NodeState state) {
        SlotFunction function = state.cluster().slotFunction();
        return state.fingerprint().known().flatMap(own -> {
            if (!own.supports(function)) {
                return Optional.of(
                        "fingerprint-differs: this switch does not support the committed slot function %s: %s"
                                .formatted(function, own.error(function)));
            }
            if (!own.supports(SlotFunction.PACKET_MARK) && handsOverFromMarks(state.cluster())) {
                return Optional.of(
                        "fingerprint-differs: older connections still use slot function PACKET_MARK, which this switch"
                                + " does not support; the node serves once their handover has ended");
            }
            return majority(state, function)
                    .filter(majorityValue -> !majorityValue.agrees(own, function))
                    .map(majorityValue ->
                            "fingerprint-differs: slot function %s has fingerprint %s on this node and %s on the majority"
                                    .formatted(function, digest(own, function), digest(majorityValue, function)));
        });
    }

    /** Describes a difference that no majority decides, as between two forwarders. Neither leaves service for it. */
    private static Optional<String> tie(NodeState state) {
        SlotFunction function = state.cluster().slotFunction();
        return state.fingerprint()
                .known()
                .filter(_ -> majority(state, function).isEmpty())
                .flatMap(own -> of(state, function).entrySet().stream()
                        .filter(other -> !other.getValue().agrees(own, function))
                        .findFirst()
                        .map(other ->
                                ("fingerprint-differs: slot function %s has fingerprint %s on this node and %s on node"
                                                + " %s, and neither has a majority. Both keep serving, but a connection that moves"
                                                + " between them can break: install the same Open vSwitch version on both")
                                        .formatted(
                                                function,
                                                digest(own, function),
                                                digest(other.getValue(), function),
                                                other.getKey())));
    }

    private static boolean handsOverFromMarks(ClusterState cluster) {
        return cluster.handovers().listeners().values().stream()
                .anyMatch(change -> change.uses(SlotFunction.PACKET_MARK));
    }

    private static Digest digest(Fingerprint fingerprint, SlotFunction function) {
        return fingerprint.of(function).orElseThrow();
    }

    /** Returns the fingerprint that a majority of the voters with a switch reports for the slot function. */
    private static Optional<Fingerprint> majority(NodeState state, SlotFunction function) {
        SortedMap<NodeId, Fingerprint> voting = of(state, function);
        voting.keySet().retainAll(state.settings().voters());
        Collection<Fingerprint> known = voting.values();
        long switches = state.settings().voters().stream()
                .filter(state.settings().forwarders()::contains)
                .count();
        return known.stream()
                .filter(one -> known.stream()
                                .filter(other -> other.agrees(one, function))
                                .count()
                        > switches / 2)
                .findFirst();
    }

    /** Returns the reported fingerprint of each node whose switch supports the slot function. */
    static SortedMap<NodeId, Fingerprint> of(NodeState state, SlotFunction function) {
        SortedMap<NodeId, Fingerprint> fingerprints = new TreeMap<>();
        for (NodeId node : state.settings().forwarders()) {
            known(state, node)
                    .filter(known -> known.supports(function))
                    .ifPresent(known -> fingerprints.put(node, known));
        }
        return fingerprints;
    }

    private static Optional<Fingerprint> known(NodeState state, NodeId node) {
        return node.equals(state.settings().self())
                ? state.fingerprint().known()
                : Optional.ofNullable(state.gossip().peers().get(node))
                        .flatMap(PeerRecord::report)
                        .flatMap(report -> report.datapath().fingerprint());
    }

    /** Returns true if every node has reported a fingerprint. */
    public static boolean allKnown(NodeState state) {
        return of(state, SlotFunction.MULTIPATH).size()
                == state.settings().forwarders().size();
    }

    /**
     * Returns the reason why the cluster cannot switch to the slot function now; empty if all nodes verified the same
     * fingerprint.
     */
    public static Optional<String> changeBlocker(NodeState state, SlotFunction function, MonotonicTime now) {
        SortedMap<NodeId, Fingerprint> fingerprints = of(state, function);
        for (NodeId node : state.settings().forwarders()) {
            if (!ClusterViews.view(state, node, now).reachable()) {
                return Optional.of("node %s is unreachable, so its hash fingerprint is unknown".formatted(node));
            }
            if (!fingerprints.containsKey(node)) {
                return Optional.of("node %s has not verified slot function %s%s"
                        .formatted(node, function, errorSuffix(state, node, function)));
            }
        }
        if (fingerprints.isEmpty()) {
            return Optional.of("the cluster has no node with a switch");
        }
        Fingerprint first = fingerprints.firstEntry().getValue();
        return fingerprints.entrySet().stream()
                .filter(entry -> !entry.getValue().agrees(first, function))
                .findFirst()
                .map(entry -> "slot function %s has fingerprint %s on node %s but %s on node %s"
                        .formatted(
                                function,
                                digest(entry.getValue(), function),
                                entry.getKey(),
                                digest(first, function),
                                fingerprints.firstKey()));
    }

    private static String errorSuffix(NodeState state, NodeId node, SlotFunction function) {
        return known(state, node)
                .map(fingerprint -> fingerprint.error(function))
                .filter(text -> !text.isEmpty())
                .map(text -> ": " + text)
                .orElse("");
    }

    /** Installs the flows and the group that fingerprinting needs, and leaves all other flows unchanged. */
    static void prepare(StepContext step, SwitchSnapshot snapshot) {
        if (isPrepared(snapshot) || !step.now.reached(step.fingerprint().tryAt())) {
            return;
        }
        SortedMap<FlowKey, Flow> flows = new TreeMap<>(snapshot.ownFlows());
        SlotFunctions.fingerprint().forEach(flow -> flows.put(flow.key(), flow));
        SortedMap<Integer, Group> groups = new TreeMap<>(snapshot.groups());
        groups.put(SlotFunctions.FINGERPRINT_GROUP, SlotFunctions.fingerprintGroup());
        step.setFingerprint(step.fingerprint().withTryAt(step.now.plus(PREPARE_RETRY)));
        FlowReconciler.sendChange(
                step, FlowDelta.between(snapshot.ownFlows(), flows.values()).withGroups(snapshot.groups(), groups));
    }

    private static boolean isPrepared(SwitchSnapshot snapshot) {
        return SlotFunctions.fingerprintGroup().equals(snapshot.groups().get(SlotFunctions.FINGERPRINT_GROUP))
                && SlotFunctions.fingerprint().stream()
                        .allMatch(flow -> Optional.ofNullable(snapshot.own().get(flow.key()))
                                .filter(held -> held.flow().equals(flow))
                                .isPresent());
    }

    private static MacAddress own(NodeSettings settings, SwitchSnapshot snapshot) {
        return Optional.ofNullable(snapshot.ports().get(settings.uplink().interfaceName()))
                .map(SwitchPort::mac)
                .orElse(PLACEHOLDER_MAC);
    }

    private static MacAddress router(SwitchSnapshot snapshot) {
        return ReadBack.nextHopMacs(snapshot.sharedFlows(PipelineTable.RETURN_EGRESS.id())).values().stream()
                .findFirst()
                .orElse(PLACEHOLDER_MAC);
    }
}
