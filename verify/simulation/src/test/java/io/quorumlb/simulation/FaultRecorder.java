package io.quorumlb.simulation;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.simulation.Condition.OfCluster;
import io.quorumlb.simulation.Condition.OfHost;
import io.quorumlb.simulation.Condition.OfNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Translates the injected faults into {@link Condition}s, at the moment of each change. */
final class FaultRecorder {
    /** The time after a fault in which a node's connection table may still be incomplete. */
    static final Duration RECOVERY = Duration.ofSeconds(10);

    /** The time that a node may need to install what it has missed. */
    static final Duration CATCH_UP = Duration.ofSeconds(5);

    /** The time that an undisturbed node needs to install a commit. */
    static final Duration INSTALLATION = Duration.ofSeconds(1);

    /** The loss at which TCP no longer hides a faulty port from gossip and the Raft log. */
    private static final int HEAVY_LOSS_PERCENT = 30;

    /** The open connections. */
    final List<ExpectedCopies> copies = new ArrayList<>();

    private final World world;
    private final Timeline timeline;
    private final Set<SimNode> departed = new HashSet<>();
    private boolean started;
    private int intermittent;
    private int sharedOutages;
    private int otherSteps;

    FaultRecorder(World world) {
        this.world = world;
        timeline = world.timeline;
    }

    /** Starts with a converged cluster. */
    void start() {
        started = true;
        timeline.commit(world.latest());
        world.onCommit(() -> {
            timeline.commit(world.latest());
            record();
        });
        record();
    }

    /** Returns true if no node has been faulty, switched off or recovering since a time. */
    boolean isUndisturbedSince(long time) {
        return !timeline.since(OfCluster.TROUBLED, time - RECOVERY.toNanos());
    }

    /** Returns the nodes that have been faulty, switched off or recovering since a time. */
    List<SimNode> troubledSince(long time) {
        return world.nodes().stream()
                .filter(node -> timeline.since(OfNode.TROUBLED.of(node), time - RECOVERY.toNanos()))
                .toList();
    }

    /** Records the start (1) or the end (-1) of a step. */
    void onStep(StepKind kind, int count) {
        StepKind.Type type = kind.type();
        sharedOutages += SharedOutage.isOne(kind) ? count : 0;
        otherSteps += SharedOutage.isOne(kind) ? 0 : count;
        timeline.set(OfCluster.SHARED_OUTAGE, sharedOutages > 0);
        timeline.set(OfCluster.OTHER_STEP, otherSteps > 0);
        if (type.isNodeFault()) {
            intermittent += type == StepKind.Type.INTERMITTENT ? count : 0;
            timeline.mark(OfCluster.FAULT_CHANGES);
        }
        record();
    }

    /** Takes the cluster at its word: switching a node off after a confirmed departure excuses nothing. */
    void onDeparture(SimNode node, Departure departure) {
        if (departure.phase() == Departure.Phase.DONE && !timeline.holds(OfNode.TROUBLED.of(node))) {
            departed.add(node);
            copies.forEach(expected -> expected.onDeparture(node));
        }
    }

    /** Examines a node after one of its steps. */
    void onNodeStep(SimNode node) {
        if (timeline.within(OfNode.TROUBLED.of(node), CATCH_UP)
                && node.state().appliedIndex() == world.checks.canon.lastIndex()
                && node.ovs.forwards()
                && !node.ovs.isAltered()
                && RebuildChecks.isSettled(node.state())) {
            timeline.mark(OfNode.CURRENT.of(node));
        }
    }

    /** Must follow every change of a node, a link or a host. */
    void record() {
        if (!started) {
            return;
        }
        copies.forEach(ExpectedCopies::advance);
        Set<NodeId> withoutLog = world.logLinks.troubledNodes(world.nodes());
        Set<NodeId> unheard = world.gossip.troubledNodes(world.nodes());
        unheard.addAll(world.sourceNatLinks.troubledNodes(world.nodes()));
        world.nodes().forEach(node -> recordNode(node, withoutLog.contains(node.id), unheard.contains(node.id)));
        hosts().forEach(this::recordHost);

        List<SimNode> troubled = world.nodes().stream()
                .filter(node -> timeline.holds(OfNode.TROUBLED.of(node)))
                .toList();
        timeline.set(OfCluster.TROUBLED, !troubled.isEmpty());
        timeline.set(OfCluster.FAULT, !departed.containsAll(troubled));
        timeline.set(OfCluster.FAULT_CHANGES, intermittent > 0);
        timeline.set(
                OfCluster.FEW_OBSERVERS,
                world.voters().stream()
                                .filter(node -> votes(node) && !troubled.contains(node))
                                .count()
                        < world.majority());
        timeline.set(OfCluster.NO_QUORUM, !world.majorityCanTalk());
        timeline.set(OfCluster.UNABLE, world.voters().stream().noneMatch(this::canLeadAServingNode));
    }

