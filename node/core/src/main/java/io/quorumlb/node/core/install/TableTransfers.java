package io.quorumlb.node.core.install;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.install.state.TableGap;
import io.quorumlb.node.core.install.state.TableGap.Kind;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.EvenChoice;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Closes a gap in the connection table with the table of one complete peer or, if there is none, with those of all
 * reachable peers. One transfer runs at a time.
 */
public final class TableTransfers {
    /** A peer that has no segment in common with this node never sends it copies, and a pool may stay unserved. */
    private static final Duration IN_STEP_WAIT_MAX = Duration.ofSeconds(5);

    /** Only for a lost result: the shell ends a transfer that makes no progress. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration SLOW_RETRY = Duration.ofSeconds(30);

    /** After this many failed transfers the node forwards with the entries that it has. */
    private static final int FAILURES_MAX = 5;

    /** The longest transfer that a node waits for while no other node forwards. TCP retransmits for much longer. */
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(10);

    private TableTransfers() {}

    /**
     * Returns true if a transfer can still supply the entries soon, from a node in maintenance or out of service.
     * A short wait only delays the connections that forwarding without their entries would reset.
     */
    static boolean isWorthAnOutage(StepContext step, TableGap gap, TablePeers peers) {
        boolean early = gap.merged().isEmpty()
                && (gap.failureCount() == 0 || step.now.since(gap.since()).compareTo(OUTAGE_MAX) < 0);
        boolean overdue = gap.source().isPresent()
                && step.now.plus(TIMEOUT.minus(OUTAGE_MAX)).reached(gap.nextAt());
        return early
                && !overdue
                && !gap.ongoing()
                && !forwardsDespiteGap(step, peers)
                && step.log().caughtUp()
                && !peers.areAheadOfStalledLog()
                && peers.sources().stream()
                        .anyMatch(
                                peer -> peers.isUsable(peer) && !gap.failures().containsKey(peer));
    }

    /** Such a node has already met the connections that it lacks, and an outage would stop all others too. */
    private static boolean forwardsDespiteGap(StepContext step, TablePeers peers) {
        return step.datapath().table().report().status() == TableStatus.INCOMPLETE
                && step.datapath().verified().isPresent()
                && !peers.wasOfflineRecently();
    }

    public static void onTransferred(StepContext step, NodeEvent.TableTransferred result) {
        pending(step, result.number()).ifPresent(gap -> {
            NodeId peer = gap.source().orElseThrow();
            step.logEvent(
                    Severity.INFO,
                    "connection-table-transferred",
                    "connection table received peer=%s entries=%d peer_complete=%b",
                    peer,
                    result.entries(),
                    result.complete());
            if (result.complete() && !gap.ongoing()) {
                close(step);
            } else {
                // After a complete table, only the cause that still lasts can make this one miss entries.
                Kind kind = gap.lasting().filter(_ -> result.complete()).orElse(gap.kind());
                TableGaps.update(step, gap.afterMerge(peer, step.now).withKind(kind));
            }
        });
    }

    public static void onFailed(StepContext step, long number, String reason) {
        pending(step, number).ifPresent(gap -> fail(step, gap, reason));
    }

    private static Optional<TableGap> pending(StepContext step, long number) {
        // An earlier event of this step may have opened another gap.
        TableGaps.detect(step);
        TableState table = step.datapath().table();
        return table.gap()
                .filter(gap -> table.revision() == number && gap.source().isPresent());
    }

    private static void fail(StepContext step, TableGap gap, String reason) {
        NodeId peer = gap.source().orElseThrow();
        int failures = gap.failureCount() + 1;
        TableGap next = gap.afterFailure(peer, step.now.plus(failures < FAILURES_MAX ? RETRY : SLOW_RETRY));
        if (failures < FAILURES_MAX) {
            step.logEvent(
                    Severity.WARNING,
                    "connection-table-transfer-failed",
                    "cannot fetch the connection table peer=%s reason=\"%s\"",
                    peer,
                    reason);
        } else if (failures == FAILURES_MAX) {
            step.logEvent(
                    Severity.WARNING,
                    "connection-table-abandoned",
                    "%d transfers of the connection table failed; forwarding without it and retrying every %d s"
                            + " peer=%s reason=\"%s\"",
                    failures,
                    SLOW_RETRY.toSeconds(),
                    peer,
                    reason);
            next = next.withKind(Kind.TOLERATED);
        }
        TableGaps.update(step, next);
    }

