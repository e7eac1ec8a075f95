package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.path.state.Handshakes;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.path.state.PathSchedule;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * Takes the clients' handshakes from the flow counters as evidence about the paths. A member's SYN-ACK replaces a path
 * check, which would count against the member's rate limits. A missing one only causes a check, because clients can
 * overload a member.
 */
public final class ClientHandshakes {
    /** The time for which a SYN-ACK outweighs failed checks. It spans two routine flow dumps. */
    private static final Duration VETO = Duration.ofSeconds(5);

    /** A SYN-ACK may count in a later dump than its SYN, because the datapath's counts lag by up to half a second. */
    private static final Duration WAIT_MIN = Duration.ofSeconds(1);

    /** A large switch is dumped so rarely that the wait for another dump would hide a ban for too long. */
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(5);

    private ClientHandshakes() {}

    /**
     * Evaluates the handshakes that the switch has counted since the previous flow dump.
     *
     * @param onUnanswered receives the ID of each member whose clients have begun to go unanswered
     */
    public static void onSwitchRead(StepContext step, MonotonicTime previousDump, IntConsumer onUnanswered) {
        SortedMap<Integer, Handshakes> counted = byPath(step);
        PathHistory.AWAITING
                .ids(step.paths().histories())
                .forEach(id -> counted.putIfAbsent(id, new Handshakes(step.now, 0, 0)));
        if (counted.isEmpty()) {
            return;
        }
        NodeState state = step.state();
        Model model = state.cluster().model();
        boolean longInterval = step.now.reached(previousDump.plus(LONG_INTERVAL));
        counted.forEach((id, handshakes) -> {
            Member member = model.members().get(PathIds.memberOf(id));
            if (member == null || !PathRoutes.isChecked(state, id)) {
                PathResults.store(step, id, history(step, id).withAwaited(Optional.empty()));
                return;
            }
            // A rate limit looks like the ban of some addresses. After one move for it, any SYN-ACK stands for all.
            int sources = history(step, id).mayFollowClients(step.now)
                    ? 1
                    : PathRoutes.sources(model, member, step.settings().self()).size();
            evaluate(step, id, handshakes, sources, longInterval, onUnanswered);
        });
    }

    /** Passes on the ID of each member that has refused or ignored a client since the last status of the retries. */
    public static void onRetriesCounted(StepContext step, NatStatus status, IntConsumer onFailed) {
        NatStatus before = step.datapath().sourceNat().protection().status().orElse(NatStatus.NONE);
        status.totals().retries().forEach((member, counts) -> {
            RetryCounts old = before.totals().retries().getOrDefault(member, RetryCounts.NONE);
            if (counts.refused() > old.refused() || counts.unanswered() > old.unanswered()) {
                onFailed.accept(member);
            }
        });
    }

    /**
     * Returns true if the member has lately accepted a client, and that has counted as a pass. The age counts up to the
     * last flow dump, because a later SYN-ACK cannot be known yet.
     */
    static boolean succeed(StepContext step, int pathId) {
        MonotonicTime known = step.counters().readAt().orElse(step.now);
        return history(step, pathId)
                .clientAcceptedAt()
                .filter(at -> !known.reached(at.plus(VETO)))
                .isPresent();
    }

    private static void evaluate(
            StepContext step, int id, Handshakes latest, int sources, boolean longInterval, IntConsumer onUnanswered) {
        PathHistory path = history(step, id);
        Handshakes all = path.awaited().map(earlier -> earlier.plus(latest)).orElse(latest);
        if (!all.suggestBan(sources)) {
            // The SYN-ACKs may all precede a ban, so the rest is awaited.
            long rest = latest.opened() - latest.accepted();
            path = path.withAwaited(rest > 0 ? Optional.of(new Handshakes(step.now, rest, 0)) : Optional.empty());
            // Without a SYN, the SYN-ACK may repeat one from before a ban, and so ends no failure.
            boolean passed =
                    latest.accepted() > 0 && (all.opened() > 0 || path.failure().isEmpty());
            PathResults.store(step, id, passed ? pass(step, id, path, sources) : path);
        } else if (longInterval || step.now.reached(all.since().plus(responseTime(path)))) {
            PathResults.store(step, id, path.withAwaited(Optional.empty()).withClientAcceptedAt(Optional.empty()));
            // A run of failures has its own schedule.
            if (path.failure().isEmpty()) {
                PathScheduler.hurry(step, id, step.now);
                onUnanswered.accept(PathIds.memberOf(id));
            }
        } else {
            PathResults.store(step, id, path.withAwaited(Optional.of(all)));
        }
    }

