package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs one seed: start, configure, faults, heal, converge. */
final class Simulation {
    private static final Duration SETUP_MAX = Duration.ofSeconds(30);
    private static final Duration STAYS = Duration.ofMillis(1500);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Duration LAST_WRITES = Duration.ofSeconds(2);
    private static final Duration BEFORE_CHANGE = Duration.ofSeconds(2);
    private static final int CONNECTIONS_FEW = 30;
    private static final int CONNECTIONS_HEALED = 40;
    private static final int CONNECTIONS_MANY = 200;

    /**
     * The result of a run.
     *
     * @param settings the parameters that its seed drew
     * @param violation the invariant that did not hold
     * @param events the number of events
     * @param time the virtual time that passed
     * @param convergence the time from the last healing to convergence
     * @param logged how often each kind of event was logged, by its code
     * @param coverage the checks after the initial configuration
     */
    record Result(
            WorldSettings settings,
            Optional<InvariantViolation> violation,
            long events,
            Duration time,
            Duration convergence,
            SortedMap<String, Integer> logged,
            Coverage coverage) {}

    /** By then every switch has what a write has changed. */
    private static final Duration VIP_CHANGES = Duration.ofSeconds(5);

    private final World world;
    private final SeededRandom dice;
    private final Operators operators;
    private final Nemesis nemesis;
    private final VipOwnershipScenario ownership;
    private final ConnectionTraffic traffic;
    private Duration convergence = Duration.ZERO;

    private Simulation(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        this.world = new World(settings, planted, transcript);
        this.dice = new SeededRandom(settings.seed()).fork("simulation");
        this.operators = new Operators(world, dice.fork("operators"));
        this.nemesis = new Nemesis(world, dice.fork("nemesis"), new MaintenanceScenario(world, operators));
        this.ownership = new VipOwnershipScenario(world, operators);
        this.traffic = new ConnectionTraffic(world);
    }

    static Result run(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        return run(settings, planted, transcript, Clients.NONE);
    }

    /** Runs a world; the clients write in it if it is of kind {@code ANYTHING} or {@code CONNECTIONS}. */
    static Result run(WorldSettings settings, PlantedBug planted, Transcript transcript, Clients clients) {
        var simulation = new Simulation(settings, planted, transcript);
        Optional<InvariantViolation> violation = Optional.empty();
        try {
            simulation.run(clients);
        } catch (InvariantViolation found) {
            violation = Optional.of(found);
            simulation.world.note(() -> "VIOLATION " + found.getMessage());
        }
        World world = simulation.world;
        world.coverage.count(Measure.LOSSY_CRASHES, world.log.crashesWithLoss());
        return new Result(
                settings,
                violation,
                world.scheduler.ran(),
                Duration.ofNanos(world.now()),
                simulation.convergence,
                world.logged(),
                world.coverage);
    }

    /** Returns a converged world without faults. */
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

    private void setUp() {
        world.note(() -> world.settings.toString());
        for (SimNode node : world.voters()) {
            world.scheduler.after(dice.millis(0, 400), node::start);
        }
        if (world.settings.voters() < world.settings.nodes()) {
            addNonVoters();
        }
        configure(new ArrayDeque<>(world.topology.configuration()));
        convergeWithin(SETUP_MAX);
        world.coverage.clearChecked();
        watchService();
    }

