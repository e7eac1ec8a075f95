package io.quorumlb.node.core.install;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.DecidedBy;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.SwitchState;
import io.quorumlb.node.core.state.record.PeerRecord;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.SlotFunctions;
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
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration GIVEN_UP = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration PREPARE_RETRY = Duration.ofSeconds(1);
    private static final MacAddress SOMEBODY = new MacAddress(0x0200_0000_0001L);

    private HashFingerprint() {}

    public static void outdated(StepContext step) {
        step.fingerprint = step.fingerprint.outdated();
    }

    public static void taken(StepContext step, long number, Fingerprint fingerprint) {
        if (number != step.fingerprint.number()) {
            return;
        }
        if (!step.fingerprint.known().equals(Optional.of(fingerprint))) {
            step.say(
                    Severity.INFO,
                    "fingerprint-taken",
                    "hash fingerprint taken table=%s datapath=%s%s",
                    fingerprint.table(),
                    fingerprint.datapath().map(Digest::toString).orElse("none"),
                    fingerprint.trouble().isEmpty() ? "" : " reason=\"" + fingerprint.trouble() + "\"");
            step.news = true;
        }
        step.fingerprint = step.fingerprint.taken(fingerprint, step.now, step.now.plus(RETRY));
    }

    public static void failed(StepContext step, long number, String reason) {
        if (number != step.fingerprint.number()) {
            return;
        }
        if (!step.fingerprint.trouble().equals(reason)) {
            step.say(Severity.WARNING, "fingerprint-failed", "cannot take the hash fingerprint reason=\"%s\"", reason);
            step.news = true;
        }
        step.fingerprint = step.fingerprint.failed(reason, step.now.plus(RETRY));
    }

    public static void due(StepContext step) {
        step.datapath.snapshot().ifPresent(snapshot -> {
            if (step.fingerprint.due() && step.now.reached(step.fingerprint.tryAt()) && isPrepared(snapshot)) {
                step.fingerprint = step.fingerprint.asking(step.now.plus(GIVEN_UP));
                step.want(new NodeEffect.TakeFingerprint(
                        step.fingerprint.number(), router(snapshot), own(step, snapshot)));
            }
        });
        judge(step);
    }

    private static void judge(StepContext step) {
        if (step.fingerprint.known().isEmpty()) {
            return;
        }
        boolean patienceOver = isPatienceOver(step);
        var inputs = DecidedBy.of(
                step.settings,
                step.log.cluster(),
                step.gossip.held(),
                step.fingerprint.known(),
                step.fingerprint.trouble(),
                patienceOver);
        if (inputs.isSameAs(step.fingerprint.judgedBy())) {
            return;
        }
        Optional<String> differs = contradiction(step.state());
        boolean agreed = differs.isEmpty()
                && (patienceOver
                        || majority(step.state(), step.log.cluster().slotFunction())
                                .isPresent());
        String trouble = differs.orElse("");
        if (!trouble.equals(step.fingerprint.trouble())) {
            if (differs.isPresent()) {
                step.say(Severity.WARNING, "fingerprint-differs", "%s", trouble);
            } else {
                step.say(Severity.INFO, "fingerprint-agrees", "the hash fingerprint matches the other nodes again");
            }
            step.news = true;
        }
        step.fingerprint = step.fingerprint.judged(step.fingerprint.accepted() || agreed, trouble, inputs);
    }

    private static boolean isPatienceOver(StepContext step) {
        return step.fingerprint
                .knownSince()
                .filter(since -> step.now.reached(since.plus(PATIENCE)))
                .isPresent();
    }

    /**
     * Returns a description of the mismatch between this switch and the committed slot function or the majority; empty
     * if none is known.
     */
    public static Optional<String> contradiction(NodeState state) {
        SlotFunction function = state.cluster().slotFunction();
        return state.fingerprint().known().flatMap(own -> {
            if (!own.has(function)) {
                return Optional.of(
                        "fingerprint-differs: this switch does not support the committed slot function %s: %s"
                                .formatted(function, own.trouble()));
            }
            return majority(state, function)
                    .filter(many -> !many.agrees(own, function))
                    .map(many ->
                            "fingerprint-differs: slot function %s has fingerprint %s on this node and %s on the majority"
                                    .formatted(function, digest(own, function), digest(many, function)));
        });
    }

    private static Digest digest(Fingerprint fingerprint, SlotFunction function) {
        return fingerprint.of(function).orElseThrow();
    }

    /** Returns the fingerprint that a majority of all voters reports for the slot function. */
    static Optional<Fingerprint> majority(NodeState state, SlotFunction function) {
        SortedMap<NodeId, Fingerprint> voting = of(state, function);
        voting.keySet().retainAll(state.settings().voters());
        Collection<Fingerprint> known = voting.values();
        return known.stream()
                .filter(one -> known.stream()
                                .filter(other -> other.agrees(one, function))
                                .count()
                        >= state.settings().majority())
                .findFirst();
    }

    /** Returns the reported fingerprint of each node whose switch supports the slot function. */
    static SortedMap<NodeId, Fingerprint> of(NodeState state, SlotFunction function) {
        SortedMap<NodeId, Fingerprint> fingerprints = new TreeMap<>();
        for (NodeId node : state.settings().nodes()) {
            known(state, node).filter(known -> known.has(function)).ifPresent(known -> fingerprints.put(node, known));
        }
        return fingerprints;
    }

    private static Optional<Fingerprint> known(NodeState state, NodeId node) {
        return node.equals(state.settings().self())
                ? state.fingerprint().known()
                : Optional.ofNullable(state.gossip().held().get(node))
                        .flatMap(PeerRecord::report)
                        .flatMap(report -> report.datapath().fingerprint());
    }

    /** Returns true if every node has reported a fingerprint. */
    public static boolean allKnown(NodeState state) {
        return of(state, SlotFunction.MULTIPATH).size()
                == state.settings().nodes().size();
    }

    /**
     * Returns the reason why the cluster cannot switch to the slot function now; empty if all nodes verified the same
     * fingerprint.
     */
    public static Optional<String> obstacle(NodeState state, SlotFunction function, MonotonicTime now) {
        SortedMap<NodeId, Fingerprint> fingerprints = of(state, function);
        for (NodeId node : state.settings().nodes()) {
            if (!ClusterViews.view(state, node, now).reachable()) {
                return Optional.of("node %s is unreachable, so its hash fingerprint is unknown".formatted(node));
            }
            if (!fingerprints.containsKey(node)) {
                return Optional.of(
                        "node %s has not verified slot function %s%s".formatted(node, function, trouble(state, node)));
            }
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

    private static String trouble(NodeState state, NodeId node) {
        return known(state, node)
                .map(Fingerprint::trouble)
                .filter(text -> !text.isEmpty())
                .map(text -> ": " + text)
                .orElse("");
    }

    /** Installs the flows and the group that fingerprinting needs, and leaves all other flows unchanged. */
    static void prepare(StepContext step, SwitchSnapshot snapshot) {
        if (isPrepared(snapshot) || !step.now.reached(step.fingerprint.tryAt())) {
            return;
        }
        SortedMap<FlowKey, Flow> flows = new TreeMap<>(snapshot.ownFlows());
        SlotFunctions.fingerprint().forEach(flow -> flows.put(flow.key(), flow));
        SortedMap<Integer, Group> groups = new TreeMap<>(snapshot.groups());
        groups.put(SlotFunctions.FINGERPRINT_GROUP, SlotFunctions.fingerprintGroup());
        step.fingerprint = step.fingerprint.withTryAt(step.now.plus(PREPARE_RETRY));
        step.datapath = step.datapath.withPhase(SwitchState.Phase.CHANGING);
        step.want(new NodeEffect.ChangeSwitch(
                FlowDelta.between(snapshot.ownFlows(), flows.values()).withGroups(snapshot.groups(), groups)));
    }

    private static boolean isPrepared(SwitchSnapshot snapshot) {
        return SlotFunctions.fingerprintGroup().equals(snapshot.groups().get(SlotFunctions.FINGERPRINT_GROUP))
                && SlotFunctions.fingerprint().stream()
                        .allMatch(flow -> Optional.ofNullable(snapshot.own().get(flow.key()))
                                .filter(held -> held.flow().equals(flow))
                                .isPresent());
    }

    private static MacAddress own(StepContext step, SwitchSnapshot snapshot) {
        return Optional.ofNullable(snapshot.ports().get(step.settings.uplink().interfaceName()))
                .map(SwitchPort::mac)
                .orElse(SOMEBODY);
    }

    private static MacAddress router(SwitchSnapshot snapshot) {
        return ReadBack.nextHopMacs(snapshot.flows()).values().stream()
                .findFirst()
                .orElse(SOMEBODY);
    }
}
