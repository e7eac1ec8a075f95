package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.node.core.gateway.GatewayAssignment;
import io.quorumlb.node.core.ranking.state.HoldDown;
import io.quorumlb.node.core.report.ReportBuilder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Sends writes through any node, which forwards them to the leader like the peer links, and records the acknowledged
 * ones.
 */
final class Operators {
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);
    /** Each so manieth write is asked again although it was answered. */
    private static final int ASKED_AGAIN = 4;

    private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(3);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    /** The longest hold, drain or ramp. */
    static final Duration TIMED_MAX = Duration.ofSeconds(6);

    /**
     * A write that was answered with success.
     *
     * @param command what was asked
     * @param done the answer
     */
    private record Acknowledged(Command command, Outcome.Done done) {}

    private final World world;

    private final List<Acknowledged> acknowledged = new ArrayList<>();

    private long overridesAgainAt;
    private long skipsAgainAt;
    private long writes;

    /** The start times of the writes that have no result yet. */
    private final List<Long> pending = new ArrayList<>();

    Operators(World world) {
        this.world = world;
    }

    static Command endMaintenance(NodeId node) {
        return new Command.SetMaintenance(node, Command.Service.IN, "", "admin", new TreeSet<>(), 0);
    }

    /** Runs the world until each command has been applied, one after another. */
    void commitAll(List<Command> commands) {
        Queue<Command> left = new ArrayDeque<>(commands);
        List<Outcome> rejections = new ArrayList<>();
        commitNext(left, rejections);
        world.await(
                Invariant.CONVERGES_WITHIN_BOUND,
                ConvergenceBound.of(world.settings),
                () -> Optional.ofNullable(left.peek())
                        .map(command -> "%s is not accepted: %s"
                                .formatted(
                                        command, rejections.stream().distinct().toList())));
    }

    private void commitNext(Queue<Command> left, List<Outcome> rejections) {
        if (left.isEmpty()) {
            return;
        }
        write(world.leader().orElse(world.nodes().getFirst()), left.element(), outcome -> {
            boolean done = outcome.filter(it -> !(it instanceof Outcome.Rejected rejected)
                            || rejected.cause() == Outcome.Cause.ALREADY_EXISTS)
                    .isPresent();
            if (done) {
                left.remove();
            } else {
                outcome.ifPresent(rejections::add);
                overrideHeldChanges();
            }
            world.scheduler.after(done ? Duration.ZERO : RETRY, () -> commitNext(left, rejections));
        });
    }

    /** Runs the world until no write is retried any more, and a leader has settled the earlier entries. */
    void awaitRetries() {
        world.await(
                Invariant.CONVERGES_WITHIN_BOUND,
                ConvergenceBound.of(world.settings),
                () -> Optional.of("no leader has caught up")
                        .filter(_ -> world.leader()
                                .filter(leader -> leader.state().log().caughtUp())
                                .isEmpty()));
        world.runUntil(Math.max(
                world.now() + RETRY.toNanos(),
                pending.stream()
                        .mapToLong(start -> start + RETRY_MAX.toNanos())
                        .max()
                        .orElse(0)));
    }

    /** If a leader holds a change of the configuration back, an operator wants it all the same; once a second. */
    void overrideHeldChanges() {
        if (world.now() < overridesAgainAt) {
            return;
        }
        for (SimNode node : world.nodes()) {
            if (node.acting() && node.state().leadership() instanceof Leadership.Leading) {
                ReportBuilder.report(node.state(), node.now()).pools().stream()
                        .filter(pool -> pool.holds().stream()
                                .anyMatch(hold -> hold.code().equals(Guard.DISRUPTION.code())))
                        .flatMap(pool -> node.state().cluster().model().pools().find(pool.poolId()).stream())
                        .forEach(pool -> {
                            overridesAgainAt = world.now() + RETRY_MAX.toNanos() / 5;
                            overrideDisruption(node, pool);
                        });
            }
        }
    }

    /** Ends the hold-downs of repaired nodes that have grown. The first one must end by itself. */
    void skipHoldDowns() {
        world.leader()
                .filter(leader -> leader.acting() && world.now() >= skipsAgainAt)
                .ifPresent(leader -> leader.state().gateways().stability().forEach((node, history) -> {
                    if (history.runningHoldDowns(leader.now())
                            .anyMatch(held -> held.length().compareTo(HoldDown.FIRST) > 0)) {
                        GatewayAssignment.skipHoldDown(leader.state(), node, leader.now())
                                .ifPresent(command -> {
                                    skipsAgainAt = world.now() + RETRY.toNanos();
                                    write(leader, command, _ -> {});
                                });
                    }
                }));
    }

    /** Lets the pool's next generation, or a deletion before it, move any number of slots. */
    void overrideDisruption(SimNode node, Pool pool) {
        var override = new GuardOverride(
                new TreeSet<>(List.of(Guard.DISRUPTION)), node.state().cluster().generationNumber(pool.id()));
        write(node, new Command.OverrideGuards(pool.name(), override), _ -> {});
    }

    /** Proposes a write that already has its origin, and reports the last outcome. */
    void submit(SimNode node, Command.Requested write, Consumer<ProposeOutcome> result) {
        Command.Requested command =
                write.withStampMillis(Duration.ofNanos(world.now()).toMillis());
        attempt(node, command, world.now(), result);
    }

    /** Writes through the node; the result is empty if it is not known. */
    void write(SimNode node, Command requested, Consumer<Optional<Outcome>> result) {
        long millis = Duration.ofNanos(world.now()).toMillis();
        long number = ++writes;
        var request = new RequestId("w" + number);
        // Virtual time is the same for all: the leader's stamp would be this one.
        var command = new Command.Requested(
                new Origin(
                        request,
                        requested.toString(),
                        millis,
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        Optional.empty()),
                requested);
        world.note(node, () -> "operator writes " + requested);
        Long start = world.now();
        pending.add(start);
        attempt(node, command, start, outcome -> {
            pending.remove(start);
            world.note(node, () -> "operator receives " + outcome + " of " + requested);
            switch (outcome) {
                case ProposeOutcome.Committed(Outcome.Done done) -> {
                    acknowledge(new Acknowledged(command, done));
                    result.accept(Optional.of(done));
                    if (number % ASKED_AGAIN == 0) {
                        // Some orchestrators do so after a restart of their own: it must be answered as before.
                        world.scheduler.after(ASK_AGAIN_AFTER, () -> attempt(node, command, world.now(), _ -> {}));
                    }
                }
                case ProposeOutcome.Committed(Outcome.Rejected refused) -> result.accept(Optional.of(refused));
                case ProposeOutcome.NotLeader _, ProposeOutcome.TooNew _, ProposeOutcome.Unknown _ ->
                    result.accept(Optional.empty());
            }
        });
    }

    private void attempt(SimNode node, Command command, long start, Consumer<ProposeOutcome> reported) {
        if (!node.acting()) {
            reported.accept(world.mischief.reported(new ProposeOutcome.Unknown("the node went away")));
            return;
        }
        var _ = node.log().propose(command).thenAccept(own -> {
            if (!(own instanceof ProposeOutcome.NotLeader(Optional<NodeId> named))) {
                retry(node, command, start, own, reported);
                return;
            }
            Optional<NodeId> leader = named.or(() -> leader(node)).filter(id -> !id.equals(node.id));
            if (leader.isPresent()) {
                forward(
                        node,
                        world.node(leader.get()),
                        command,
                        outcome -> retry(node, command, start, outcome, reported));
            } else {
                retry(node, command, start, own, reported);
            }
        });
    }

    private void retry(
            SimNode node, Command command, long start, ProposeOutcome outcome, Consumer<ProposeOutcome> reported) {
        boolean again = !(outcome instanceof ProposeOutcome.Committed || outcome instanceof ProposeOutcome.TooNew)
                && node.acting()
                && world.now() - start < RETRY_MAX.toNanos();
        if (again) {
            world.scheduler.after(RETRY, () -> attempt(node, command, start, reported));
        } else {
            reported.accept(world.mischief.reported(outcome));
        }
    }

    private static Optional<NodeId> leader(SimNode node) {
        return node.state().leadership() instanceof Leadership.Following(long _, NodeId leader)
                ? Optional.of(leader)
                : Optional.empty();
    }

    /** Over the peer link and back; a message that is lost leaves the outcome unknown. */
    private void forward(SimNode from, SimNode leader, Command command, Consumer<ProposeOutcome> answer) {
        var once = new Consumer<ProposeOutcome>() {
            private boolean answered;

            @Override
            public void accept(ProposeOutcome outcome) {
                if (!answered) {
                    answered = true;
                    answer.accept(outcome);
                }
            }
        };
        world.scheduler.after(ANSWER_MAX, () -> once.accept(new ProposeOutcome.Unknown("no answer in time")));
        world.gossip.delays(from.id, leader.id).stream()
                .findFirst()
                .ifPresent(there -> world.scheduler.after(there, () -> {
                    if (leader.acting()) {
                        var _ = leader.log()
                                .propose(command)
                                .thenAccept(outcome -> world.gossip.delays(leader.id, from.id).stream()
                                        .findFirst()
                                        .ifPresent(back -> world.scheduler.after(back, () -> once.accept(outcome))));
                    }
                }));
    }

    private void acknowledge(Acknowledged write) {
        acknowledged.add(write);
        world.coverage.count(Measure.WRITES);
        require(write);
    }

    private void require(Acknowledged write) {
        List<Command> done = world.checks.canon.done(write.done.revision());
        if (!done.contains(write.command)) {
            throw new InvariantViolation(
                    Invariant.ACKNOWLEDGED_WRITE_SURVIVES,
                    "%s was acknowledged with revision %d, which was created by: %s"
                            .formatted(write.command, write.done.revision(), done));
        }
    }

    /** Checks that every node has every acknowledged write. */
    void requireAll() {
        acknowledged.forEach(this::require);
        long last = acknowledged.stream()
                .mapToLong(write -> write.done.revision())
                .max()
                .orElse(0);
        for (SimNode node : world.nodes()) {
            if (node.state().cluster().revision() < last) {
                throw new InvariantViolation(
                        Invariant.ACKNOWLEDGED_WRITE_SURVIVES,
                        "%s has revision %d, acknowledged was %d"
                                .formatted(node.id, node.state().cluster().revision(), last));
            }
        }
    }
}
