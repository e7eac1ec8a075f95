package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.generation.HandoverGroup;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.install.state.HandoverWatchState;
import io.quorumlb.node.core.install.state.HandoverWatchState.Progress;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds out whether the switch has installed each handover of the connection table, and whether it still diverts
 * packets. Silence counts only while the controller observes it: a change, a controller restart and an unreadable
 * switch all start it again. A node that is out of traffic diverts nothing, whatever the state of its switch.
 * A faulty node stays in traffic unless a peer can take over.
 */
public final class HandoverWatch {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The switch updates its flow counters late, and the timeouts are lower bounds. */
    private static final Duration COUNTER_DELAY = Duration.ofSeconds(2);

    private final StepContext step;
    private final ClusterState cluster;

    private final SortedMap<Integer, ServedListener> verifiedListeners;
    private final boolean inTraffic;

    private HandoverWatch(StepContext step) {
        this.step = step;
        this.cluster = step.log().cluster();

        this.verifiedListeners = cluster.handovers().listeners().isEmpty()
                ? new TreeMap<>()
                : step.datapath().comparison().verifiedListeners();
        this.inTraffic = cluster.nodes().isForwarding(step.settings().self())
                && (step.state().ready() || !new TablePeers(step).canTakeTraffic());
    }

    public static void tick(StepContext step) {
        HandoverWatchState known = step.datapath().handovers();
        IdMap<PoolHandover> running = step.log().cluster().handovers().pools();
        if (running.isEmpty() && known.pools().isEmpty()) {
            return;
        }
        var inputs = DecisionInputs.of(running, step.datapath().comparison());
        boolean periodic = step.now.reached(known.nextCheck());
        if (inputs.isSameAs(known.inputs()) && !periodic) {
            return;
        }
        SortedSet<Integer> pools = new TreeSet<>(running.changedSince(known.running()));
        boolean all = periodic || step.datapath().snapshot().isEmpty();
        pools.addAll(all ? running.keySet() : known.uninstalled());
        IdMap<Progress> next = pools.isEmpty() ? known.pools() : new HandoverWatch(step).check(known.pools(), pools);
        pools.removeIf(pool -> next.find(pool).map(Progress::installed).orElse(!running.containsKey(pool)));
        step.setHandoverWatch(
                new HandoverWatchState(next, running, pools, inputs, all ? step.now.plus(PERIOD) : known.nextCheck()));
    }

    /** Returns the progress with that of the given pools and their groups updated. */
    private IdMap<Progress> check(IdMap<Progress> known, SortedSet<Integer> pools) {
        IdMap<Progress> next = known;
        SortedSet<Integer> ended = new TreeSet<>(pools);
        for (HandoverGroup group : HandoverGroup.of(cluster, pools)) {
            Duration timeout = group.timeout(cluster).plus(COUNTER_DELAY);
            for (int pool : group.pools()) {
                PoolHandover handover = cluster.handovers().pools().get(pool);
                if (handover != null) {
                    Progress progress = check(pool, handover, known.find(pool), timeout);
                    next = progress.equals(known.get(pool)) ? next : next.with(pool, progress);
                    ended.remove(pool);
                }
            }
        }
        for (int pool : ended) {
            next = next.without(pool);
        }
        return next;
    }

    private Progress check(int pool, PoolHandover handover, Optional<Progress> known, Duration timeout) {
        Progress last = known.filter(progress -> progress.revision() == handover.revision())
                .orElseGet(() -> new Progress(handover.revision(), false, step.now, false));
        boolean installed = last.installed() || (isInstalled(pool, handover) && hasListeners(pool));
        boolean readable = step.datapath().snapshot().isPresent();
        MonotonicTime activeAt = inTraffic && !(last.installed() && readable)
                ? step.now
                : Optional.ofNullable(step.counters().olderActiveAt().get(pool))
                        .filter(diverted -> diverted.reached(last.activeAt()))
                        .orElse(last.activeAt());
        MonotonicTime observedUntil = readable ? step.datapath().dump().at() : step.now;
        boolean quiet = observedUntil.reached(activeAt.plus(timeout));
        // The leader waits for both.
        step.markDirtyIf(installed != last.installed() || quiet != last.quiet());
        return new Progress(handover.revision(), installed, activeAt, quiet);
    }

    /** Returns true if the switch tracks the pool's listeners that are in a handover, except quarantined ones. */
    private boolean hasListeners(int pool) {
        return cluster.listenersReaching(pool).stream()
                .filter(listener -> cluster.handovers().listeners().containsKey(listener.id())
                        && step.datapath()
                                .quarantine()
                                .of(Defect.Scope.LISTENER, listener.id())
                                .isEmpty())
                .allMatch(
                        listener -> SwitchIntents.served(step, listener).equals(verifiedListeners.get(listener.id())));
    }

    private boolean isInstalled(int pool, PoolHandover handover) {
        long generation = cluster.generationNumber(pool);
        return generation == 0
                || step.datapath()
                        .comparison()
                        .verifiedPool(pool)
                        .filter(served -> served.generation() == generation)
                        .map(ServedPool::tracking)
                        .filter(tracking -> tracking.epoch() == handover.epoch()
                                && tracking.previousOwners().equals(handover.previousOwners())
                                && tracking.failOpenOwners().equals(handover.failOpenOwners()))
                        .isPresent();
    }
}
