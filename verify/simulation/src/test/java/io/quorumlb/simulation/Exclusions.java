package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.PoolStart;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Decides which connections the guarantee does not cover. It uses only the injected faults and the committed
 * configuration, never a node's opinion of itself.
 */
final class Exclusions {
    /** The time after a fault in which the node's table may still be incomplete. */
    static final Duration RECOVERY = Duration.ofSeconds(10);

    /** The time that a node may need to install what it missed while it was cut off. */
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    /** The time that an undisturbed node needs to install a commit. */
    private static final Duration INSTALLATION = Duration.ofSeconds(1);

    /** The time for which a failed probe can contribute to a verdict. */
    private static final Duration EVIDENCE = Duration.ofSeconds(6);

    /** The time in which the other nodes take over the addresses of a stopped switch. */
    private static final Duration FAILOVER = Duration.ofSeconds(4);

    /** The time in which the switches follow a new MAC address. */
    private static final Duration MAC_UPDATE = Duration.ofSeconds(2);

    /** The time in which traffic leaves a stale node for a better one. */
    private static final Duration REPLACEMENT = Duration.ofSeconds(10);

    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** The reasons for which a connection may break. */
    enum Reason {
        /** Its member had a fault, and a committed generation took that member out. */
        MEMBER_FAILED,
        /** A fence was committed, which must end the connection; see {@link PinnedClients}. */
        PRIMARY_CHANGED,
        /** An operator deleted a member that took no new connections, which ends a drain, or removed a source address. */
        CUT_BY_OPERATOR,
        IDLE_TIMEOUT,
        /** A packet passed a node that had missed a change or was cut off from the other switches. */
        NODE_CUT_OFF,
        /** A switch lost or missed entries that the connection may need, and another node had a fault too. */
        SECOND_FAILURE,
        MODE_CHANGED,
        /** Its pool was recovering from an outage, and spread its UDP flows over the members that returned. */
        POOL_REFILLED,
        /** It needed a copy that a fault, or a change of its node during the handshake, had prevented. */
        UNPROTECTED
    }

    /** A condition of the world, of which the last occurrence is recorded. */
    private sealed interface Condition {
        record Troubled(NodeId node) implements Condition {}

        record WithoutLog(NodeId node) implements Condition {}

        /** The node may receive the Raft log, or no other node may be able to take its traffic. */
        record MayKeepTraffic(NodeId node) implements Condition {}

        record WithoutCopies(NodeId node) implements Condition {}

        record Altered(NodeId node) implements Condition {}

        /** The switch has lost or missed entries, and its node has not been free of faults since. */
        record Gap(NodeId node) implements Condition {}

        /** The switch keeps its connections, but the controller cannot exchange their copies. */
        record Isolated(NodeId node) implements Condition {}

        record Replicating(NodeId node) implements Condition {}

        record Forwarding(NodeId node) implements Condition {}

        record ProbeFails(NodeId node, int host) implements Condition {}

        record NoResponse(NodeId node, int host) implements Condition {}

        /** The host itself is silent, whatever the node's switch does. */
        record Silent(NodeId node, int host) implements Condition {}

        record MacChanged(int host) implements Condition {}

        record Unhealthy(int host) implements Condition {}

        /** The host is unhealthy in a way that ends its TCP connections. */
        record Lost(int host) implements Condition {}

        /** A committed generation gives the host no new connections. */
        record Ineligible(int host) implements Condition {}

        /** The pool has a single primary, and it is not this host. */
        record NotPrimary(int host) implements Condition {}

        record Empty(int pool) implements Condition {}

        /** Another member has joined the host in a pool that was empty shortly before. */
        record Joined(int host) implements Condition {}

        record DeletedAfterDrain(int host) implements Condition {}

        record SourceRemoved(IpAddress address) implements Condition {}

        enum Cluster implements Condition {
            CHANGE,
            /** A node has a fault. */
            FAULT,
            /** A node has a fault, other than a switch that has long been stopped. */
            UNSETTLED,
            /** Two nodes have faults. */
            SECOND_FAILURE,
            /** Two nodes have faults, and a switch has a gap. */
            ENTRIES_AT_RISK,
            MODE_CHANGE
        }
    }

    /** The moment at which a switch stopped forwarding, and the last one at which its controller replicated. */
    private record Loss(NodeId node, long at, long replicatedAt) {}

