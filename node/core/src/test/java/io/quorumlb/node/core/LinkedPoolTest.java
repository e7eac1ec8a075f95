package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.TableMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A linked pool: the same four servers serve two ports, which fail independently. */
class LinkedPoolTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int TLS = 2;

    private final SimCluster cluster = SimCluster.converged();

    /** Returns the members that take traffic. */
    private List<Integer> serving(int pool) {
        return cluster.log.state().generation(pool).map(PoolGeneration::eligible).orElse(List.of()).stream()
                .map(TableMember::id)
                .toList();
    }

    private void serve(int pool, List<Integer> members) {
        cluster.until(() -> serving(pool).equals(members), LIMIT);
    }

    @BeforeEach
    void follow() {
        for (int member = 5; member <= 8; member++) {
            cluster.answers(member, true);
        }
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "web-tls", HashAlgoVersion.V2, 1024, ClusterFixture.MONITOR)
                        .withFollow(Optional.of(new FollowedPool("web", 443)))));
        serve(TLS, List.of(5, 6, 7, 8));
    }

    @Test
    void aPortThatFailsTakesItsServerOutOfOnePoolOnly() {
        long web = cluster.log.state().generationNumber(ClusterFixture.WEB);
        cluster.answers(5, false);
        serve(TLS, List.of(6, 7, 8));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(web, cluster.log.state().generationNumber(ClusterFixture.WEB));
        cluster.answers(5, true);
        serve(TLS, List.of(5, 6, 7, 8));
        cluster.answers(1, false);
        serve(ClusterFixture.WEB, List.of(2, 3, 4));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(5, 6, 7, 8), serving(TLS));
    }

    @Test
    void drainRemovesTheMemberFromBothPools() {
        cluster.log.operator(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        serve(ClusterFixture.WEB, List.of(2, 3, 4));
        serve(TLS, List.of(6, 7, 8));
    }
}
