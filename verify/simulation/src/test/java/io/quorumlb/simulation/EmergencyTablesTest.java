package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Power cuts after which one node sees members up that its last committed table lacks. */
@Tag("simulation")
@Tag("slow")
class EmergencyTablesTest {

    /** Returns the faults by host, from be1 on. */
    private static List<RunningStep> loseServers(TakeoverCluster site, int count) {
        site.clients.abandon();
        List<RunningStep> faults = IntStream.rangeClosed(1, count)
                .mapToObj(host -> site.begin("server-silent be" + host))
                .toList();
        site.cluster.run(10);
        return faults;
    }

    private static ServiceHealth status(SimNode node) {
        return ServiceHealthEvaluator.of(node.state(), node.now()).getFirst();
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECT", "WITHDRAW", "DIRECT"})
    void nodeThatBootsAloneServesTheMembersThatHaveReturnedAndKeepsTheirConnections(Trait trait) {
        var site = new TakeoverCluster(1, trait);
        List<RunningStep> servers = loseServers(site, 3);
        assertEquals(List.of(), site.cluster.generation().eligible());
        RunningStep peer = site.begin("host-lost %s", site.owner);
        site.begin("host-lost %s", site.third);
        site.begin("host-lost %s for 2", site.survivor);
        servers.subList(0, 2).forEach(RunningStep::end);
        site.cluster.run(46);

        site.clients.open(8);
        assertEquals(List.of(), site.failures(3));
        assertEquals(ServiceHealth.State.DEGRADED, status(site.survivor).state());
        assertEquals(2, status(site.survivor).serving());

        peer.end();
        assertEquals(List.of(), site.failures(20));
        assertEquals(Map.of(), site.survivor.state().takeover().emergency().members());
    }

    @Test
    void survivorUsesOtherMembersIfThoseOfItsTableAreDownButNoDrainedOne() {
        var site = new TakeoverCluster(2);
        site.cluster.commit(ScriptedCluster.setAdmin(3, AdminState.DRAINED));
        List<RunningStep> servers = loseServers(site, 1);
        site.begin("host-lost %s", site.owner);
        site.begin("host-lost %s", site.third);
        site.cluster.run(6);
        servers.getFirst().end();
        site.cluster.run(6);
        assertTrue(site.survivor.state().takeover().emergency().members().isEmpty());

        site.begin("server-silent be2");
        site.cluster.run(8);

        assertEquals(List.of(), site.failures(3));
        assertEquals(1, status(site.survivor).serving());
    }
}
