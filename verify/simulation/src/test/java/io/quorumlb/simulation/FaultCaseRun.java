package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.Redundancy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs one {@link FaultCase}, and checks the clients' results and the owners of the addresses after each fault. */
final class FaultCaseRun {

    /**
     * Allows for a leadership transfer after 20 s that exposes a hung controller, for its restart, and for its gateways
     * to return 10 s later.
     */
    private static final Duration LAST_MOVE = Duration.ofSeconds(45);

    /** Longer than the time for which a node must be fit before anything returns to it. */
    private static final Duration QUIET = Duration.ofSeconds(13);

    /** Outlasts the replication queues and the neighbour entries, which expire after 30 s. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(45);

    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int CONNECTIONS = 8;

    private final FaultCase injected;
    private final ScriptedCluster cluster;
    private final World world;
    private final FaultInjector injector;
    private final SteadyClients clients;

    /** False if a connection failed in the last round. A listener that is down cannot survive anything. */
    private boolean served = true;

    private FaultCaseRun(FaultCase injected, PlantedBug planted, Transcript transcript) {
        this.injected = injected;
        cluster = new ScriptedCluster(
                Simulation.converged(injected.layout().settings(injected.seed()), planted, transcript));
        world = cluster.world;
        injector = new FaultInjector(cluster, injected.layout());
        clients = new SteadyClients(world);
    }

    /** Returns the first violation of any invariant. */
    static Optional<InvariantViolation> run(FaultCase injected, PlantedBug planted, Transcript transcript) {
        try {
            new FaultCaseRun(injected, planted, transcript).run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        } catch (RuntimeException | AssertionError e) {
            throw new IllegalStateException(
                    "the simulation itself failed: %s --case %s".formatted(Simulate.PROGRAM, injected), e);
        }
    }

    /** Runs cases on all CPUs, reports each result, and returns those of the failed cases. */
    static List<String> runAll(List<FaultCase> cases, Consumer<String> report) {
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        SeedRunner.forEach(cases.iterator(), injected -> {
            Optional<String> failure;
            try {
                failure = run(injected, PlantedBug.NOTHING, Transcript.none()).map(InvariantViolation::getMessage);
            } catch (IllegalStateException e) {
                failure = Optional.of("the simulation itself failed: " + e.getCause());
            }
            String result = injected + " " + failure.orElse("PASSED");
            failure.ifPresent(_ -> failures.add(result));
            report.accept(result);
        });
        return List.copyOf(failures);
    }

    private void run() {
        setUp();
        int total = injected.faults().size();
        for (int count = 1; count <= total; count++) {
            FaultCase begun = injected.first(count);
            var premise = new ServicePremise(begun);
            if (!premise.keepsCopies()) {
                clients.abandon();
            }
            Optional<Invariant> promise = predictsSurvival(begun.last())
                    ? Optional.of(Invariant.REDUNDANCY_IS_REAL)
                    : Optional.of(Invariant.BEST_NODE_SERVES).filter(_ -> premise.holds());
            injector.start(begun.last());
            observe(begun, promise);
            if (count < total && premise.allowsCopies()) {
                clients.open(CONNECTIONS / 2);
                cluster.run(2);
            }
        }
    }

    /** Returns true if the fault is the loss of a host, and some node reports that the cluster would survive it. */
    private boolean predictsSurvival(LastingFault fault) {
        if (fault.kind() != FaultKind.HOST_LOST || injected.hasLatentFault() || !served) {
            return false;
        }
        NodeId lost = injector.node(fault.roles().getFirst()).id;
        return predictions()
                .anyMatch(prediction -> prediction.unknownReason().isEmpty()
                        && prediction.risks().stream()
                                .noneMatch(risk -> risk.node().equals(lost)));
    }

    private Stream<Redundancy> predictions() {
        return world.nodes().stream().filter(SimNode::acting).map(node -> {
            Redundancy prediction = RedundancyCheck.of(node.state(), node.now());
            world.note(node, () -> "PREDICTS " + prediction);
            return prediction;
        });
    }

