package io.quorumlb.node.core.sourcenat;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.install.state.ProtectionState;
import io.quorumlb.node.core.install.state.SourceNatState;
import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Turns the status of the source NAT controller into a report that changes rarely, and a warning if a gap lasts. */
public final class SourceNatProtection {
    /** Longer than a controller's restart and the resynchronisation after it. */
    private static final Duration WARNING_DELAY = Duration.ofMinutes(1);

    /** The guards need to know soon which nodes lack connections. */
    private static final Duration NODES_PERIOD = Duration.ofSeconds(1);

    private static final Duration COUNT_PERIOD = Duration.ofSeconds(5);

    private SourceNatProtection() {}

    public static void onObserved(StepContext step, NatStatus status) {
        update(step, step.datapath().sourceNat().protection().withStatus(Optional.of(status)));
    }

    /** Returns the latest status, with the count that the report will give; empty without a source NAT listener. */
    public static Optional<NatStatus> status(NodeState state) {
        return status(state.datapath().sourceNat(), state.cluster());
    }

    /** Counts only the copies that matter now: those of the live peers that can take traffic. */
    private static Optional<NatStatus> status(SourceNatState known, ClusterState cluster) {
        return known.protection()
                .status()
                .filter(_ -> NodeSourceNatRules.isInUse(known, cluster))
                .map(status -> {
                    SortedMap<String, NatStatus.Peer> live = new TreeMap<>(status.peers());
                    known.rules()
                            .ifPresent(rules -> live.keySet()
                                    .removeIf(peer -> rules.peers().getOrDefault(peer, SourceNatRules.Peer.FAILED)
                                            == SourceNatRules.Peer.FAILED));
                    long unprotected = live.entrySet().stream()
                            .filter(peer -> cluster.nodes().isForwarding(new NodeId(peer.getKey())))
                            .mapToLong(peer -> peer.getValue().missing())
                            .max()
                            .orElse(status.unprotected());
                    return new NatStatus(unprotected, status.unknown(), live, status.counts(), status.totals());
                });
    }

    public static void tick(StepContext step) {
        SourceNatState known = step.datapath().sourceNat();
        ProtectionState protection = known.protection();
        Optional<NatStatus> status = status(known, step.log().cluster());
        // A missing switch has its own condition.
        boolean exposed = step.settings().forwarders().size() > 1
                && known.rules().isPresent()
                && status.filter(last -> last.unknown().isPresent() || last.unprotected() > 0)
                        .isPresent();
        Optional<MonotonicTime> since =
                exposed ? protection.exposedSince().or(() -> Optional.of(step.now)) : Optional.empty();
        protection = protection.withExposedSince(since);
        Optional<SourceNatReport> report = status.map(last -> report(last, known));
        String warning = since.filter(start -> step.now.reached(start.plus(WARNING_DELAY)))
                .flatMap(_ -> status)
                .map(SourceNatProtection::describe)
                .orElse("");
        if (isDue(protection, report, warning, step.now)) {
            logChange(step, protection.warning(), warning);
            protection = protection
                    .with()
                    .report(report)
                    .warning(warning)
                    .publishedAt(Optional.of(step.now))
                    .build();
        }
        update(step, protection);
    }

    private static SourceNatReport report(NatStatus status, SourceNatState known) {
        if (status.unknown().isPresent()) {
            return new SourceNatReport(
                    Math.max(1, status.unprotected()),
                    known.rules().stream()
                            .flatMap(rules -> rules.peers().entrySet().stream())
                            .filter(peer -> peer.getValue() != SourceNatRules.Peer.FAILED)
                            .map(peer -> new NodeId(peer.getKey()))
                            .collect(Collectors.toCollection(TreeSet::new)),
                    status.unknown().get().description());
        }
        return new SourceNatReport(
                status.unprotected(),
                status.peers().entrySet().stream()
                        .filter(peer -> peer.getValue().missing() > 0)
                        .map(peer -> new NodeId(peer.getKey()))
                        .collect(Collectors.toCollection(TreeSet::new)),
                "");
    }

    private static String describe(NatStatus status) {
        if (status.unknown().isPresent()) {
            return status.unknown().get() == NatStatus.Unknown.FAILED
                    ? "cannot copy source NAT connections; see event=source-nat-failed in the log"
                    : "%s source NAT connections are unprotected: %s"
                            .formatted(
                                    status.unprotected() > 0
                                            ? "at least " + status.unprotected()
                                            : "an unknown number of",
                                    status.unknown().get().description());
        }
        String peers = status.peers().entrySet().stream()
                .filter(peer -> peer.getValue().missing() > 0)
                .map(peer -> "%s (%s)"
                        .formatted(peer.getKey(), peer.getValue().failure().orElse("it is catching up")))
                .collect(Collectors.joining(", "));
        return "%d source NAT connections are unprotected: %s"
                .formatted(status.unprotected(), peers.isEmpty() ? "no other node is alive" : "not copied to " + peers);
    }

    private static boolean isDue(
            ProtectionState before, Optional<SourceNatReport> report, String warning, MonotonicTime now) {
        if (report.equals(before.report()) && warning.equals(before.warning())) {
            return false;
        }
        boolean onlyCounts =
                report.map(SourceNatReport::lacking).equals(before.report().map(SourceNatReport::lacking))
                        && report.map(SourceNatReport::unknownReason)
                                .equals(before.report().map(SourceNatReport::unknownReason))
                        && warning.isEmpty() == before.warning().isEmpty();
        return before.publishedAt()
                .map(at -> now.reached(at.plus(onlyCounts ? COUNT_PERIOD : NODES_PERIOD)))
                .orElse(true);
    }

    private static void logChange(StepContext step, String before, String warning) {
        if (before.isEmpty() && !warning.isEmpty()) {
            step.logEvent(Severity.WARNING, "connections-unprotected", "%s", warning);
        } else if (!before.isEmpty() && warning.isEmpty()) {
            step.logEvent(Severity.INFO, "connections-protected", "no source NAT connection is unprotected");
        }
    }

    private static void update(StepContext step, ProtectionState protection) {
        step.setSourceNat(step.datapath().sourceNat().withProtection(protection));
    }
}
