package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.leader.PoolPlans;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.ListGuardHoldsRequest;
import io.quorumlb.proto.v1.ListGuardHoldsResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Handles ListGuardHolds: plans each requested pool as the leader would, and returns the guards that block it. */
public final class GuardHoldsHandler {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);
    private static final WireEnum<Guard, io.quorumlb.proto.v1.Guard> GUARDS =
            WireEnum.of(Guard.class, io.quorumlb.proto.v1.Guard.class, "a guard");

    private final StateWatch watch;
    private final RoleThreads threads;
    private final Supplier<MonotonicTime> clock;

    public GuardHoldsHandler(StateWatch watch, RoleThreads threads, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.threads = threads;
        this.clock = clock;
    }

    /**
     * Returns the lasting holds of the requested pools and their linked pools.
     *
     * @throws io.grpc.StatusRuntimeException UNAVAILABLE if this node does not reach the requested revision in time
     */
    public ListGuardHoldsResponse list(ListGuardHoldsRequest request) throws InterruptedException {
        Commands.requireRevision("revision", request.getRevision());
        if (!watch.await(state -> state.cluster().revision() >= request.getRevision(), CATCH_UP_MAX)) {
            throw ApiErrors.notCaughtUp();
        }
        return threads.compute(() -> list(watch.current(), new TreeSet<>(request.getPoolsList())));
    }

    private ListGuardHoldsResponse list(NodeState state, SortedSet<String> names) {
        List<Pool> pools = state.cluster().model().pools().values().stream()
                .filter(pool -> names.isEmpty()
                        || names.contains(pool.name())
                        || pool.follow()
                                .filter(source -> names.contains(source.name()))
                                .isPresent())
                .sorted(Comparator.comparing(Pool::name))
                .toList();
        var response = ListGuardHoldsResponse.newBuilder();
        for (Pool pool : pools) {
            RoleThreads.throwIfCancelled();
            OutgoingMembers.describe(state.cluster(), pool.id())
                    .ifPresent(detail -> response.addReplacements(GuardHold.newBuilder()
                            .setPool(pool.name())
                            .setGeneration(state.cluster().generationNumber(pool.id()))
                            .setDetail(detail)));
            for (Hold hold : PoolPlans.plan(state, pool, clock.get()).holds()) {
                Stream.of(Guard.values())
                        .filter(guard -> !hold.isTransient() && guard.code().equals(hold.code()))
                        .forEach(guard -> response.addHolds(GuardHold.newBuilder()
                                .setPool(pool.name())
                                .setGeneration(state.cluster().generationNumber(pool.id()))
                                .setGuard(GUARDS.toWire(guard))
                                .setDetail(hold.detail())));
            }
        }
        return response.build();
    }
}
