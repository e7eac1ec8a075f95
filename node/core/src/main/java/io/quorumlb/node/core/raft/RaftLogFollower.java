package io.quorumlb.node.core.raft;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.machine.edit.ObjectIds;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.discovery.DnsDiscovery;
import io.quorumlb.node.core.gateway.GatewayAssignment;
import io.quorumlb.node.core.gossip.GossipExchange;
import io.quorumlb.node.core.health.ProbeResults;
import io.quorumlb.node.core.install.FlowReconciler;
import io.quorumlb.node.core.leader.HealthHistory;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.raft.state.LogHealth;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.raft.state.LogState.Barrier;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.ProvisionalTakeover;
import io.quorumlb.node.core.vip.VipEvents;
import io.quorumlb.node.core.webhook.WebhookDelivery;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks the applied Raft log and the leadership, and requests a read barrier whenever the applied state may be stale.
 */
public final class RaftLogFollower {
    /** If the process does not run for longer than this, the node treats all its state as stale. */
    private static final Duration PAUSE_THRESHOLD = Duration.ofSeconds(1);

    private static final Duration BARRIER_RETRY = Duration.ofMillis(200);
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    private RaftLogFollower() {}

    public static void detectPause(StepContext step, Duration paused) {
        if (paused.compareTo(PAUSE_THRESHOLD) > 0) {
            step.logEvent(
                    Severity.WARNING,
                    "node-paused",
                    "process paused for %d ms; making no changes until a read barrier confirms the Raft log is current",
                    paused.toMillis());
            step.setLog(step.log().with(barrierInFlight(step) ? Barrier.OUTDATED : Barrier.NEEDED, step.now));
            FlowReconciler.onResume(step);
            step.resetGatewaysAfterPause();
            Proposals.release(step, ProposalTopic.GATEWAYS.key());
            Proposals.release(step, ProposalTopic.VIP_OWNERSHIP.key());
            ProbeResults.onResume(step);
            ProvisionalTakeover.onResume(step);
            step.markDirty();
        }
    }

    private static boolean barrierInFlight(StepContext step) {
        return step.log().barrier() == Barrier.PENDING || step.log().barrier() == Barrier.OUTDATED;
    }

    public static void onLogAdvanced(StepContext step, long index, ClusterState cluster) {
        ClusterState old = step.log().cluster();
        if (step.log().caughtUp() && index > step.log().appliedIndex()) {
            ReplicatedClockDriver.onCommitted(step);
        }
        step.setLog(step.log().with(index, cluster));
        if (old.equals(cluster)) {
            return;
        }
        step.markDirty();
        updateMembership(step, cluster);
        // None of these may roll the new state back: the node would never apply another entry.
        HealthHistory.onLogAdvanced(step, old, cluster);
        Containment.once(step, "replicated clock", () -> ReplicatedClockDriver.onLogAdvanced(step, old, cluster));
        Containment.once(step, "DNS problems", () -> DnsDiscovery.onLogAdvanced(step, old, cluster));
        Containment.once(step, "gateway history", () -> GatewayAssignment.onLogAdvanced(step, old, cluster));
        Containment.once(step, "change logging", () -> logChanges(step, old, cluster));
    }

    private static void logChanges(StepContext step, ClusterState old, ClusterState cluster) {
        if (step.log().isCurrent()) {
            EmptyPoolLog.logChanges(step, old, cluster);
            logServiceChanges(step, old, cluster);
            logMaintenance(step, old, cluster);
            logGatewayMoves(step, old, cluster);
            VipEvents.log(step, old, cluster);
            WebhookDelivery.logChanges(step, old.webhooks(), cluster.webhooks());
            logGenerations(step, old, cluster);
            logScarceIds(step, old, cluster);
            if (old.featureLevel() != cluster.featureLevel()) {
                step.logEvent(
                        Severity.INFO,
                        "feature-level-raised",
                        "feature level raised; nodes that do not support it can no longer join level=%d",
                        cluster.featureLevel());
            }
        }
    }