    private final World world;
    private final List<Loss> losses = new ArrayList<>();
    private final Map<Condition, Long> lastSeen = new HashMap<>();
    /** For each node that is or lately was without the log, when that began. */
    private final Map<NodeId, Long> withoutLogSince = new HashMap<>();

    private final Map<Integer, MacAddress> macs = new HashMap<>();

    private final Map<Integer, List<TableMember>> eligibleByPool = new HashMap<>();
    private ClusterState committed;
    private long committedIndex;

    Exclusions(World world) {
        this.world = world;
        this.committed = world.checks.canon.latest();
    }

    /** Samples the world from now on. */
    void watch() {
        committedIndex = world.checks.canon.lastIndex();
        samplePeriodically();
    }

    private void samplePeriodically() {
        sample();
        world.scheduler.after(PERIOD, this::samplePeriodically);
    }

    private void sample() {
        sampleLog();
        sampleGenerations();
        SortedSet<NodeId> cutOff = world.logLinks.troubledNodes(world.nodes());
        SortedSet<NodeId> unheard = world.gossip.troubledNodes(world.nodes());
        unheard.addAll(world.sourceNatLinks.troubledNodes(world.nodes()));
        for (SimNode node : world.nodes()) {
            boolean withoutLog = !node.acting() || cutOff.contains(node.id) || node.ovs.wasTroubledWithin(PERIOD);
            boolean troubled = withoutLog || unheard.contains(node.id) || node.ovs.losesReports();
            note(new Condition.Troubled(node.id), troubled);
            note(new Condition.MayKeepTraffic(node.id), mayReceiveLog(node) || !hasBetterPeers(node));
            sampleReplication(node, troubled);
            note(new Condition.Altered(node.id), node.ovs.isAltered());
            var gap = new Condition.Gap(node.id);
            note(
                    gap,
                    !node.ovs.hasForwardedFor(PERIOD)
                            || node.ovs.isAltered()
                            || isDisconnected(node)
                            || (troubled && within(gap, RECOVERY)));
            if (node.ovs.wasStoppedWithin(PERIOD)) {
                // An empty switch has no outdated flows.
                withoutLogSince.remove(node.id);
            } else if (withoutLog) {
                withoutLogSince.putIfAbsent(node.id, world.now());
                note(new Condition.WithoutLog(node.id), true);
            } else if (!within(new Condition.WithoutLog(node.id), CATCH_UP)) {
                withoutLogSince.remove(node.id);
            }
            note(
                    new Condition.WithoutCopies(node.id),
                    node.ovs.isAltered() || (cutOff.contains(node.id) && isDisconnected(node)));
        }
        note(
                Condition.Cluster.SECOND_FAILURE,
                world.nodes().stream()
                                .filter(node -> within(new Condition.Troubled(node.id), RECOVERY))
                                .count()
                        > 1);
        note(
                Condition.Cluster.ENTRIES_AT_RISK,
                within(Condition.Cluster.SECOND_FAILURE, Duration.ZERO)
                        && world.forwarders().stream().anyMatch(node -> within(new Condition.Gap(node.id), RECOVERY)));
        for (int host = 1; host <= WorldSettings.HOSTS_MAX; host++) {
            sampleHost(host);
        }
    }

    private boolean mayReceiveLog(SimNode node) {
        return node.acting()
                && world.voters().stream()
                        .anyMatch(peer -> !peer.equals(node) && !world.logLinks.cut(peer.id, node.id));
    }

    private boolean hasBetterPeers(SimNode node) {
        return !within(Condition.Cluster.SECOND_FAILURE, PERIOD)
                && world.forwarders().stream()
                        .filter(peer -> !peer.equals(node))
                        .allMatch(peer -> committed.nodes().isForwarding(peer.id) && peer.bird.isEstablished());
    }

