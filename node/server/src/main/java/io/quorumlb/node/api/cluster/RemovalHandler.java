package io.quorumlb.node.api.cluster;

import io.grpc.Context;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs a node's {@link Departure} before its removal or replacement. The node is in maintenance meanwhile, so a retry resumes. */
public record RemovalHandler(StateWatch watch, WriteExecutor writes, MoveGate gate, Supplier<MonotonicTime> clock) {
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /**
     * Returns once the write may be committed, with the warnings for its response. A departure that outlasts the caller's
     * deadline ends with a warning, because a client may call only once.
     *
     * @param write the removal or replacement, which has passed the guards; nothing moves if it would be rejected
     */
    public List<String> depart(NodeId node, Origin origin, Command write) throws InterruptedException {
        NodeState state = watch.current();
        ClusterNode member = state.cluster().nodes().members().get(node);
        if (member == null
                || member.isAwaited()
                || StateMachine.apply(state.cluster(), new Command.Requested(origin, write))
                                .outcome()
                        instanceof Outcome.Rejected) {
            return List.of();
        }
        String by = origin.author().map(author -> author.caller().name()).orElse("");
        if (!progress(state, node).isOver()) {
            gate.requireSuccessors("id", node);
            state = watch.current();
            if (writes.isDryRun()) {
                return List.of("the other nodes would first take over from " + node);
            }
            if (state.cluster().nodes().maintenance(node).isEmpty()) {
                writes.prepare(new DepartureGuards(state, node, clock.get()).startRemoval(by));
            }
            var _ = watch.await(
                    later -> progress(later, node).isOver()
                            && objection(later, node).isEmpty(),
                    waitLimit());
            state = watch.current();
            objection(state, node).ifPresent(reason -> {
                throw ApiErrors.rejected(new Outcome.Rejected(
                        Outcome.Cause.LIMIT,
                        "id",
                        "%s. The node stays in maintenance: retry, or run 'lbctl node maintenance off %s'"
                                .formatted(reason, node)));
            });
        }
        Departure departure = progress(state, node);
        boolean sameHost =
                write instanceof Command.SetNode set && set.after().address().equals(member.address());
        return switch (departure.phase()) {
            case DONE -> List.of();
            case UNCONFIRMED ->
                sameHost
                        ? List.of()
                        : List.of("%s may still attract traffic (%s): shut down its host"
                                .formatted(node, departure.detail()));
            default -> List.of("%s left before its departure was complete: %s".formatted(node, departure.detail()));
        };
    }

    private Departure progress(NodeState state, NodeId node) {
        return Departure.of(state, node, clock.get());
    }

    private Optional<String> objection(NodeState state, NodeId node) {
        return new DepartureGuards(state, node, clock.get()).objection(DepartureGuards.Kind.REMOVAL);
    }

    /** Leaves half of the caller's time for the write. */
    static Duration waitLimit() {
        return Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> Duration.ofMillis(deadline.timeRemaining(TimeUnit.MILLISECONDS) / 2))
                .filter(limit -> limit.compareTo(WAIT_MAX) < 0)
                .orElse(WAIT_MAX);
    }
}
