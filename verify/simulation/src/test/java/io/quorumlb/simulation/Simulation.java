package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.maglev.HashFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Runs a plan: starts the cluster, takes the steps under traffic, repairs what is left, and requires convergence. */
final class Simulation {
    private static final Duration SETUP_MAX = Duration.ofSeconds(30);
    private static final Duration PERIOD = Duration.ofMillis(500);

    /**
     * The result of a run.
     *
     * @param time the time of its end, as the plan counts it
     * @param convergence the time from the last repair to convergence
     * @param logged how often each kind of event was logged, by its code
     */
    record Result(
            RunPlan plan,
            PlantedBug planted,
            Optional<InvariantViolation> violation,
            Duration time,
            Duration convergence,
            SortedMap<String, Integer> logged,
            Coverage coverage) {
        Optional<Invariant> broken() {
            return violation.map(InvariantViolation::invariant);
        }

        /** Returns the run of the smallest plan that breaks the same invariant. */
        Result shrink() {
            RunPlan smallest = Shrinker.shrink(
                    plan,
                    smaller -> new Simulation(smaller.world(), planted, Transcript.none())
                            .execute(smaller, time.plusSeconds(5))
                            .broken()
                            .equals(broken()));
            return run(smallest, planted, Transcript.none());
        }

        String verdict() {
            return "seed %d: %s"
                    .formatted(
                            plan.world().seed(),
                            violation
                                    .map(found -> "at %d ms, %s".formatted(time.toMillis(), found.getMessage()))
                                    .orElse("all invariants hold"));
        }

        /** Returns the verdict, and a command that shows and replays the plan. */
        String report() {
            return "%s%n%s%s --steps '%n%s'"
                    .formatted(
                            verdict(),
                            Simulate.PROGRAM,
                            planted == PlantedBug.NOTHING ? "" : " --planted " + planted,
                            plan.toString().indent(2).stripTrailing());
        }
    }

    private final World world;
    private final SeededRandom dice;
    private final ConnectionTraffic traffic;
    private Duration convergence = Duration.ZERO;

    private Simulation(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        world = new World(settings, planted, transcript);
        dice = new SeededRandom(settings.seed()).fork("simulation");
        traffic = new ConnectionTraffic(world);
    }

    static Result run(RunPlan plan, PlantedBug planted, Transcript transcript) {
        return new Simulation(plan.world(), planted, transcript).execute(plan, plan.length());
    }

    static Result run(RunPlan plan) {
        return run(plan, PlantedBug.NOTHING, Transcript.none());
    }

    /** Returns a converged world without faults or traffic. */
    static World converged(WorldSettings settings) {
        return converged(settings, PlantedBug.NOTHING);
    }

    static World converged(WorldSettings settings, PlantedBug planted) {
        return converged(settings, planted, Transcript.none());
    }

    static World converged(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        var simulation = new Simulation(settings, planted, transcript);
        simulation.setUp();
        return simulation.world;
    }

    /** Stops at the limit if the plan is longer. */
    private Result execute(RunPlan plan, Duration limit) {
        Optional<InvariantViolation> violation = Optional.empty();
        try {
            setUp();
            assignRoles();
            startClients();
            List<RunningStep> lasting = schedule(plan);
            world.run(Collections.min(List.of(plan.length(), limit)));
            if (plan.length().compareTo(limit) <= 0) {
                lasting.forEach(RunningStep::end);
                requireRecovery();
                runFinalScenarios();
            }
        } catch (InvariantViolation found) {
            violation = Optional.of(found);
        } catch (RuntimeException | AssertionError e) {
            violation = Optional.of(new InvariantViolation(
                    Invariant.CORE_NEVER_THROWS,
                    "the product or the simulation throws %s at %s"
                            .formatted(e, Stream.of(e.getStackTrace()).limit(6).toList())));
        }
        world.coverage.count(Measure.LOSSY_CRASHES, world.log.crashesWithLoss());
        return new Result(
                plan,
                world.mischief.planted,
                violation,
                Duration.ofMillis(world.millis(world.now())),
                convergence,
                world.logged(),
                world.coverage);
    }

    private void setUp() {
        world.voters().forEach(node -> world.scheduler.after(dice.millis(0, 400), node::start));
        if (world.settings.voters() < world.settings.nodes()) {
            addNonVoters();
        }
        world.operators.commitAll(world.topology.configuration());
        awaitMembership();
        var _ = new ConvergenceCheck(world).await(SETUP_MAX);
        world.coverage.clearChecked();
        world.every(PERIOD, world.checks::service);
    }

    private void awaitMembership() {
        world.await(
                Invariant.CONVERGES_WITHIN_BOUND,
                SETUP_MAX,
                () -> Optional.of("no membership is committed")
                        .filter(_ -> world.latest().nodes().members().isEmpty()));
    }