    static void tick(StepContext step) {
        step.datapath()
                .table()
                .gap()
                .filter(gap -> step.now.reached(gap.nextAt()))
                .ifPresent(gap -> {
                    if (gap.source().isPresent()) {
                        fail(step, gap, "no result after %d minutes".formatted(TIMEOUT.toMinutes()));
                    } else if (step.log().caughtUp()) {
                        // Copies arrive only once the flows are installed. The transfer must cover everything before
                        // that.
                        step.datapath().verified().ifPresent(verified -> proceed(step, gap, verified));
                    }
                });
    }

    private static void proceed(StepContext step, TableGap gap, SwitchIntent verified) {
        var peers = new TablePeers(step);
        if (peers.areAheadOfStalledLog()) {
            // With outdated flows even a complete table breaks connections.
            TableGaps.update(step, gap.withSince(step.now));
            return;
        }
        // The switch derives reply entries only for the pools whose flows it has. Source NAT needs none.
        SortedSet<Integer> skipped = new TreeSet<>(step.datapath().built().keySet());
        verified.pools().forEach(pool -> skipped.remove(pool.id()));
        skipped.removeIf(pool -> step.log().cluster().model().forwardingOf(pool) == Forwarding.SOURCE_NAT);
        if (!(skipped.isEmpty() && peers.areInStep())
                && step.now.since(gap.since()).compareTo(IN_STEP_WAIT_MAX) < 0) {
            return;
        }
        boolean tracked = step.datapath().table().tracked();
        Optional<NodeId> source = tracked ? nextSource(step, gap, peers) : Optional.empty();
        if (source.isPresent()) {
            step.setConnectionTable(step.datapath().table().withSkippedPools(skipped));
            verified.replication().ifPresent(replication -> start(step, gap, replication, source.get(), peers));
        } else if (!gap.ongoing() && !peers.mayBeMore()) {
            step.setConnectionTable(
                    step.datapath().table().withUnmerged(tracked ? absentSources(step, peers) : new TreeSet<>()));
            close(step);
        }
    }

    /**
     * Returns the forwarders whose tables cannot be read now. With source NAT alone, a returning controller sends its
     * connections itself, so only those count whose controller runs without its switch.
     */
    private static SortedSet<NodeId> absentSources(StepContext step, TablePeers peers) {
        boolean needed = step.log().cluster().model().pools().values().stream()
                .anyMatch(pool -> pool.forwarding() != Forwarding.SOURCE_NAT);
        SortedSet<NodeId> absent = new TreeSet<>(needed ? step.settings().forwarders() : peers.reachable());
        absent.remove(step.settings().self());
        peers.sources().forEach(absent::remove);
        return absent;
    }

    /** Prefers the peers that failed least, and among those the best table. Nodes that start together spread evenly. */
    private static Optional<NodeId> nextSource(StepContext step, TableGap gap, TablePeers peers) {
        List<NodeId> candidates = new ArrayList<>(peers.sources());
        candidates.removeAll(gap.merged());
        if (gap.failureCount() >= FAILURES_MAX) {
            // Otherwise one unreadable table would keep every node incomplete.
            candidates.removeIf(
                    peer -> !peers.isComplete(peer) && gap.failures().containsKey(peer));
        }
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        Collections.rotate(
                candidates,
                EvenChoice.pick(
                        step.settings().self().value(), step.datapath().table().revision(), candidates.size()));
        return candidates.stream()
                .min(Comparator.comparingInt((NodeId peer) -> gap.failures().getOrDefault(peer, 0))
                        .thenComparing(peer -> !peers.isComplete(peer))
                        .thenComparing(peer -> !peers.isUsable(peer)));
    }

    private static void start(StepContext step, TableGap gap, Replication replication, NodeId peer, TablePeers peers) {
        TableState table = step.datapath().table();
        long number = table.revision() + 1;
        SortedSet<NodeId> unmerged = new TreeSet<>(table.unmerged());
        // Where two tables disagree, the one that has missed less wins. A peer that was absent never does.
        boolean overrides = !unmerged.remove(peer)
                && (peers.isComplete(peer)
                        || (gap.kind() == Kind.CERTAIN && gap.merged().isEmpty() && peers.isUsable(peer)));
        step.setConnectionTable(table.withRevision(number).withUnmerged(unmerged));
        TableGaps.update(
                step,
                gap.with()
                        .source(Optional.of(peer))
                        .nextAt(step.now.plus(TIMEOUT))
                        .build());
        step.emit(new NodeEffect.PullTable(number, peer, overrides, replication));
    }

    private static void close(StepContext step) {
        step.setConnectionTable(step.datapath().table().withGap(Optional.empty()));
    }
}