    private void recordNode(SimNode node, boolean logImpaired, boolean unheard) {
        boolean detached = !isAttached(node);
        int loss = world.ports.lossPercentMax(node);
        boolean congested =
                loss >= HEAVY_LOSS_PERCENT && world.settings.network().flat();
        // Switches send a copy once, while controllers retransmit theirs.
        boolean losesCopies = loss > 0 && !world.settings.network().modes().equals(List.of(Forwarding.SOURCE_NAT));
        boolean stale = logImpaired || congested || !canInstall(node);
        boolean altered = node.ovs.isAltered() || (stale && timeline.within(OfNode.ALTERED.of(node), CATCH_UP));
        boolean notCopying = stale || detached || losesCopies || altered || node.ovs.losesReports();
        boolean troubled = notCopying || unheard || loss > 0 || !reachesAll(node);
        boolean returns = !troubled && timeline.holds(OfNode.TROUBLED.of(node));

        boolean changed = timeline.set(OfNode.TROUBLED.of(node), troubled);
        changed |= timeline.set(OfNode.STALE.of(node), stale);
        changed |= timeline.set(OfNode.SWITCH_STOPPED.of(node), node.ovs.isStopped());
        timeline.set(OfNode.ALTERED.of(node), altered);
        timeline.set(OfNode.NOT_COPYING.of(node), notCopying);
        timeline.set(
                OfNode.DISCONNECTED.of(node),
                !node.ovs.forwards()
                        || detached
                        || losesCopies
                        || altered
                        || (logImpaired && unheard && isPartitioned(node))
                        || (stale && timeline.within(OfNode.DISCONNECTED.of(node), CATCH_UP)));
        for (SimNode peer : world.nodes()) {
            timeline.set(
                    new Condition.Unlinked(node.id, peer.id),
                    world.gossip.isImpaired(node.id, peer.id) || world.sourceNatLinks.isImpaired(node.id, peer.id));
        }
        if (changed && !departed.contains(node)) {
            timeline.mark(OfCluster.FAULT_CHANGES);
        }
        if (returns) {
            departed.remove(node);
        }
    }

    private void recordHost(int host) {
        HealthMonitor monitor = world.settings.monitor();
        boolean lossy = world.ports.lossPercent(world.ports.of(host)) > 0;
        for (SimNode node : world.voters()) {
            // Probes pass the switch on a dedicated link, and on their way to a VIP.
            boolean silent = !world.reaches(node, host)
                    || lossy
                    || world.ports.lossPercentMax(node) > 0
                    || (!node.isWitness() && timeline.holds(OfNode.DISCONNECTED.of(node)));
            timeline.set(new Condition.ProbeFails(node.id, host, true), silent);
            timeline.set(
                    new Condition.ProbeFails(node.id, host, false),
                    silent || !world.hosts.sound(List.of(node.id), host, monitor));
        }
        world.forwarders()
                .forEach(node -> timeline.set(
                        new Condition.Banned(node.id, host),
                        world.bans.find(host, node.id).isPresent()));
        timeline.set(OfHost.BANS_ALL.of(host), bansAll(host));
        timeline.set(
                OfHost.SILENT.of(host), lossy || world.nodes().stream().anyMatch(node -> !world.reaches(node, host)));
        boolean serving = nodesAtSpine().anyMatch(node -> world.hosts.accepts(node.id, host, monitor));
        timeline.set(OfHost.SERVING.of(host), serving);
        timeline.set(OfHost.STOPPED.of(host), !serving);
    }

    private boolean bansAll(int host) {
        List<SimNode> admitted = world.forwarders().stream()
                .filter(node -> !timeline.within(new Condition.Banned(node.id, host), SimBans.REMEMBERED))
                .toList();
        return admitted.size() < world.forwarders().size()
                && admitted.stream()
                        .allMatch(node -> timeline.holds(OfNode.TROUBLED.of(node))
                                || !world.latest().nodes().isForwarding(node.id)
                                || !world.latest().nodes().members().containsKey(node.id));
    }

    private boolean canLeadAServingNode(SimNode leader) {
        List<SimNode> linked = world.nodes().stream()
                .filter(node ->
                        !world.logLinks.isImpaired(leader.id, node.id) && !world.gossip.isImpaired(leader.id, node.id))
                .toList();
        return votes(leader)
                && linked.stream().filter(this::votes).count() >= world.majority()
                && linked.stream().anyMatch(this::canServe);
    }

    private boolean votes(SimNode node) {
        ClusterNode member = world.latest().nodes().members().get(node.id);
        return node.acting()
                && world.log.votes(node)
                && !world.log.isStuck(node)
                && member != null
                && member.role() == VotingRole.VOTER;
    }

    boolean canServe(SimNode node) {
        return !node.isWitness()
                && canInstall(node)
                && isAttached(node)
                && reachesAll(node)
                && world.latest().nodes().maintenance(node.id).isEmpty();
    }

    private boolean canInstall(SimNode node) {
        return node.acting() && !world.log.isStuck(node) && node.ovs.isSound();
    }

    private boolean isPartitioned(SimNode node) {
        return world.forwarders().stream()
                .anyMatch(peer -> !world.lan.connected(node.id, peer.id) || !world.lan.connected(peer.id, node.id));
    }

    private boolean isAttached(SimNode node) {
        return world.topology.networks().stream().allMatch(network -> world.lan.isAttached(node.id, network));
    }

    /** Returns true if the node reaches the router, and each host that any node reaches. */
    private boolean reachesAll(SimNode node) {
        return node.bird.isEstablished()
                && world.racks.reachesSpine(node.id)
                && hosts().allMatch(host ->
                        world.reaches(node, host) || nodesAtSpine().noneMatch(other -> world.reaches(other, host)));
    }

    /** A host that only a rack without clients reaches is as good as dead. */
    private Stream<SimNode> nodesAtSpine() {
        return world.nodes().stream().filter(node -> world.racks.reachesSpine(node.id));
    }

    private static IntStream hosts() {
        return IntStream.rangeClosed(1, WorldSettings.HOSTS_MAX);
    }
}