    /** Adds the non-voters as {@code node add} does, once the voters have committed their membership. */
    private void addNonVoters() {
        await(() -> !world.checks.canon.latest().nodes().members().isEmpty(), () -> "the membership is not committed");
        List<SimNode> added = new ArrayList<>(world.nodes());
        added.removeAll(world.voters());
        commitAll(added.stream()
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

    private void run(Clients clients) {
        setUp();
        if (world.settings.kind() == WorldSettings.Kind.SINGLE_PRIMARY) {
            new PrimaryScenario(world, operators, nemesis, traffic).run();
            return;
        }
        if (world.settings.kind() == WorldSettings.Kind.CONNECTIONS) {
            if (clients.equals(Clients.NONE)) {
                carryConnections();
            } else {
                carryConnections(clients);
            }
            return;
        }
        if (world.settings.kind() == WorldSettings.Kind.MINORITY_LOST) {
            loseMinority();
        } else if (world.settings.kind() == WorldSettings.Kind.WRITE_LOAD) {
            new WriteLoad(world, operators, world.settings.load()).run();
        } else {
            faults(clients);
        }
        nemesis.healAll();
        world.note(() -> "all faults have healed");
        convergence = convergeForGood(ConvergenceBound.of(world.settings));
        operators.requireAll();
        if (ownership.partition()) {
            var _ = convergeForGood(ConvergenceBound.of(world.settings));
        }
        traffic.finish();
        world.webhooks.finish();
        world.loadScenario.finish();
        if (new AddressConflictScenario(world).run()) {
            var _ = convergeForGood(ConvergenceBound.of(world.settings));
        }
        if (world.settings.kind() == WorldSettings.Kind.ANYTHING && clients.equals(Clients.NONE)) {
            carryConnectionsAfterHealing();
        }
        if (interruptsSplitChange(world.settings)) {
            interruptSplitChange();
        }
        moveVip();
    }

    /** Checks that the faults have left nothing behind that breaks connections at the next planned change. */
    private void carryConnectionsAfterHealing() {
        ClusterState cluster = world.checks.canon.latest();
        int pool = cluster.history().firstKey();
        List<Member> members = cluster.model().presentMembersOf(pool).stream()
                .filter(member -> cluster.generation(pool).orElseThrow().serves(member.id()))
                .toList();
        if (members.isEmpty()) {
            return;
        }
        traffic.exclusions.forgetFaults();
        traffic.start(CONNECTIONS_HEALED, BEFORE_CHANGE);
        world.run(BEFORE_CHANGE);
        Member member = members.getFirst();
        commitAll(List.of(Command.setMemberWeight(SimTopology.POOL, member.name(), member.weight() + 3)));
        var _ = convergeForGood(ConvergenceBound.of(world.settings));
        traffic.finish();
    }

    /** Returns true for the worlds whose last phase crashes controllers between the bundles of a change. */
    static boolean interruptsSplitChange(WorldSettings settings) {
        return settings.kind() == WorldSettings.Kind.ANYTHING
                && settings.whenEmpty() instanceof EmptyPolicy.FailOpen
                && settings.seed() % 2 == 0;
    }

    /** Removes the fail-open table, which takes several bundles. Few changes during the faults are split. */
    private void interruptSplitChange() {
        ClusterState cluster = world.checks.canon.latest();
        if (cluster.empty(cluster.history().firstKey())) {
            return;
        }
        var drawn = new SeededRandom(world.settings.seed()).fork("split change");
        Predicate<SimNode> before = world.crashesBetweenBundles;
        world.crashesBetweenBundles = node -> {
            boolean crashes = drawn.percent(40);
            if (crashes) {
                world.count(Nemesis.CRASH_BETWEEN_BUNDLES);
                world.scheduler.after(Duration.ZERO, node::stop);
                world.scheduler.after(drawn.millis(200, 2_000), node::start);
            }
            return crashes;
        };
        commitAll(List.of(new Command.SetWhenEmpty(SimTopology.LISTENER, new EmptyPolicy.Drop())));
        world.run(Duration.ofSeconds(5));
        world.crashesBetweenBundles = before;
        var _ = convergeForGood(ConvergenceBound.of(world.settings));
        await(
                () -> world.forwarders().stream().noneMatch(node -> node.ovs.holdsRemovedSlots()),
                () -> "the slots of a removed set were never deleted");
        commitAll(List.of(new Command.SetWhenEmpty(SimTopology.LISTENER, world.settings.whenEmpty())));
        var _ = convergeForGood(ConvergenceBound.of(world.settings));
    }

    private void carryConnections() {
        var scenario = new ConnectionScenario(world, operators);
        configureAndConverge(scenario.configuration());
        traffic.start(CONNECTIONS_MANY, world.settings.faults());
        scenario.startChanges();
        world.weights.plan(world.settings.faults());
        ownership.planMoves(world.settings.faults());
        nemesis.plan(world.settings.faults());
        world.run(world.settings.faults());
        scenario.stopChanges();
        nemesis.healAll();
        world.run(LAST_WRITES);
        configureAndConverge(scenario.restoreListener());
        traffic.finish();
        if (world.settings.network().startsWith(Forwarding.SOURCE_NAT)) {
            // Some of these connections lose their listener.
            traffic.openIdleConnections();
            world.run(LAST_WRITES);
            configureAndConverge(scenario.quiesce());
            world.run(SourceNatConnection.RESET_MAX);
            traffic.finish();
        } else {
            configureAndConverge(scenario.quiesce());
        }
        scenario.requireHandoversEnd();
        if (world.settings.seed() % 3 == 0) {
            // The next handover must ignore the entries that the first one has left for the same ports.
            traffic.reuseAllPorts();
            world.run(LAST_WRITES);
            configureAndConverge(List.of(scenario.drainAll()));
            traffic.finish();
            scenario.requireHandoversEnd();
        }
        scenario.requireEmptyTables();
    }

    /** Carries connections through the changes that the clients make. */
    private void carryConnections(Clients clients) {
        Runnable stopClients = clients.start(world, operators);
        convergeWithin(SETUP_MAX);
        traffic.start(CONNECTIONS_FEW, world.settings.faults());
        nemesis.plan(world.settings.faults());
        world.run(world.settings.faults());
        nemesis.healAll();
        stopClients.run();
        convergence = convergeForGood(ConvergenceBound.of(world.settings));
        traffic.finish();
    }

    private void configureAndConverge(List<Command> commands) {
        commitAll(commands);
        convergence = convergeForGood(ConvergenceBound.of(world.settings));
    }

    private void commitAll(List<Command> commands) {
        Queue<Command> left = new ArrayDeque<>(commands);
        configure(left);
        await(left::isEmpty, () -> "not accepted: " + left.peek());
    }

    private void await(BooleanSupplier condition, Supplier<String> otherwise) {
        long end = world.now() + SETUP_MAX.toNanos();
        while (!condition.getAsBoolean()) {
            if (world.now() > end) {
                throw new InvariantViolation(Invariant.CONVERGES_WITHIN_BOUND, otherwise.get());
            }
            world.run(CHECK_INTERVAL);
        }
    }

    private void moveVip() {
        if (world.checks
                .canon
                .latest()
                .history()
                .firstEntry()
                .getValue()
                .getLast()
                .eligible()
                .isEmpty()) {
            // Whoever operators have left without a member has no connections to keep.
            return;
        }
        var move = new VipMigrationScenario(world);
        configure(new ArrayDeque<>(List.of(move.begin())));
        world.run(VIP_CHANGES);
        convergeWithin(SETUP_MAX);
        move.connect();
        move.talk(world.topology.vip());
        move.talk(move.nextVip());
        // Convergence asks for the old one's packets too: from here on they are dropped.
        configure(new ArrayDeque<>(List.of(VipMigrationScenario.end())));
        world.run(VIP_CHANGES);
        move.talk(move.nextVip());
    }

    /** What was still under way when the faults healed may come after the first convergence. */
    private Duration convergeForGood(Duration bound) {
        long end = world.now() + bound.toNanos();
        var convergence = new ConvergenceCheck(world);
        while (true) {
            Duration took = bound.minus(Duration.ofNanos(end - world.now()))
                    .plus(convergeWithin(Duration.ofNanos(end - world.now())));
            world.run(STAYS);
            Optional<String> astray = world.forwarders().stream()
                    .flatMap(node -> world.checks.switches.astray(node, 0, PacketCorpus.SIZE).stream())
                    .findFirst();
            if (astray.isEmpty() && convergence.gaps().isEmpty()) {
                return took;
            }
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.CONVERGES_WITHIN_BOUND,
                        "does not stay converged within %d ms: %s %s"
                                .formatted(bound.toMillis(), convergence.gaps(), astray.orElse("")));
            }
        }
    }