    private void setUp() {
        world.peerPorts.startChecks();
        injected.faults().forEach(injector::prepare);
        if (injected.layout().isSinglePrimary()) {
            cluster.convertToSinglePrimary();
        }
        world.run(isLong() ? QUIET : Duration.ofSeconds(3));
        clients.open(CONNECTIONS);
        if (injected.layout().mode != Forwarding.SOURCE_NAT) {
            // These modes track and copy connections only during a handover.
            cluster.commit(world.topology.createMember(world.settings.members() + 1, 2));
            cluster.run(3);
        }
        require(clients.round().isEmpty(), Invariant.BEST_NODE_SERVES, () -> "connections fail without a fault");
        world.run(new SeededRandom(injected.seed()).fork("start").millis(1_000, 2_000));
        predictions()
                .forEach(prediction -> require(
                        prediction.state() == Redundancy.State.REDUNDANT,
                        Invariant.REDUNDANCY_IS_REAL,
                        () -> "without a fault, a node reports " + prediction));
        if (!cluster.leader().equals(injector.node(injected.layout().leader))) {
            throw new IllegalStateException("the wrong node leads: " + cluster.leader().id);
        }
    }

    /** Runs the clients until the owners have stopped changing. Without a promise, they may keep failing. */
    private void observe(FaultCase begun, Optional<Invariant> promise) {

        boolean shared = begun.faults().stream().allMatch(fault -> fault.scope() == LastingFault.Scope.ALL);
        Duration allowed = OutageExcuses.FAILOVER_MAX.plus(
                begun.last().kind() == FaultKind.MEMBER_DEAD ? world.settings.checkTime() : Duration.ZERO);
        Duration length = isLong() ? LONG_FAULT : allowed.plusSeconds(1);
        Duration quiet = begun.equals(injected) ? QUIET : Duration.ZERO;
        String owners = owners();
        long movedAt = world.now();
        while (!hasPassed(length, injector.lastChangeAt()) || !hasPassed(quiet, movedAt)) {
            world.run(ROUND);
            List<String> failures = clients.round();
            served = failures.isEmpty();
            if (!served) {
                world.note(() -> "CLIENTS %d failures, first %s".formatted(failures.size(), failures.getFirst()));
                promise.ifPresent(invariant -> require(
                        !hasPassed(allowed, injector.lastChangeAt()),
                        invariant,
                        () -> "%s, %d connections fail; %s; %s"
                                .formatted(when(begun), failures.size(), failures.getFirst(), owners())));
            }
            String before = owners;
            owners = owners();
            if (!owners.equals(before)) {
                movedAt = world.now();
                world.note(() -> "OWNERS " + owners());
                require(
                        !shared && !hasPassed(LAST_MOVE, injector.lastChangeAt()),
                        Invariant.OWNERSHIP_SETTLES,
                        () -> "%s, %s becomes %s".formatted(when(begun), before, owners()));
            }
            if (injected.layout().isSinglePrimary()) {
                PrimaryChecks.requireAtMostOnePrimary(world);
            }
        }
    }

    /** Returns true for one case in ten. */
    private boolean isLong() {
        return injected.seed() % 10 == 0;
    }

    private String owners() {
        ClusterState state = cluster.latest();
        return "VIPs %s, moved gateways %s, out of service %s"
                .formatted(
                        state.vipOwners().values().stream().map(VipOwner::node).toList(),
                        state.movedGateways(),
                        state.outOfService().keySet());
    }

    private String when(FaultCase begun) {
        return "%d ms after %s".formatted((world.now() - injector.lastChangeAt()) / 1_000_000, begun.last());
    }

    private boolean hasPassed(Duration time, long since) {
        return world.now() - since >= time.toNanos();
    }

    private static void require(boolean condition, Invariant invariant, Supplier<String> message) {
        if (!condition) {
            throw new InvariantViolation(invariant, message.get());
        }
    }
}
