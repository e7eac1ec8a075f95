package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new pool whose members pass their first checks one after another. */
@Tag("slow")
class ColdStartTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final SimCluster cluster = SimCluster.started();

    private PoolGeneration current() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
    }

    private void awaitServing(int members) {
        cluster.until(() -> cluster.generation() > 0 && current().eligible().size() == members, LIMIT);
    }

    private void stopAllMembers() {
        for (int member = 1; member <= 4; member++) {
            cluster.answers(member, false);
        }
    }

    private void startWithOneMember() {
        stopAllMembers();
        cluster.answers(1, true);
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        awaitServing(1);
    }

    private void startOtherMembers() {
        for (int member = 2; member <= 4; member++) {
            cluster.answers(member, true);
            cluster.run(Duration.ofMillis(700));
        }
        awaitServing(4);
    }

    @Test
    void initialResultsBeginNoHandoverButTheNextChangeDoes() {
        startWithOneMember();
        startOtherMembers();
        assertEquals(0, current().handoverFrom());
        cluster.admin("be1", AdminState.DRAINED);
        awaitServing(3);
        assertTrue(current().handoverFrom() > 0);
        assertEquals(Remembered.NOTHING, current().remembered());
    }

    @Test
    void memberThatStartsLateGetsAHandover() {
        startWithOneMember();
        cluster.run(Duration.ofSeconds(10));
        cluster.answers(2, true);
        awaitServing(2);
        assertTrue(current().handoverFrom() > 0);
        assertEquals(Remembered.NOTHING, current().remembered());
    }

    @Test
    void drainDuringTheStartGetsAHandover() {
        startWithOneMember();
        cluster.answers(2, true);
        awaitServing(2);
        cluster.admin("be1", AdminState.DRAINED);
        awaitServing(1);
        assertTrue(current().handoverFrom() > 0);
        assertEquals(Remembered.NOTHING, current().remembered());
    }

    @Test
    void afterAnOutageUdpSpreadsAndTcpIsHandedOver() {
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        awaitServing(4);
        stopAllMembers();
        awaitServing(0);
        cluster.answers(1, true);
        awaitServing(1);
        startOtherMembers();
        assertTrue(current().handoverFrom() > 0);
        assertEquals(Remembered.DATAGRAMS, current().remembered());
    }
}