    /** Replaces the configured membership with the committed one, once a membership has been committed. */
    private static void updateMembership(StepContext step, ClusterState cluster) {
        NodeSettings present = step.settings().withCommittedMembership(cluster.nodes());
        if (!present.equals(step.settings())) {
            boolean wasMember = step.settings().nodes().contains(step.settings().self());
            step.setSettings(present);
            GossipExchange.onMembershipChanged(step);
            step.emit(new NodeEffect.ConnectNodes(present.membership().addresses()));
            step.logEvent(
                    Severity.INFO,
                    "nodes-changed",
                    "cluster membership changed nodes=%s voters=%s",
                    present.nodes(),
                    present.voters());
            if (wasMember && step.log().caughtUp() && !present.nodes().contains(present.self())) {
                step.logEvent(
                        Severity.WARNING,
                        "node-removed",
                        "this node was removed from the cluster; %s",
                        present.bgp() ? "withdrawing its routes and exiting" : "exiting");
            }
        }
    }

    private static void logScarceIds(StepContext step, ClusterState old, ClusterState cluster) {
        SortedSet<ObjectKind> scarce = new TreeSet<>(ObjectIds.nearlyExhausted(cluster));
        scarce.removeAll(ObjectIds.nearlyExhausted(old));
        scarce.forEach(kind -> step.logEvent(
                Severity.WARNING,
                "ids-scarce",
                "80%% of the available IDs are in use; delete unused objects kind=%s",
                kind));
    }

    /**
     * Logs one summary line. Replayed entries are not logged individually: other nodes logged them when they were
     * committed.
     */
    private static void logCaughtUp(StepContext step) {
        ClusterState cluster = step.log().cluster();
        step.logEvent(
                Severity.INFO,
                "caught-up",
                "caught up with the Raft log index=%d generations=%s empty=%s out_of_service=%s maintenance=%s"
                        + " gateways_away=%s",
                step.log().appliedIndex(),
                cluster.model().pools().values().stream()
                        .map(pool -> pool.name() + "=" + cluster.generationNumber(pool.id()))
                        .toList(),
                cluster.emptySince().keySet(),
                cluster.outOfService().keySet(),
                cluster.nodes().maintenance().keySet(),
                cluster.gateways().stream()
                        .filter(gateway -> !cluster.ownerOf(gateway).equals(gateway.home()))
                        .map(gateway -> cluster.addressesOf(gateway) + "=" + cluster.ownerOf(gateway))
                        .toList());
    }

    private static void logGenerations(StepContext step, ClusterState old, ClusterState cluster) {
        for (int poolId : cluster.history().changedSince(old.history())) {
            // The leader logs each adjustment to the load when it proposes it.
            long before =
                    old.regularGeneration(poolId).map(PoolGeneration::number).orElse(0L);
            cluster.regularGeneration(poolId)
                    .filter(generation -> generation.number() != before)
                    .ifPresent(generation -> logGeneration(step, generation));
        }
    }

    private static void logServiceChanges(StepContext step, ClusterState old, ClusterState cluster) {
        cluster.outOfService().forEach((node, reason) -> {
            if (old.inService(node)) {
                step.logEvent(
                        reason.equals(StopState.REASON) ? Severity.INFO : Severity.WARNING,
                        "service-left",
                        "node left service node=%s reason=\"%s\"",
                        node,
                        reason);
            }
        });
        old.outOfService().keySet().stream()
                .filter(cluster::inService)
                .forEach(node ->
                        step.logEvent(Severity.INFO, "service-returned", "node is back in service node=%s", node));
    }

    private static void logMaintenance(StepContext step, ClusterState old, ClusterState cluster) {
        cluster.nodes().maintenance().forEach((node, maintenance) -> {
            if (old.nodes().maintenance(node).isEmpty()) {
                step.logEvent(
                        Severity.INFO,
                        "maintenance-began",
                        "node entered maintenance node=%s reason=\"%s\" by=\"%s\"",
                        node,
                        maintenance.reason(),
                        maintenance.by());
            }
        });
        old.nodes().maintenance().keySet().stream()
                .filter(node -> cluster.nodes().maintenance(node).isEmpty())
                .forEach(node ->
                        step.logEvent(Severity.INFO, "maintenance-ended", "node left maintenance node=%s", node));
    }