    private void faults(Clients clients) {
        Runnable stopClients = () -> {};
        if (world.settings.kind() == WorldSettings.Kind.ANYTHING) {
            stopClients = clients.start(world, operators);
            // Other clients may change the service beyond recognition.
            if (clients.equals(Clients.NONE)) {
                traffic.start(CONNECTIONS_FEW, world.settings.faults());
            }
            operators.work();
            world.weights.plan(world.settings.faults());
            ownership.planMoves(world.settings.faults());
        } else {
            world.checks.forbidGenerations();
        }
        nemesis.plan(world.settings.faults());
        upgrade();
        world.run(world.settings.faults());
        operators.rest();
        stopClients.run();
    }

    /** Upgrades each node of an older feature level at some time during the faults. */
    private void upgrade() {
        var versions = new SeededRandom(world.settings.seed()).fork("upgrades");
        Duration faults = world.settings.faults();
        for (SimNode node : world.nodes()) {
            if (node.featureLevel() < FeatureLevel.known()) {
                Duration takes = versions.millis(100, 1_500);
                world.scheduler.after(versions.between(Duration.ZERO, faults), () -> node.upgrade(takes));
            }
        }
    }

    /** The others go on: they see a member die, and agree. */
    private void loseMinority() {
        List<SimNode> others = nemesis.loseMinority();
        world.run(dice.millis(0, 3_000));
        int host = nemesis.killHost();
        var convergence = new ConvergenceCheck(world, others, new TreeSet<>(List.of(SimTopology.hostName(host))));
        convergeWithin(ConvergenceBound.of(world.settings), convergence, Invariant.MAJORITY_MAKES_PROGRESS);
    }