    private void sampleReplication(SimNode node, boolean troubled) {
        var forwarding = new Condition.Forwarding(node.id);
        var replicating = new Condition.Replicating(node.id);
        var isolated = new Condition.Isolated(node.id);
        boolean forwards = node.ovs.hasForwardedFor(PERIOD) && !isDisconnected(node);
        if (!forwards && within(forwarding, PERIOD)) {
            losses.add(new Loss(node.id, world.now(), lastSeen.getOrDefault(replicating, NEVER)));
        }
        note(forwarding, forwards);
        if (node.ovs.wasStoppedWithin(PERIOD.multipliedBy(2))) {
            // An empty switch is filled before it gets traffic.
            lastSeen.remove(isolated);
        } else {
            note(isolated, troubled);
        }
        note(replicating, !within(isolated, CATCH_UP));
        note(Condition.Cluster.FAULT, troubled);
        note(
                Condition.Cluster.UNSETTLED,
                troubled && (within(forwarding, FAILOVER) || !node.ovs.wasStoppedWithin(Duration.ZERO)));
    }

    /** Returns true if no node has had a fault since a time, nor was recovering from one. */
    boolean isUndisturbedSince(long nanos) {
        return !since(Condition.Cluster.FAULT, nanos - RECOVERY.toNanos());
    }

    /** Returns true if a node has had a fault since a time. */
    boolean hadFaultSince(long nanos) {
        return since(Condition.Cluster.FAULT, nanos);
    }

    /** Returns true if a fault may have ended a node's lease for the primary, which stalls its connections. */
    boolean mayLackLease() {
        return isSinglePrimary(committed) && !isUndisturbedSince(world.now());
    }

    /** Returns true if every node must forward to the primary, because none has had a fault lately. */
    boolean mustHoldLease() {
        if (PrimaryScenario.admittedHost(world.checks.canon.latest()).isEmpty()) {
            return false;
        }
        refresh();
        return isUndisturbedSince(world.now());
    }

    /** Returns true if another program has changed a node's flows, which may not be repaired yet. */
    boolean wasAltered(SimNode node) {
        return node.ovs.isAltered() || within(new Condition.Altered(node.id), CATCH_UP);
    }

    /** Returns true if each node has been either undisturbed or failed over since a time. */
    boolean isSettledSince(long nanos) {
        return !since(
                Condition.Cluster.UNSETTLED,
                nanos
                        - (world.forwarders().stream().allMatch(node -> node.ovs.forwards()) ? RECOVERY : INSTALLATION)
                                .toNanos());
    }

    boolean hadSecondFailureSince(long nanos) {
        return since(Condition.Cluster.SECOND_FAILURE, nanos - INSTALLATION.toNanos());
    }

    /** Returns true if a pool's forwarding mode has changed lately. */
    boolean hasChangedMode() {
        return within(Condition.Cluster.MODE_CHANGE, CATCH_UP);
    }

    /** Returns true if a host has failed to respond to some node since about a time. */
    boolean wasSilentSince(int host, long nanos) {
        return world.nodes().stream()
                .anyMatch(node -> since(new Condition.Silent(node.id, host), nanos - INSTALLATION.toNanos()));
    }

    /** Returns true if a node's controller could exchange copies at some moment since a time. */
    boolean hasReplicatedSince(SimNode node, long nanos) {
        return since(new Condition.Replicating(node.id), nanos - PERIOD.toNanos());
    }

    /** Returns true if a node's switch was lost after a connection's handshake, and before it had to be copied. */
    boolean wasLostBeforeReplicating(SimNode node, long handshakeAt, long copiedAt) {
        return losses.stream()
                .anyMatch(loss -> loss.node.equals(node.id)
                        && loss.at >= handshakeAt - PERIOD.toNanos()
                        && Math.min(loss.at, loss.replicatedAt + PERIOD.toNanos()) < copiedAt);
    }

    private boolean isDisconnected(SimNode node) {
        return world.nodes().stream()
                .anyMatch(other -> !world.lan.connected(node.id, other.id) || !world.lan.connected(other.id, node.id));
    }