    private static void logGatewayMoves(StepContext step, ClusterState old, ClusterState cluster) {
        for (GatewayId gateway : cluster.gateways()) {
            NodeId from = old.ownerOf(gateway);
            NodeId to = cluster.ownerOf(gateway);
            if (!from.equals(to)) {
                boolean home = to.equals(gateway.home());
                step.logEvent(
                        home ? Severity.INFO : Severity.WARNING,
                        home ? "gateway-returned" : "gateway-moved",
                        "gateway owner changed addresses=%s home=%s from=%s to=%s",
                        cluster.addressesOf(gateway),
                        gateway.home(),
                        from,
                        to);
            }
        }
    }

    private static void logGeneration(StepContext step, PoolGeneration generation) {
        step.logEvent(
                Severity.INFO,
                "generation-committed",
                "generation committed pool=%d generation=%d digest=%s reason=\"%s\"",
                generation.poolId(),
                generation.number(),
                generation.expected(),
                generation.reason());
    }

    public static void onLeadershipChanged(StepContext step, Leadership leadership) {
        if (!leadership.equals(step.log().leadership())) {
            LogState before = step.log();
            step.setLog(before.with(leadership, step.now));
            if (!before.isLeaderless() || !step.log().isLeaderless()) {
                step.logEvent(
                        step.log().isLeaderless() ? Severity.WARNING : Severity.INFO,
                        "leadership-changed",
                        "leadership changed from %s to %s",
                        before.leadership(),
                        leadership);
            }
            Proposals.onLeadershipChanged(step);
            step.resetLeaderTasks();
            step.markDirty();
        }
    }

    public static void onDiskSpeedChanged(StepContext step, DiskLatency latency) {
        DiskLatency before = step.log().health().disk();
        step.setLog(step.log().with(step.log().health().with(latency)));
        step.markDirty();
        if (latency == DiskLatency.NORMAL) {
            step.logEvent(
                    Severity.INFO,
                    "disk-fast",
                    "Raft log disk recovered: every write in the last minute took less than 1 s");
        } else if (latency == DiskLatency.STUCK) {
            step.logEvent(Severity.WARNING, "disk-stuck", "Raft log disk stalled: an entry has waited for 2 s");
        } else if (before == DiskLatency.NORMAL) {
            step.logEvent(Severity.WARNING, "disk-slow", "%s", LogHealth.SLOW_DISK);
        }
    }

    public static void onConditionChanged(StepContext step, LogCondition condition, String detail) {
        step.setLog(step.log().with(step.log().health().with(condition, detail)));
        step.markDirty();
        FindingCode code = NodeConditions.codeOf(condition);
        if (detail.isEmpty()) {
            step.logEvent(Severity.INFO, "log-recovered", "a problem of the Raft log has ended code=%s", code.code());
        } else {
            step.logEvent(Severity.WARNING, "log-degraded", "%s. %s code=%s", detail, code.remedy(), code.code());
        }
    }

    public static void onLogFailed(StepContext step, String reason) {
        step.setLog(step.log().with(step.log().health().failed(reason)));
        step.markDirty();
        step.logEvent(
                Severity.WARNING,
                "log-failed",
                "Raft log failed; the controller is exiting and the switch keeps forwarding: %s",
                reason);
    }

    public static void onBarrierFinished(StepContext step, boolean caughtUp) {
        if (step.log().barrier() == Barrier.OUTDATED) {
            step.setLog(step.log().with(Barrier.NEEDED, step.now));
        } else if (step.log().barrier() == Barrier.PENDING && caughtUp) {
            step.setLog(step.log().with(Barrier.PASSED, step.now));
            logCaughtUp(step);
            step.markDirty();
        } else if (step.log().barrier() == Barrier.PENDING) {
            step.setLog(step.log().with(Barrier.NEEDED, step.now.plus(BARRIER_RETRY)));
        }
    }

    public static void tick(StepContext step) {
        EmptyPoolLog.tick(step);
        boolean lost = barrierInFlight(step)
                && step.now.reached(step.log().barrierRequestedAt().plus(BARRIER_TIMEOUT));
        boolean needed = step.log().barrier() == Barrier.NEEDED
                && step.now.reached(step.log().barrierRequestedAt());
        boolean leaderKnown = !(step.log().leadership() instanceof Leadership.Searching);
        if ((lost || needed) && leaderKnown) {
            step.setLog(step.log().with(Barrier.PENDING, step.now));
            step.emit(new NodeEffect.ReadBarrier());
        }
    }
}