    /** Writes the configuration, each command until it is done or was done. */
    private void configure(Queue<Command> left) {
        Command command = left.peek();
        if (command == null) {
            return;
        }
        SimNode node = dice.pick(world.voters());
        if (!node.running()) {
            world.scheduler.after(Duration.ofMillis(100), () -> configure(left));
            return;
        }
        operators.write(node, command, outcome -> {
            boolean done = outcome.filter(answer -> answer instanceof Outcome.Done
                            || (answer instanceof Outcome.Rejected(var cause, String _, String _, var _)
                                    && cause == Outcome.Cause.ALREADY_EXISTS))
                    .isPresent();
            if (done) {
                left.remove();
            }
            world.scheduler.after(Duration.ofMillis(done ? 0 : 100), () -> configure(left));
        });
    }

    private void watchService() {
        world.scheduler.after(Duration.ofMillis(500), () -> {
            world.checks.service();
            watchService();
        });
    }

    private Duration convergeWithin(Duration bound) {
        return convergeWithin(bound, new ConvergenceCheck(world), Invariant.CONVERGES_WITHIN_BOUND);
    }

    private Duration convergeWithin(Duration bound, ConvergenceCheck convergence, Invariant invariant) {
        long start = world.now();
        List<String> gaps = convergence.gaps();
        while (!gaps.isEmpty()) {
            if (world.now() - start > bound.toNanos()) {
                throw new InvariantViolation(
                        invariant,
                        "not converged after %d ms: %s".formatted(bound.toMillis(), String.join("; ", gaps)));
            }
            world.run(CHECK_INTERVAL);
            operators.overrideHeldChanges();
            gaps = convergence.gaps();
        }
        Duration took = Duration.ofNanos(world.now() - start);
        world.note(() -> "converged after " + took.toMillis() + " ms");
        return took;
    }
}