    private void sampleHost(int host) {
        int failing = 0;
        int silent = 0;
        List<SimNode> voters = world.voters();
        boolean misdirected = sampleMac(host);
        for (SimNode node : world.nodes()) {
            boolean blocked = !node.isWitness()
                    && (!node.ovs.carriesOwnTraffic(world.topology.segmentOf(host)) || !node.ovs.forwards());
            var fails = new Condition.ProbeFails(node.id, host);
            var noResponse = new Condition.NoResponse(node.id, host);
            note(fails, blocked || misdirected || !world.hosts.sound(List.of(node.id), host, world.settings.monitor()));
            boolean responds = world.hosts.responds(node.id, host, world.settings.monitor());
            note(new Condition.Silent(node.id, host), !responds);
            note(noResponse, blocked || !responds);
            failing += voters.contains(node) && within(fails, EVIDENCE) ? 1 : 0;
            silent += voters.contains(node) && within(noResponse, EVIDENCE) ? 1 : 0;
        }
        boolean heldDown = members(committed.model(), host)
                .anyMatch(member -> committed.heldHealth(member.id()).equals(Optional.of(Health.DOWN)));
        boolean unhealthy = heldDown || failing >= world.majority();
        note(new Condition.Unhealthy(host), unhealthy);
        boolean resets = members(committed.model(), host)
                .flatMap(member -> committed.model().pools().find(member.poolId()).stream())
                .anyMatch(pool -> pool.onFailure() == OnFailure.RESET);
        note(
                new Condition.Lost(host),
                heldDown || silent >= world.majority() || (resets && within(new Condition.Unhealthy(host), damping())));
    }

    /** Returns true if the probes of the host's VIPs, which pass the switch, may go to its previous MAC address. */
    private boolean sampleMac(int host) {
        MacAddress mac = world.hosts.mac(host);
        MacAddress before = macs.put(host, mac);
        var changed = new Condition.MacChanged(host);
        note(changed, before != null && !before.equals(mac));
        Model model = committed.model();
        return within(changed, MAC_UPDATE)
                && !world.topology.isRouted(host)
                && members(model, host)
                        .anyMatch(member -> model.forwardingOf(member.poolId()).returnsDirectly());
    }

    /** Returns how long a member that has recovered may still count as failed. */
    private Duration damping() {
        return ConvergenceBound.flapping(world.settings.guards().flapping());
    }

    private Stream<Member> members(Model model, int host) {
        return model.members().values().stream().filter(member -> member.key().equals(world.topology.key(host)));
    }

    private void sampleLog() {
        ClusterState before = committed;
        committed = world.checks.canon.latest();
        if (before.equals(committed)) {
            return;
        }
        note(
                Condition.Cluster.CHANGE,
                before.revision() != committed.revision()
                        || !before.history().equals(committed.history())
                        || !before.handovers().equals(committed.handovers())
                        || before.slotFunction() != committed.slotFunction());
        Model model = committed.model();
        for (Member member : before.model().members().values()) {
            boolean deleted = !member.retired()
                    && model.members()
                            .find(member.id())
                            .filter(it -> !it.retired())
                            .isEmpty();
            note(
                    new Condition.DeletedAfterDrain(
                            SimTopology.host(member.key().ipv4().orElseThrow())),
                    deleted && !(member.acceptsTraffic() && isEligible(before, member)));
        }
        Set<IpAddress> sources = Set.copyOf(sources(model).toList());
        sources(before.model())
                .forEach(address -> note(new Condition.SourceRemoved(address), !sources.contains(address)));
        note(
                Condition.Cluster.MODE_CHANGE,
                before.model().pools().values().stream()
                        .anyMatch(pool -> model.forwardingOf(pool.id()) != pool.forwarding()));
    }

    /** Reads every commit, because a generation may last for less than a period. */
    private void sampleGenerations() {
        for (long index = committedIndex; index <= world.checks.canon.lastIndex(); index++) {
            ClusterState state = world.checks.canon.at(index);
            // Some indexes have no state.
            for (int host = 1; host <= WorldSettings.HOSTS_MAX && state.revision() > 0; host++) {
                List<Boolean> eligible = members(state.model(), host)
                        .map(member -> isEligible(state, member))
                        .toList();
                note(new Condition.Ineligible(host), eligible.isEmpty() || eligible.contains(false));
                note(new Condition.NotPrimary(host), isSinglePrimary(state) && !eligible.contains(true));
            }
            state.model().pools().values().forEach(pool -> sampleRefill(state, pool));
            committedIndex = index;
        }
    }

    private void sampleRefill(ClusterState state, Pool pool) {
        List<TableMember> eligible =
                state.generation(pool.id()).map(PoolGeneration::eligible).orElse(List.of());
        List<TableMember> before = eligibleByPool.put(pool.id(), eligible);
        var empty = new Condition.Empty(pool.id());
        note(empty, eligible.isEmpty());
        if (before != null
                && eligible.size() > before.size()
                && !remembersFlows(state, pool)
                && within(empty, PoolStart.length(pool).plus(PERIOD))) {
            before.forEach(member -> note(
                    new Condition.Joined(SimTopology.host(member.key().ipv4().orElseThrow())), true));
        }
    }