    private static Duration responseTime(PathHistory path) {
        return Collections.max(
                List.of(WAIT_MIN, path.roundTrip().orElse(Duration.ZERO).multipliedBy(2)));
    }

    /** Postpones the routine check, and returns the path with its pass. */
    private static PathHistory pass(StepContext step, int id, PathHistory path, int sources) {
        boolean unattributed = sources > 1; // The counters do not show which address a SYN-ACK was for.
        if (unattributed && (path.failure().isPresent() || path.route() > 0)) {
            return path;
        }
        PathSchedule schedule = step.paths().schedule();
        boolean mtuInDoubt = MemberMtus.needsCheck(step, PathIds.memberOf(id), path.mtu());
        if (!mtuInDoubt) {
            schedule = schedule.withRoutine(schedule.routine().with(id, step.now.plus(PathScheduler.ROUTINE_PERIOD)));
        } else if (!path.mtuInDoubt()) {
            schedule = schedule.withRoutine(schedule.routine().noLaterThan(id, step.now));
        }
        if (path.failure().isPresent()) {
            schedule = schedule.withUrgent(schedule.urgent().without(id));
        }
        PathScheduler.update(step, schedule);
        PathHistory passed = unattributed
                ? path.withCheckedAt(Optional.of(step.now))
                : path.accepted(0, 1, path.mtu(), step.now)
                        .withLossyUntil(path.lossyUntil())
                        .withClientAcceptedAt(Optional.of(step.now));
        if (passed.isWatched() && !passed.hasPassed()) {
            PathScheduler.suspect(step, id, step.now); // A peer waits for this node's result.
        }
        return PathResults.requestSizeCheck(step, id, passed.withMtuInDoubt(mtuInDoubt));
    }

    private static SortedMap<Integer, Handshakes> byPath(StepContext step) {
        // Path IDs belong to the configuration that the schedule follows.
        Model model = step.paths().schedule().model();
        SortedMap<Integer, Handshakes> paths = new TreeMap<>();
        step.counters().counters().handshakes().forEach((key, count) -> {
            if (key instanceof FlowCounterKey.Opened(int listenerId, int memberId)) {
                model.listeners()
                        .find(listenerId)
                        .flatMap(listener -> pathId(model, listener, memberId))
                        .ifPresent(id -> paths.merge(id, new Handshakes(step.now, count, 0), Handshakes::plus));
            } else if (key instanceof FlowCounterKey.Accepted(int memberId, var reply)) {
                listenerOf(model, reply)
                        .flatMap(listener -> pathId(model, listener, memberId))
                        .ifPresent(id -> paths.merge(id, new Handshakes(step.now, 0, count), Handshakes::plus));
            }
        });
        return paths;
    }

    /** Returns the listener whose SYN-ACKs a counter counts. */
    static Optional<Listener> listenerOf(Model model, FlowCounterKey.Reply reply) {
        return model.listenersOn(reply.vip()).stream()
                .filter(listener -> PathRoutes.hasOneTcpPort(listener)
                        && listener.traffic().ports().first() == reply.port())
                .findFirst();
    }

    /** Returns the path that a listener's clients take to a member; empty if that gets no checks. */
    static Optional<Integer> pathId(Model model, Listener listener, int memberId) {
        return model.members()
                .find(memberId)
                .map(member -> PathRoutes.ports(model, member)
                        .indexOf(PathRoutes.port(listener, member.key()).orElse(-1)))
                .filter(index -> index >= 0)
                .map(index -> PathIds.of(memberId, index));
    }

    private static PathHistory history(StepContext step, int pathId) {
        return step.paths().histories().getOrDefault(pathId, PathHistory.UNCHECKED);
    }
}
