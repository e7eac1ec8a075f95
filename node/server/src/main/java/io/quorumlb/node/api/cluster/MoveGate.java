package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.path.FreshChecks;
import io.quorumlb.node.core.path.FreshResults;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Rejects an operator's move unless its targets pass {@linkplain FreshChecks fresh path checks}. Thread-safe. */
public final class MoveGate {
    private final StateWatch watch;
    private final Consumer<NodeEvent> loop;
    private final Supplier<MonotonicTime> clock;

    /** The last request that outlasted its call. A retry resumes it, so that slow checks can finish. */
    private final AtomicReference<Optional<NodeEvent.PathChecksRequested>> unfinished =
            new AtomicReference<>(Optional.empty());

    /** @param loop delivers an event to this node's loop */
    public MoveGate(StateWatch watch, Consumer<NodeEvent> loop, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Returns once the other nodes have shown that they can take a node's traffic, or at once if it has none.
     *
     * @param field the request's field that names the node
     */
    public void requireSuccessors(String field, NodeId node) throws InterruptedException {
        NodeState state = watch.current();
        SortedSet<Integer> all = new TreeSet<>();
        if (NodeRanking.of(state, clock.get()).rank(node).obstacle().isPresent()
                || !FreshChecks.apply(state.cluster(), all)) {
            return;
        }
        long request = await(all);
        Optional<String> objection =
                new FreshResults(watch.current(), request, all, clock.get()).objectionToDeparture(node);
        if (objection.isPresent()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.LIMIT,
                    field,
                    "%1$s cannot leave: %2$s. See 'lbctl doctor' and retry. To proceed anyway, run 'lbctl node maintenance on %1$s --force'"
                            .formatted(node, objection.get())));
        }
    }

    /**
     * Returns the new owners of some VIPs, once these have passed.
     *
     * @param planner chooses them from the current state, before and after the checks
     */
    SortedMap<IpAddress, NodeId> requireTargets(Supplier<SortedMap<IpAddress, NodeId>> planner)
            throws InterruptedException {
        SortedMap<IpAddress, NodeId> moves = planner.get();
        var cluster = watch.current().cluster();
        SortedSet<Integer> pools = FreshChecks.poolsOf(
                cluster,
                moves.keySet().stream()
                        .filter(vip -> !Vips.owner(cluster, vip).equals(Optional.ofNullable(moves.get(vip))))
                        .toList());
        if (pools.isEmpty() || !FreshChecks.apply(cluster, pools)) {
            return moves;
        }
        long request = await(pools);
        SortedMap<IpAddress, NodeId> checked = planner.get();
        NodeState state = watch.current();
        checked.forEach((vip, target) -> {
            var results =
                    new FreshResults(state, request, FreshChecks.poolsOf(state.cluster(), List.of(vip)), clock.get());
            Optional<String> objection =
                    Vips.owner(state.cluster(), vip).flatMap(owner -> results.objection(target, owner));
            if (objection.isPresent()) {
                throw ApiErrors.rejected(new Outcome.Rejected(
                        Outcome.Cause.LIMIT,
                        "node",
                        "VIP %s cannot move: %s. See 'lbctl doctor' and retry".formatted(vip, objection.get())));
            }
        });
        return checked;
    }

    private NodeEvent.PathChecksRequested send(NodeId self, SortedSet<Integer> pools) {
        var request = new NodeEvent.PathChecksRequested(FreshChecks.id(self, clock.get()), pools);
        loop.accept(request);
        return request;
    }

    /** Requests the checks, waits for them, and returns the request's ID. */
    private long await(SortedSet<Integer> pools) throws InterruptedException {
        NodeState before = watch.current();
        NodeEvent.PathChecksRequested request = unfinished
                .getAndSet(Optional.empty())
                .filter(last -> last.pools().equals(pools)
                        && before.paths().fresh().requests().containsKey(last.id()))
                .orElseGet(() -> send(before.settings().self(), pools));
        if (!watch.await(
                state -> new FreshResults(state, request.id(), pools, clock.get()).isSettled(),
                RemovalHandler.waitLimit())) {
            unfinished.set(Optional.of(request));
        }
        return request.id();
    }
}