    private static boolean remembersFlows(ClusterState state, Pool pool) {
        return state.supports(Feature.AFFINITY_HANDOVER)
                && state.listenersReaching(pool.id()).stream()
                        .filter(listener -> listener.traffic().transport().orElse(Protocol.UDP) == Protocol.UDP)
                        .allMatch(listener -> listener.affinity() == Affinity.REMEMBERED);
    }

    /** Returns true if a pool has taken slots from a host since about a time, to recover from an outage. */
    boolean wasRefilledSince(int host, long nanos) {
        return since(new Condition.Joined(host), nanos - INSTALLATION.toNanos());
    }

    private static boolean isSinglePrimary(ClusterState state) {
        return state.model().pool(SimTopology.POOL).filter(Pool::singlePrimary).isPresent();
    }

    private static boolean isEligible(ClusterState state, Member member) {
        return state.generation(member.poolId()).stream()
                .flatMap(generation -> generation.eligible().stream())
                .anyMatch(eligible -> eligible.id() == member.id());
    }

    private static Stream<IpAddress> sources(Model model) {
        return model.segments().values().stream().flatMap(segment -> segment.allSources().stream());
    }

    private void note(Condition condition, boolean holds) {
        if (holds) {
            lastSeen.put(condition, world.now());
        }
    }

    private boolean since(Condition condition, long nanos) {
        return lastSeen.getOrDefault(condition, NEVER) >= nanos;
    }

    private boolean within(Condition condition, Duration time) {
        return since(condition, world.now() - time.toNanos());
    }

    /** Returns true if the guarantee does not cover the packets that pass the node now. */
    boolean isCutOff(SimNode node) {
        Long begun = withoutLogSince.get(node.id);
        return (begun != null
                        && within(new Condition.MayKeepTraffic(node.id), REPLACEMENT)
                        && since(Condition.Cluster.CHANGE, begun - INSTALLATION.toNanos()))
                || within(new Condition.WithoutCopies(node.id), CATCH_UP)
                || isDisconnected(node);
    }

    /** Ends the after-effects of earlier faults. Every node must have converged, and no connection may be open. */
    void forgetFaults() {
        withoutLogSince.clear();
        lastSeen.keySet()
                .removeIf(condition -> condition instanceof Condition.Gap
                        || condition instanceof Condition.WithoutCopies
                        || condition == Condition.Cluster.ENTRIES_AT_RISK);
    }

    /** Brings the samples up to date, for a verdict on a connection that has just broken. */
    void refresh() {
        sample();
    }

    /**
     * Returns the reason for which a connection may have broken by now; empty if the guarantee covers it.
     *
     * @param openedAt the time of its first packet
     * @param source its source address as its member sees it
     * @param endsWithHealth true for a UDP flow or a client's affinity, which any failed check ends
     * @param tracked true if it depends on an entry in the switches
     */
    Optional<Reason> find(long openedAt, int host, IpAddress source, boolean endsWithHealth, boolean tracked) {
        long from = openedAt - INSTALLATION.toNanos();
        if (since(new Condition.NotPrimary(host), from)) {
            return Optional.of(Reason.PRIMARY_CHANGED);
        }
        Condition failure = endsWithHealth ? new Condition.Unhealthy(host) : new Condition.Lost(host);
        if (since(failure, from - damping().toNanos()) && since(new Condition.Ineligible(host), from)) {
            return Optional.of(Reason.MEMBER_FAILED);
        }
        if (since(new Condition.DeletedAfterDrain(host), from) || since(new Condition.SourceRemoved(source), from)) {
            return Optional.of(Reason.CUT_BY_OPERATOR);
        }
        if (since(Condition.Cluster.MODE_CHANGE, from)) {
            return Optional.of(Reason.MODE_CHANGED);
        }
        return tracked && since(Condition.Cluster.ENTRIES_AT_RISK, from)
                ? Optional.of(Reason.SECOND_FAILURE)
                : Optional.empty();
    }
}
