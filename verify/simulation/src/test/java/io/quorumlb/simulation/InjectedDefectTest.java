package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every node's core gets a state on which it throws for one pool or listener. That object keeps its flows and is reported, also
 * across a restart of all controllers, while pool web follows its changes.
 */
@Tag("slow")
@Tag("simulation")
class InjectedDefectTest {
    /** Id of the second pool, and of its listener. */
    private static final int OTHER = 2;

    private static final Ipv4Address OTHER_VIP = Ipv4Address.parse("10.99.0.77");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final World world =
            new World(WorldSettings.of(1, 3, Trait.DEDICATED, Trait.NAT), PlantedBug.NOTHING, Transcript.none());
    private final Operators operators = world.operators;

    @ParameterizedTest
    @EnumSource(names = {"POOL", "LISTENER"})
    void defectAffectsOnlyItsObject(Defect.Scope scope) {
        setUp();
        List<Flow> before = otherFlows();
        assertFalse(before.isEmpty());

        inject(
                scope == Defect.Scope.POOL
                        ? InjectedDefectTest::withDuplicateMember
                        : InjectedDefectTest::withoutHashFields);
        until("all nodes report the defect", () -> allReport(scope));
        changeWeb(2);
        assertEquals(before, otherFlows());

        world.nodes().forEach(SimNode::stop);
        world.nodes().forEach(SimNode::start);
        until("all nodes report it after a restart", () -> allReport(scope));
        changeWeb(1);
        assertEquals(before, otherFlows());
        until(
                "web is serving and the other service degraded",
                () -> services().equals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.DEGRADED)));

        inject(UnaryOperator.identity());
        until("both serve", () -> services().stream().allMatch(ServiceHealth.State.SERVING::equals));
    }

    @Test
    void convergenceCheckDetectsFlowsOfDeletedListener() {
        setUp();
        SimNode node = world.nodes().getFirst();
        List<Flow> before = node.ovs.flows();
        assertEquals(Optional.empty(), SwitchChecks.deletedListenerFlow(before, listenerIds()));

        write(new Command.DeleteListener("other"));
        assertTrue(SwitchChecks.deletedListenerFlow(before, listenerIds()).isPresent());
        until(
                "the switch drops the listener's flows",
                () -> SwitchChecks.deletedListenerFlow(node.ovs.flows(), listenerIds())
                        .isEmpty());
    }

    private Set<Integer> listenerIds() {
        return world.latest().model().listeners().keySet();
    }

    private static ClusterState withDuplicateMember(ClusterState state) {
        List<PoolGeneration> history = new ArrayList<>(state.history().getOrDefault(OTHER, List.of()));
        if (history.isEmpty()) {
            return state;
        }
        List<TableMember> members = new ArrayList<>(history.getLast().members());
        members.add(members.getFirst());
        history.add(history.removeLast().withMembers(members));
        return state.withHistory(state.history().with(OTHER, history));
    }

    @SuppressWarnings("NullAway") // The null is the injected defect.
    private static ClusterState withoutHashFields(ClusterState state) {
        Model model = state.model();
        return model.listeners()
                .find(OTHER)
                .map(listener -> listener.withHash(null))
                .map(listener -> state.withModel(new Model(
                        model.segments(),
                        model.pools(),
                        model.members(),
                        model.listeners().with(OTHER, listener),
                        model.loadBalancers())))
                .orElse(state);
    }

    private void setUp() {
        world.nodes().forEach(SimNode::start);
        world.topology.configuration().forEach(this::write);
        Pool web = world.latest().model().pools().firstEntry().getValue();
        write(new Command.CreatePool(web.withId(0).withName("other").withMinEligible(1)));
        var key = new MemberKey(world.topology.key(1).address(), 9090);
        write(new Command.CreateMember(
                "other", world.topology.segmentOf(1), new Member(0, 0, 0, "one", key, 1, AdminState.ENABLED)));
        write(new Command.CreateListener("other", world.topology.listener("other", OTHER_VIP)));
        until("both serve", () -> services().equals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.SERVING)));
        world.run(Duration.ofSeconds(5));
    }

    /** The write makes the nodes receive the state again. */
    private void inject(UnaryOperator<ClusterState> defect) {
        world.nodes().forEach(node -> node.inject(defect));
        write(Command.setMemberCeiling(SimTopology.POOL, SimTopology.hostName(2), 1));
    }

    private void changeWeb(int weight) {
        long generation = world.latest().generationNumber(1);
        write(Command.setMemberWeight(SimTopology.POOL, SimTopology.hostName(1), weight));
        until("every switch forwards by a new generation of web", () -> {
            operators.overrideHeldChanges();
            return world.latest().generationNumber(1) > generation
                    && world.nodes().stream()
                            .allMatch(node -> world.checks
                                    .switches
                                    .astray(node, 0, PacketCorpus.SIZE)
                                    .isEmpty());
        });
    }

    private boolean allReport(Defect.Scope scope) {
        return world.nodes().stream()
                .allMatch(node ->
                        node.state().defectsInEffect().stream().anyMatch(defect -> defect.concerns(scope, OTHER)));
    }

    private List<Flow> otherFlows() {
        return world.nodes().stream()
                .flatMap(node -> node.ovs.flows().stream())
                .filter(flow -> Cookie.pool(flow.cookie()) == OTHER)
                .toList();
    }

    private List<ServiceHealth.State> services() {
        SimNode node = world.nodes().getFirst();
        return ServiceHealthEvaluator.of(node.state(), node.now()).stream()
                .map(ServiceHealth::state)
                .toList();
    }

    private void write(Command command) {
        until("a leader", () -> world.nodes().getFirst().state().log().caughtUp());
        var done = new AtomicBoolean();
        operators.write(world.nodes().getFirst(), command, (Optional<Outcome> outcome) -> {
            assertTrue(outcome.filter(Outcome.Done.class::isInstance).isPresent(), () -> command + ": " + outcome);
            done.set(true);
        });
        until(command.toString(), done::get);
    }

    private void until(String what, BooleanSupplier condition) {
        long end = world.now() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            SimNode node = world.nodes().getFirst();
            assertTrue(
                    world.now() < end,
                    () -> "not in time: " + what + ": " + ServiceHealthEvaluator.of(node.state(), node.now()));
            world.run(Duration.ofMillis(100));
        }
    }
}
