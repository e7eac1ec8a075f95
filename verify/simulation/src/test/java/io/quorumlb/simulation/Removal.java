package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Removes or replaces a node with the API's guards and phases, as a client that retries. The simulated log keeps its
 * voters: with one of three or five switched off, it needs as many as the smaller group does.
 */
final class Removal {
    private static final Duration POLL = Duration.ofMillis(50);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final World world;
    private final SimNode node;
    private final ClusterNode before;
    private final boolean replaces;
    private final boolean powersOff;
    private Optional<Departure> departure = Optional.empty();
    private boolean reverting;
    private boolean done;

    /** The controller exits after the removal, and the switch stays. */
    Removal(World world, SimNode node) {
        this(world, node, false, false);
    }

    Removal(World world, SimNode node, boolean replaces, boolean powersOff) {
        this.world = world;
        this.node = node;
        this.replaces = replaces;
        this.powersOff = powersOff;
        before = committed().orElseThrow();
    }

    void begin() {
        world.changesMembership = true;
        world.onCommit(this::exitIfRemoved);
        poll();
    }

    /** Gives up, or adds the node again if its removal has been requested. */
    void revert() {
        reverting = true;
    }

    boolean isDone() {
        return done;
    }

    private Optional<ClusterNode> committed() {
        return Optional.ofNullable(world.latest().nodes().members().get(node.id));
    }

    private void poll() {
        world.scheduler.after(
                POLL,
                () -> world.nodes().stream()
                        .filter(other -> !other.equals(node)
                                && other.acting()
                                && !other.state().log().isLeaderless())
                        .findFirst()
                        .ifPresentOrElse(done ? this::rejoin : this::depart, this::poll));
    }

    private void depart(SimNode queried) {
        var guards = new DepartureGuards(queried.state(), node.id, queried.now());
        Departure progress = Departure.of(queried.state(), node.id, queried.now());
        boolean rejected = guards.objection(DepartureGuards.Kind.REMOVAL).isPresent();
        if (reverting && (departure.isEmpty() || rejected || !progress.isOver())) {
            write(queried, Operators.endMaintenance(node.id), this::giveUp);
        } else if (rejected) {
            poll();
        } else if (progress.isOver()) {
            departure = Optional.of(progress);
            write(
                    queried,
                    replaces ? new Command.SetNode(Optional.of(before), awaited()) : new Command.RemoveNode(node.id));
        } else if (queried.state().cluster().nodes().maintenance(node.id).isEmpty()) {
            write(queried, guards.startRemoval("admin"));
        } else {
            poll();
        }
    }

    /** A removal with an unknown outcome may have been committed meanwhile. */
    private void giveUp() {
        if (done) {
            poll();
        } else {
            world.changesMembership = false;
        }
    }

    private void exitIfRemoved() {
        if (!done && departure.isPresent() && !committed().equals(Optional.of(before))) {
            done = true;
            world.faults.onDeparture(node, departure.get());

            world.coverage.count(Measure.REMOVALS);
            world.scheduler.after(Duration.ZERO, powersOff ? node::powerOff : node::stop);
            world.scheduler.after(
                    Duration.ZERO, () -> world.faults.copies.forEach(expected -> expected.onRemoval(node)));
        }
    }

    private void rejoin(SimNode queried) {
        if (!reverting || node.running()) {
            poll();
        } else if (committed().isEmpty()) {
            write(queried, new Command.SetNode(Optional.empty(), awaited()));
        } else {
            node.reinstall(committed().orElseThrow().enrollment());
            if (powersOff) {
                node.ovs.start();
            }
            node.start();
            awaitJoin();
        }
    }

    private void awaitJoin() {
        world.changesMembership = committed().orElseThrow().isJoining();
        if (world.changesMembership) {
            world.scheduler.after(POLL, this::awaitJoin);
        }
    }

    private ClusterNode awaited() {
        VotingRole role = before.role() == VotingRole.VOTER ? VotingRole.JOINING : before.role();
        return new ClusterNode(node.id, before.address(), role, "", Enrollment.of(world.now()), before.witness());
    }

    private void write(SimNode queried, Command command) {
        write(queried, command, this::poll);
    }

    /** A node that dies sends no response. */
    private void write(SimNode queried, Command command, Runnable then) {
        var ended = new CompletableFuture<Boolean>();
        var _ = ended.thenRun(then);
        world.operators.write(queried, command, _ -> ended.complete(true));
        world.scheduler.after(REQUEST_TIMEOUT, () -> ended.complete(false));
    }
}
