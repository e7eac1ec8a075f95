package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.BE1;
import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows reported weights from the probes through gossip and the Raft log to the generations. */
class ReportedWeightsClusterTest {
    /** Longer than the pause between two changes. */
    private static final Duration LONG = Duration.ofSeconds(8);

    /** One probe interval and a commit. */
    private static final Duration PROMPT = Duration.ofSeconds(2);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void configure() {
        cluster.log.operator(new Command.Batch(IntStream.rangeClosed(1, 4)
                .<Command.Edit>mapToObj(id -> Command.setMemberWeight("web", "be" + id, 100))
                .toList()));
        setHeader("X-Weight");
        report(2, 2, 2, 2);
        cluster.run(LONG);
    }

    private Pool pool() {
        return cluster.log.state().model().pool("web").orElseThrow();
    }

    private void setHeader(String name) {
        HealthMonitor old = pool().monitor();
        var check = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "", name),
                Optional.empty());
        cluster.log.operator(Command.setPoolMonitor(
                "web", TestObjects.monitor(check, old.interval(), old.timeout(), old.rise(), old.fall())));
    }

    private void report(int... weights) {
        cluster.nodes().forEach(node -> reportTo(node, weights));
    }

    private static void reportTo(NodeDriver node, int... weights) {
        node.weights.clear();
        for (int i = 0; i < weights.length; i++) {
            node.weights.put(i + 1, OptionalInt.of(weights[i]));
        }
    }

    private PoolGeneration current() {
        return cluster.log.state().generation(WEB).orElseThrow();
    }

    private List<Integer> effective() {
        return current().members().stream().map(TableMember::effectiveWeight).toList();
    }

    private void await(Duration limit, Integer... weights) {
        cluster.until(() -> effective().equals(List.of(weights)), limit);
    }

    private void assertNoGeneration() {
        long number = current().number();
        cluster.run(LONG);
        assertEquals(number, current().number(), current()::reason);
    }

    private ServiceHealth service() {
        cluster.run(PROMPT);
        return ServiceHealthEvaluator.of(cluster.node(N2).state(), cluster.now())
                .getFirst();
    }

    @Test
    void reportedWeightsScaleConfiguredWeightsAndCeilings() {
        report(1, 2, 4, 4);
        await(LONG, 25, 50, 100, 100);
        assertTrue(
                current().reason().contains("reports weight")
                        && !current().reason().contains("ramps"),
                current()::reason);
        assertFalse(current().evidence().isEmpty());
        cluster.log.operator(Command.setMemberCeiling("web", "be1", 1));
        cluster.log.operator(Command.setMemberWeight("web", "be2", 120));
        await(PROMPT, 1, 60, 100, 100);
    }

    @Test
    void memberWithoutAHeaderTakesItsConfiguredWeightAndDoctorNamesIt() {
        report(1, 2, 2);
        cluster.run(LONG);
        assertEquals(List.of(50, 100, 100, 100), effective());
        assertTrue(StateFindings.of(cluster.node(N2).state(), cluster.now())
                .toString()
                .contains(ClusterFixture.key(4) + " serves without a reported weight"));
    }

    @Test
    void oneObserverChangesNothingEvenAsLeader() {
        reportTo(cluster.node(N1), 0, 1000, 1);
        assertNoGeneration();
    }

    @Test
    void weightMovesOnlyAsFarAsAMajorityAgrees() {
        reportTo(cluster.node(N1), 1000, 0, 2, 2);
        reportTo(cluster.node(N2), 4, 1, 2, 2);
        await(LONG, 100, 25, 50, 50);
    }

    @Test
    void zeroDrainsMostOfThePoolAtOnceWithoutAnyGuard() {
        PoolGuards old = pool().guards();
        cluster.log.operator(new Command.UpdatePool(
                "web",
                PoolFields.GUARDS.to(
                        new PoolGuards(10, 10, 90, old.flapping(), old.generationInterval(), old.settleMax()))));
        report(0, 0, 0, 2);
        await(PROMPT, 0, 0, 0, 100);
        assertEquals(Set.of(1, 2, 3, 4), cluster.log.state().membersWithConnections(WEB));
        assertTrue(cluster.log.state().isInHandover(WEB));
        assertEquals(ServiceHealth.State.SERVING, service().state());
    }

    @Test
    void drainedMemberKeepsItsConnectionsUntilItsHostDies() {
        report(0, 2, 2, 2);
        await(PROMPT, 0, 100, 100, 100);
        cluster.answers(BE1, false);
        cluster.run(LONG);
        assertTrue(current().keepsConnections(BE1));
        cluster.silent(BE1, true);
        cluster.until(() -> !current().keepsConnections(BE1), LONG.plus(PoolTimeout.HOST_DEFAULT));
    }

    @Test
    void allAtZeroEmptiesThePoolAndTheFirstReturnIsNotDamped() {
        report(0, 0, 0, 0);
        await(LONG, 0, 0, 0, 0);
        assertEquals(Set.of(1, 2, 3, 4), cluster.log.state().membersWithConnections(WEB));
        assertEquals(
                List.of("all members report weight 0: client packets are dropped"),
                service().reasons());
        assertEquals(
                List.of("4 reporting weight 0: be1, be2, be3, ..."), service().notes());
        report(0, 1, 0, 0);
        await(PROMPT, 0, 100, 0, 0);
    }

    @Test
    void onlyInstanceMovesBetweenMembersWithoutEmptyingThePool() {
        long start = current().number();
        for (int member : List.of(0, 1, 2, 3, 2, 1, 0)) {
            int[] weights = new int[4];
            weights[member] = 1;
            report(weights);
            cluster.until(() -> current().eligible().size() == 1 && current().serves(member + 1), PROMPT);
        }
        assertTrue(cluster.log.state().history().find(WEB).orElseThrow().stream()
                .noneMatch(generation ->
                        generation.number() > start && generation.eligible().isEmpty()));
    }

    @Test
    void smallChangesAreIgnoredAndFrequentOnesBatched() {
        report(100, 100, 100, 100);
        cluster.run(LONG);
        report(109, 91, 100, 100);
        assertNoGeneration();
        long start = current().number();
        for (int second = 0; second < 15; second++) {
            report(200 + 50 * second, 90 - 5 * second, 100, 100);
            cluster.run(Duration.ofSeconds(1));
        }
        assertEquals(start + 3, current().number());
    }

    @Test
    void weightsSurviveRestartsAndALeaderChange() {
        report(0, 1, 2, 2);
        await(LONG, 0, 50, 100, 100);
        cluster.restartControllers(N1, N2, N3);
        report(0, 1, 2, 2);
        cluster.log.elect(N2);
        assertNoGeneration();
    }

    @Test
    void failureRescalesNoOtherMemberAndAReturnAtZeroGetsNoTraffic() {
        report(4, 2, 2, 2);
        await(LONG, 100, 50, 50, 50);
        cluster.answers(BE1, false);
        await(LONG, 0, 50, 50, 50);
        assertFalse(current().keepsConnections(BE1));
        report(0, 2, 2, 2);
        cluster.answers(BE1, true);
        cluster.until(() -> current().serves(BE1) || current().reportedWeights().drains(BE1), LONG);
        assertEquals(List.of(0, 100, 100, 100), effective());
    }

    @Test
    void weightsApplyWhileTheDisruptionGuardHoldsAChange() {
        cluster.log.operator(new Command.Batch(IntStream.rangeClosed(1, 4)
                .<Command.Edit>mapToObj(id ->
                        Command.setMemberAdmin("web", "be" + id, id < 4 ? AdminState.DRAINED : AdminState.ENABLED))
                .toList()));
        report(2, 2, 2, 1);
        await(LONG, 100, 100, 100, 50);
        report(0, 2, 2, 1);
        await(LONG, 0, 100, 100, 50);
        assertNoGeneration();
    }

    @Test
    void removingTheHeaderRestoresConfiguredWeightsButAdmitsNoFailingMember() {
        report(0, 1, 2, 2);
        await(LONG, 0, 50, 100, 100);
        setHeader("");
        report();
        cluster.answers(BE1, false);
        cluster.until(() -> current().serves(BE1) || current().reportedWeights().equals(ReportedWeights.NONE), LONG);
        assertEquals(List.of(0, 100, 100, 100), effective());
    }
}