    /** Adds the non-voters as {@code node add} does, once the voters have committed their membership. */
    private void addNonVoters() {
        awaitMembership();
        List<SimNode> added = new ArrayList<>(world.nodes());
        added.removeAll(world.voters());
        world.operators.commitAll(added.stream()
                .<Command>map(node -> new Command.SetNode(
                        Optional.empty(),
                        new ClusterNode(
                                node.id,
                                world.topology.clusterAddress(node.id),
                                VotingRole.NON_VOTER,
                                node.state().settings().disk())))
                .toList());
        added.forEach(node -> world.scheduler.after(dice.millis(0, 400), node::start));
    }

    /** A plan names nodes, so their roles must not depend on the first election. */
    private void assignRoles() {
        if (world.settings.network().ownedVip()) {
            world.operators.commitAll(List.of(new Command.AssignVips(
                    List.of(VipAssignment.move(
                            world.topology.vip(), world.nodes().getFirst().id)),
                    "the start of the plan")));
        }
        SimNode leader = world.voters().get(has(Trait.APART) ? 1 : 0);
        world.await(Invariant.CONVERGES_WITHIN_BOUND, SETUP_MAX, () -> {
            ClusterSteps.lead(world, leader.id);
            return Optional.of(leader + " does not lead")
                    .filter(_ -> !world.leader().equals(Optional.of(leader)));
        });
    }

    private void startClients() {
        world.peerPorts.startChecks();
        if (has(Trait.DNS_MEMBERS)) {
            new DnsMembers(world).start();
        }
        if (has(Trait.WEBHOOKS)) {
            world.webhooks.subscribe();
        }
        world.run(FaultRecorder.INSTALLATION);
        var _ = new ConvergenceCheck(world).await(SETUP_MAX);
        world.faults.start();
        if (has(Trait.SINGLE_PRIMARY)) {
            world.operators.commitAll(
                    List.of(new Command.UpdatePool(SimTopology.POOL, PoolFields.SINGLE_PRIMARY.to(true))));
            new PrimaryChecks(world).watch();
            new PinnedClients(world).start();
        }
        ApiClients api = world.api();
        if (has(Trait.API_READS)) {
            world.every(
                    PERIOD,
                    () -> world.voters().stream().filter(SimNode::acting).forEach(api::read));
        }
        if (has(Trait.OVERFLOW)) {
            world.every(PERIOD, () -> OverflowChecks.check(world, dice.pick(world.forwarders())));
        }
        world.startPlan();
        world.note(() -> "START " + world.settings);
        traffic.start();
    }

    /** Returns the list to which the lasting steps are added as they begin. */
    private List<RunningStep> schedule(RunPlan plan) {
        List<RunningStep> lasting = new ArrayList<>();
        for (PlanStep step : plan.steps()) {
            world.scheduler.after(step.at(), () -> {
                RunningStep running = RunningStep.begin(world, step);
                if (step.lasts()) {
                    lasting.add(running);
                }
            });
        }
        return lasting;
    }

    private void requireRecovery() {
        world.nodes().forEach(node -> node.upgrade(dice.millis(100, 1_500)));
        world.every(PERIOD, world.api()::cleanUp);
        if (has(Trait.DNS_MEMBERS)) {
            new DnsMembers(world).awaitMatch();
        }
        restoreListener();
        convergence = new ConvergenceCheck(world).awaitStable();
        world.operators.requireAll();
        traffic.finish();
        world.webhooks.finish();
    }

    /** The convergence check expects the first listener's initial pool, hash and policy. */
    private void restoreListener() {
        world.operators.awaitRetries();
        Listener listener =
                world.latest().model().listener(SimTopology.LISTENER).orElseThrow();
        int pool = world.pool(SimTopology.POOL).id();
        Listener initial =
                listener.withPoolId(pool).withHash(HashFields.FIVE_TUPLE).withWhenEmpty(world.settings.whenEmpty());
        if (listener.poolId() != pool) {
            // A listener cannot move to an empty pool.
            for (int host : List.of(5, 6)) {
                String name = SimTopology.hostName(host);
                world.operators.commitAll(List.of(
                        world.topology.createMember(host, 1),
                        Command.setMemberAdmin(SimTopology.POOL, name, AdminState.ENABLED),
                        Command.setMemberWeight(SimTopology.POOL, name, 1)));
            }
        }
        if (!initial.equals(listener)) {
            world.operators.commitAll(List.of(new Command.SetListener(SimTopology.POOL, initial)));
        }
    }

    private void runFinalScenarios() {
        if (has(Trait.THEN_PARTITION)) {
            new VipOwnershipScenario(world).run();
            var _ = new ConvergenceCheck(world).awaitStable();
        }
        if (has(Trait.THEN_ADDRESS_CONFLICT)) {
            new AddressConflictScenario(world).run();
            var _ = new ConvergenceCheck(world).awaitStable();
        }
        if (has(Trait.THEN_IDLE)) {
            new IdleScenario(world, traffic).run();
        }
        if (has(Trait.THEN_VIP_MIGRATION)) {
            new VipMigrationScenario(world).run();
        }
    }

    private boolean has(Trait trait) {
        return world.settings.has(trait);
    }
}
