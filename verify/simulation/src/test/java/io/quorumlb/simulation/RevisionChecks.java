package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.RevisionScope;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the revisions that nodes report as verified, and the waits that succeed, with the switches' flows. */
final class RevisionChecks {
    private static final int LISTENER_TABLE = 8;
    private static final long OBJECT_MASK = 0xff_ffff;

    private final World world;
    private final CommittedHistory history;
    private final SortedMap<NodeId, VerifiedRevision> reported = new TreeMap<>();

    /** The wait in progress at each node. When it ends, the next one begins with the node's latest revision. */
    private final SortedMap<NodeId, Wait> waits = new TreeMap<>();

    /** A wait for a revision, with the pools that are not verified yet. */
    private record Wait(long revision, SortedSet<Integer> pools) {}

    RevisionChecks(World world, CommittedHistory history) {
        this.world = world;
        this.history = history;
    }

    /** Checks a node after one of its steps. */
    void stepped(SimNode node) {
        VerifiedRevision verified = node.state().datapath().revisions().verified();
        if (!verified.equals(reported.put(node.id, verified))) {
            for (int pool : node.state().cluster().model().pools().keySet()) {
                require(node, pool, verified.of(pool), 0, node.id + " reports");
            }
        }
        continueWait(node);
    }

    /** Evaluates the conditions of {@code WaitForGeneration}, whose handler would block the simulation. */
    private void continueWait(SimNode observer) {
        NodeState state = observer.state();
        ClusterState cluster = state.cluster();
        Wait wait = waits.get(observer.id);
        if (wait == null || (wait.pools.isEmpty() && wait.revision != cluster.revision())) {
            wait = new Wait(cluster.revision(), RevisionScope.pools(cluster, cluster.revision()));
            waits.put(observer.id, wait);
        }
        long revision = wait.revision;
        wait.pools.removeIf(pool -> !cluster.model().pools().containsKey(pool) || succeeds(observer, pool, revision));
    }

    private boolean succeeds(SimNode observer, int pool, long revision) {
        NodeState state = observer.state();
        long generation = state.cluster().generationNumber(pool);
        GenerationVerification result =
                GenerationVerifications.of(state, pool, generation, world.mischief.awaited(revision), observer.now());
        if (!result.complete() || !GenerationVerifications.settled(state, pool, revision, observer.now())) {
            return false;
        }
        world.nodes().stream()
                .filter(node -> result.verifiedBy().contains(node.id))
                .forEach(node -> require(node, pool, revision, generation, "a wait at " + observer.id + " returns"));
        return true;
    }

    private void require(SimNode node, int pool, long revision, long generation, String claim) {
        // No report can reflect damage at once.
        if (revision == 0
                || node.ovs.wasDamagedWithin(StatusChecks.STALENESS_MAX)
                || !history.latest().model().pools().containsKey(pool)) {
            return;
        }
        List<ClusterState> candidates = history.since(revision);
        List<Flow> flows = node.ovs.flows();
        long oldest = Math.max(generation, candidates.getFirst().generationNumber(pool));
        Optional<String> mismatch = tableMismatch(flows, pool, oldest);
        if (mismatch.isEmpty()
                && candidates.stream()
                        .allMatch(state -> listenerMismatch(node, flows, state.model(), pool)
                                .isPresent())) {
            mismatch = listenerMismatch(node, flows, candidates.getFirst().model(), pool);
        }
        mismatch.ifPresent(fact -> {
            throw new InvariantViolation(
                    Invariant.VERIFIED_REVISION_IS_INSTALLED,
                    "%s revision %d of pool %d as verified, but the switch of %s %s"
                            .formatted(claim, revision, pool, node.id, fact));
        });
    }

    private static Optional<String> tableMismatch(List<Flow> flows, int pool, long oldest) {
        long installed = SwitchChecks.generations(flows).getOrDefault(pool, 0L);
        return installed >= oldest
                ? Optional.empty()
                : Optional.of("has generation %d instead of %d".formatted(installed, oldest));
    }

    private Optional<String> listenerMismatch(SimNode node, List<Flow> flows, Model model, int pool) {
        SortedSet<Integer> installed = new TreeSet<>();
        SortedMap<Integer, Integer> rates = new TreeMap<>();
        SortedMap<Integer, Integer> clientRates = new TreeMap<>();
        for (Flow flow : flows) {
            int id = (int) (flow.cookie() & OBJECT_MASK);
            if (flow.key().table() == LISTENER_TABLE && Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER)) {
                installed.add(id);
                if (Cookie.pool(flow.cookie()) == pool && !model.listeners().containsKey(id)) {
                    return Optional.of("has listener %d, which is not configured".formatted(id));
                }
            } else if (Cookie.isKind(flow.cookie(), Cookie.Kind.CONNECTION_RATE)) {
                node.ovs.meterRates(flow).forEach(rate -> rates.put(id, rate));
            } else if (Cookie.isKind(flow.cookie(), Cookie.Kind.CLIENT_RATE)) {
                node.ovs.clientRate(flow).forEach(rate -> clientRates.put(id, rate));
            }
        }
        for (Listener listener : model.listenersOf(pool)) {
            if (!installed.contains(listener.id())) {
                return Optional.of("has no flow of listener " + listener.name());
            }
            if (rates.getOrDefault(listener.id(), 0) != listener.connectionRate()
                    || clientRates.getOrDefault(listener.id(), 0) != listener.clientConnectionRate()) {
                return Optional.of("has another connection rate for listener " + listener.name());
            }
            if (needsFilter(model, listener.vip()) && !node.ovs.redirected().contains(listener.vip())) {
                return Optional.of("receives no packet for VIP " + listener.vip());
            }
        }
        return Optional.empty();
    }

    /** The filter of a deleted VIP goes before its flows. */
    private boolean needsFilter(Model model, IpAddress vip) {
        return world.settings.network().flat()
                && model.ownedVips().containsKey(vip)
                && history.latest().model().ownedVips().containsKey(vip);
    }
}
