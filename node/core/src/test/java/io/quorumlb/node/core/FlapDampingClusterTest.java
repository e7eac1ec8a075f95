package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.maglev.TableMember;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flap damping in a running cluster whose servers fail for a shared cause, or alone. */
@Tag("slow")
class FlapDampingClusterTest {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final double TICK_SECONDS = 0.1;
    private static final double PROBE_TIMEOUT_SECONDS = 0.5;

    /** Clients give up after this time, which limits a server's queue. */
    private static final double PATIENCE_SECONDS = 2;

    private final SimCluster cluster = SimCluster.converged();

    /** The work that waits on each server, in seconds, by member ID. */
    private final double[] queues = new double[5];

    private List<Integer> servers = List.of();

    private void useServers(int count) {
        servers = IntStream.rangeClosed(1, count).boxed().toList();
        IntStream.rangeClosed(count + 1, 4).forEach(id -> cluster.admin("be" + id, AdminState.DRAINED));
        cluster.until(() -> eligible().equals(servers), Duration.ofSeconds(5));
    }

    private List<Integer> eligible() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow().eligible().stream()
                .map(TableMember::id)
                .toList();
    }

    /**
     * Spreads a share of all servers' capacity over the eligible ones. A probe waits in the same queue as the clients.
     *
     * @return the number of ticks in which a server was slow or out of the table
     */
    private int load(double share, int seconds) {
        int impaired = 0;
        for (int tick = 0; tick < seconds / TICK_SECONDS; tick++) {
            List<Integer> serving = eligible();
            for (int id : servers) {
                double offered = serving.contains(id) ? share * servers.size() / serving.size() : 0;
                queues[id] = Math.clamp(queues[id] + (offered - 1) * TICK_SECONDS, 0, PATIENCE_SECONDS);
                cluster.answers(id, queues[id] < PROBE_TIMEOUT_SECONDS);
            }
            if (!serving.equals(servers) || servers.stream().anyMatch(id -> queues[id] >= PROBE_TIMEOUT_SECONDS)) {
                impaired++;
            }
            cluster.run(TICK);
        }
        return impaired;
    }

    private void restart(int member) {
        cluster.answers(member, false);
        cluster.run(Duration.ofSeconds(3));
        cluster.answers(member, true);
        cluster.run(Duration.ofSeconds(3));
    }

    private boolean exceedsFlapLimit(int id) {
        return cluster.node(ClusterFixture.N1)
                .state()
                .penalty(cluster.log.state().model().members().find(id).orElseThrow(), cluster.now())
                .heldDown();
    }

    @ParameterizedTest(name = "{0} servers at {1}")
    @CsvSource({"2, 0.7", "3, 0.7", "4, 0.6"})
    void poolRecoversWhenAnOverloadEnds(int count, double usual) {
        useServers(count);
        assertEquals(0, load(usual, 2));
        assertTrue(load(1.4, 20) > 0);
        assertTrue(servers.stream().anyMatch(this::exceedsFlapLimit));

        int _ = load(usual, 15);
        assertEquals(0, load(usual, 30));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void rollingRestartsKeepNoServerOut(int count) {
        useServers(count);
        for (int round = 0; round < 4; round++) {
            for (int id : servers) {
                restart(id);
                assertEquals(servers, eligible());
            }
        }
        assertTrue(servers.stream().allMatch(this::exceedsFlapLimit));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void serverThatFlapsAloneIsDampedAlsoAfterARollingRestart(int count) {
        useServers(count);
        servers.forEach(this::restart);
        for (int round = 0; round < 11; round++) {
            restart(ClusterFixture.BE1);
        }

        long generation = cluster.generation();
        for (int round = 0; round < 3; round++) {
            restart(ClusterFixture.BE1);
        }
        assertFalse(eligible().contains(ClusterFixture.BE1));
        assertEquals(generation, cluster.generation());
    }

    @ParameterizedTest
    @CsvSource({"2, 0.6", "3, 0.8"})
    void dampedServerReturnsWhenTheOthersCannotCarryItsLoad(int count, double usual) {
        useServers(count);
        for (int round = 0; round < 3; round++) {
            restart(ClusterFixture.BE1);
        }
        assertFalse(eligible().contains(ClusterFixture.BE1));

        int _ = load(usual, 20);
        assertEquals(0, load(usual, 10));
    }
}
