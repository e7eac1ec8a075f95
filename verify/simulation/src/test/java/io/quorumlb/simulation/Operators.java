package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.node.core.report.ReportBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
    private final SeededRandom dice;
    private final ForwardingChanges forwarding;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private boolean busy = true;
    private long overridesAgainAt;
    private long writes;

    Operators(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
        this.forwarding = new ForwardingChanges(world, new SeededRandom(world.settings.seed()).fork("forwarding"));
    }

    /** Writes something every few seconds until {@link #rest()}. */
    void work() {
        world.scheduler.after(dice.millis(300, 4000), () -> {
            if (busy) {
                SimNode node = dice.pick(world.nodes());
                if (node.acting()) {
                    write(node, forwarding.next().orElseGet(this::drawn), _ -> {});
                }
                work();
            }
        });
    }

    void rest() {
        busy = false;
    }

    private Command drawn() {
        List<Member> members = world.checks
                .canon
                .latest()
                .model()
                .presentMembersOf(world.checks.canon.latest().history().firstKey());
        int host = (int) dice.between(1, WorldSettings.HOSTS_MAX);
        if (members.isEmpty() || dice.percent(15)) {
            return world.topology.createMember(host, (int) dice.between(1, 3));
        }
        Member member = dice.pick(members);
        return switch (dice.below(12)) {
            case 10 ->
                new Command.PreparePoolUpgrade(
                        SimTopology.POOL,
                        dice.pick(List.of(HashAlgoVersion.values())),
                        world.settings.slots() << dice.below(2));
            case 0, 1 -> Command.setMemberAdmin(SimTopology.POOL, member.name(), AdminState.DRAINED);
            case 2, 3, 4 -> Command.setMemberAdmin(SimTopology.POOL, member.name(), AdminState.ENABLED);
            case 5 -> Command.setMemberWeight(SimTopology.POOL, member.name(), (int) dice.between(0, 4));
            case 6 -> Command.setMemberCeiling(SimTopology.POOL, member.name(), dice.below(member.weight() + 1));
            case 7 -> new Command.HoldMember(SimTopology.POOL, member.name(), Health.DOWN, duration(), "a deploy");
            case 8 ->
                dice.percent(70)
                        ? new Command.HoldMember(
                                SimTopology.POOL, member.name(), Health.UP, duration(), "I know better")
                        : new Command.ReleaseMember(SimTopology.POOL, member.name());
            case 9 ->
                dice.percent(50)
                        ? new Command.DrainMember(SimTopology.POOL, member.name(), OptionalLong.of(duration()))
                        : new Command.RampMember(SimTopology.POOL, member.name(), duration(), (int) dice.between(1, 4));
            default -> new Command.DeleteMember(SimTopology.POOL, member.name());
        };
    }

    private long duration() {
        return dice.between(1_000, TIMED_MAX.toMillis());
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
        world.note(node, () -> "operator writes " + command);
        attempt(node, command, world.now(), outcome -> {
            world.note(node, () -> "operator receives " + outcome + " of " + command);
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
