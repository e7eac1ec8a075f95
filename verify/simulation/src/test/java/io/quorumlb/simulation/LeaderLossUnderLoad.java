package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.simulated.log.SimulatedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Kills, freezes or deposes the leader while bursts of writes share its entries. Every write sets a value of its own, so
 * each application of it creates a revision.
 */
final class LeaderLossUnderLoad {
    private static final int LOSSES = 2;
    private static final int BURST_MAX = 6;

    /** Above the values of {@link WriteLoad}. */
    private static final int FIRST_VALUE = 20_000;

    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(20);

    /** Longer than the retries of a write. */
    private static final Duration SETTLE = Duration.ofSeconds(6);

    /**
     * A write that succeeded.
     *
     * @param floor the highest revision that had to precede it
     */
    private record Acknowledged(RequestId request, long revision, long floor) {}

    private final World world;
    private final Operators operators;
    private final String pool;
    private final SeededRandom dice;
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    /** By term and write number, the revisions of the writes that needed no retry. */
    private final SortedMap<Long, SortedMap<Integer, Long>> firstAttempts = new TreeMap<>();

    private final SortedSet<Integer> retried = new TreeSet<>();
    private long highestRevision;
    private int writes;
    private boolean running = true;

    LeaderLossUnderLoad(World world, Operators operators, String pool) {
        this.world = world;
        this.operators = operators;
        this.pool = pool;
        this.dice = new SeededRandom(world.settings.seed()).fork("leader loss");
    }

    /** Runs the scenario, and calls the action when other writers must stop. */
    void run(Runnable stopOtherWrites) {
        int start = world.log.chosen().size();
        writeBurst();
        for (int loss = 0; loss < LOSSES; loss++) {
            world.run(dice.millis(400, 900));
            lose(awaitLeader());
        }
        running = false;
        stopOtherWrites.run();
        world.run(SETTLE);
        List<SimulatedLog.Chosen> log = world.log.chosen().stream().skip(start).toList();
        if (acknowledged.isEmpty() || log.stream().noneMatch(SimulatedLog.Chosen::grouped)) {
            throw new InvariantViolation(Invariant.WRITES_KEEP_THEIR_ORDER, "no writes were committed in one entry");
        }
        requireAppliedOnce(log);
        requireOrder();
    }

    private void lose(SimNode leader) {
        world.note(
                leader,
                () -> "is lost as the leader with %d pending writes"
                        .formatted(leader.log().pendingWrites()));
        Duration absence = dice.millis(200, 1_500);
        switch (dice.below(3)) {
            case 0 -> {
                leader.stop();
                world.run(absence);
                leader.start();
            }
            case 1 -> {
                leader.freeze();
                world.run(absence);
                leader.thaw();
            }
            default -> {
                var _ = leader.log().transferLeadership(Optional.empty());
                world.run(absence);
            }
        }
    }

    private Optional<SimNode> leader() {
        return world.nodes().stream()
                .filter(node -> node.acting() && node.state().leadership() instanceof Leadership.Leading)
                .findFirst();
    }

    private SimNode awaitLeader() {
        for (long end = world.now() + ELECTION_MAX.toNanos(); leader().isEmpty(); world.run(POLL)) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.MAJORITY_MAKES_PROGRESS, "no leader is elected under write load");
            }
        }
        return leader().orElseThrow();
    }

    private void writeBurst() {
        if (running) {
            leader().ifPresent(leader -> {
                for (long left = dice.between(1, BURST_MAX); left > 0; left--) {
                    write(leader, ++writes);
                }
            });
            world.scheduler.after(dice.millis(10, 120), this::writeBurst);
        }
    }

    /** Sends a write to the leader. Without a response in time, it is retried through any node. */
    private void write(SimNode leader, int number) {
        var origin = new Origin(
                new RequestId("burst-" + number),
                "",
                Duration.ofNanos(world.now()).toMillis(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty());
        var write = new Command.Requested(origin, Command.setMinEligible(pool, FIRST_VALUE + number));
        long floor = highestRevision;
        long term = leader.state().leadership().term();
        var first = leader.log().propose(write);
        var _ = first.thenAccept(outcome -> {
            if (outcome instanceof ProposeOutcome.Committed(Outcome.Done done) && !retried.contains(number)) {
                firstAttempts.computeIfAbsent(term, _ -> new TreeMap<>()).put(number, done.revision());
            }
            onOutcome(origin.request(), floor, outcome);
        });
        world.scheduler.after(dice.millis(500, 1_000), () -> {
            if (!first.isDone() || !(first.join() instanceof ProposeOutcome.Committed)) {
                retried.add(number);
                operators.submit(
                        dice.pick(world.nodes()), write, outcome -> onOutcome(origin.request(), floor, outcome));
            }
        });
    }

    private void onOutcome(RequestId request, long floor, ProposeOutcome outcome) {
        if (outcome instanceof ProposeOutcome.Committed(Outcome.Done done)) {
            acknowledged.add(new Acknowledged(request, done.revision(), floor));
            highestRevision = Math.max(highestRevision, done.revision());
        }
    }

    private void requireAppliedOnce(List<SimulatedLog.Chosen> log) {
        SortedMap<String, List<Long>> created = new TreeMap<>();
        for (SimulatedLog.Chosen chosen : log) {
            long revision = world.checks.canon.at(chosen.index()).revision();
            if (chosen.command().orElse(null) instanceof Command.Requested write
                    && revision > world.checks.canon.at(chosen.index() - 1).revision()) {
                created.computeIfAbsent(write.origin().request().toString(), _ -> new ArrayList<>())
                        .add(revision);
            }
        }
        for (Acknowledged write : acknowledged) {
            List<Long> revisions = created.getOrDefault(write.request().toString(), List.of());
            if (!revisions.equals(List.of(write.revision()))) {
                throw new InvariantViolation(
                        revisions.size() > 1 ? Invariant.WRITE_APPLIED_ONCE : Invariant.ACKNOWLEDGED_WRITE_SURVIVES,
                        "%s created the revisions %s".formatted(write, revisions));
            }
        }
    }

    private void requireOrder() {
        for (Acknowledged write : acknowledged) {
            if (write.revision() <= write.floor()) {
                throw new InvariantViolation(
                        Invariant.WRITES_KEEP_THEIR_ORDER, write + " precedes a write that had ended before it began");
            }
        }
        firstAttempts.forEach((term, revisions) -> {
            if (!List.copyOf(revisions.values())
                    .equals(revisions.values().stream().sorted().toList())) {
                throw new InvariantViolation(
                        Invariant.WRITES_KEEP_THEIR_ORDER,
                        "the writes of term %d got these revisions: %s".formatted(term, revisions));
            }
        });
    }
}
