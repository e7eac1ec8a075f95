package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.Forwarding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs one {@link FaultCase}, and checks the clients' results and the owners of the addresses after each fault. */
final class FaultCaseRun {
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(10);

    /** A restarted node gets its gateways back 10 s after it has recovered. */
    private static final Duration LAST_MOVE = Duration.ofSeconds(25);

    /** Longer than the time for which a node must be fit before anything returns to it. */
    private static final Duration QUIET = Duration.ofSeconds(13);

    private static final Duration SHORT_FAULT = Duration.ofSeconds(15);

    /** Outlasts the replication queues and the neighbour entries, which expire after 30 s. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(70);

    private static final Duration ROUND = Duration.ofMillis(500);
    private static final int CONNECTIONS = 8;

    private final FaultCase injected;
    private final ScriptedCluster cluster;
    private final World world;
    private final FaultInjector injector;
    private final SteadyClients clients;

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
                    "the simulation itself failed: %s --case %s".formatted(Run.PROGRAM, injected), e);
        }
    }

    /** Runs cases on all CPUs, reports each failure, and returns their number. */
    static int runAll(List<FaultCase> cases, Consumer<String> report) {
        var failures = new AtomicInteger();
        SeedRunner.forEach(
                cases.iterator(),
                injected -> run(injected, PlantedBug.NOTHING, Transcript.none()).ifPresent(violation -> {
                    failures.incrementAndGet();
                    report.accept("%s %s".formatted(injected, violation.getMessage()));
                }));
        return failures.get();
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
            injector.start(begun.last());
            observe(begun, premise);
            if (count < total && premise.allowsCopies()) {
                clients.open(CONNECTIONS / 2);
                cluster.run(2);
            }
        }
    }

    private void setUp() {
        injected.faults().forEach(injector::prepare);
        if (injected.layout().isSinglePrimary()) {
            cluster.convertToSinglePrimary();
        }
        world.run(QUIET);
        clients.open(CONNECTIONS);
        if (injected.layout().mode != Forwarding.SOURCE_NAT) {
            // These modes track and copy connections only during a handover.
            cluster.commit(world.topology.createMember(world.settings.members() + 1, 2));
            cluster.run(3);
        }
        require(clients.round().isEmpty(), Invariant.BEST_NODE_SERVES, () -> "connections fail without a fault");
        world.run(new SeededRandom(injected.seed()).fork("start").millis(1_000, 2_000));
        if (!cluster.leader().equals(injector.node(injected.layout().leader))) {
            throw new IllegalStateException("the wrong node leads: " + cluster.leader().id);
        }
    }

    /** Runs the clients until the owners have stopped changing. */
    private void observe(FaultCase begun, ServicePremise premise) {
        Duration length = injected.faults().size() == 1 || injected.seed() % 20 == 0 ? LONG_FAULT : SHORT_FAULT;
        boolean mustServe = premise.holds();
        boolean shared = begun.faults().stream().allMatch(fault -> fault.scope() == LastingFault.Scope.ALL);
        Duration allowed =
                FAILOVER_MAX.plus(begun.last().kind() == FaultKind.MEMBER_DEAD ? checkTime() : Duration.ZERO);
        String owners = owners();
        long movedAt = world.now();
        while (!hasPassed(length, injector.lastChangeAt()) || !hasPassed(QUIET, movedAt)) {
            world.run(ROUND);
            List<String> failures = clients.round();
            if (!failures.isEmpty()) {
                world.note(() -> "CLIENTS %d failures, first %s".formatted(failures.size(), failures.getFirst()));
                require(
                        !mustServe || !hasPassed(allowed, injector.lastChangeAt()),
                        Invariant.BEST_NODE_SERVES,
                        () -> "%s, %d connections fail; %s; %s"
                                .formatted(when(begun), failures.size(), failures.getFirst(), owners()));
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
                PrimaryScenario.requireAtMostOnePrimary(world);
            }
        }
    }

    private Duration checkTime() {
        HealthMonitor monitor = world.settings.monitor();
        return monitor.interval().multipliedBy(monitor.fall()).plus(monitor.timeout());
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
