package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Returns a VIP to its preferred node, under clients that tolerate no lost packet. */
@Tag("slow")
@Tag("simulation")
class VipFailbackTest {
    @ParameterizedTest
    @EnumSource(names = {"SOURCE_NAT", "DIRECT"})
    void vipReturnsAfterARebootAndALeaderChange(Forwarding mode) {
        var site = new PlannedStopTest.Site(true, mode, false);
        SimNode preferred = site.cluster.followers().getFirst();
        SimNode second = site.cluster.followers().getLast();
        prefer(site.cluster, preferred.id, second.id);
        site.serveUntil(() -> site.receiver(0).equals(preferred), 15);
        site.serveFor(2);

        Shutdown reboot = site.shutDown(preferred, true);
        site.serveUntil(reboot::hasExited, 8);
        site.serveFor(3);
        reboot.startAgain();
        site.serveFor(6);
        assertEquals(second, site.receiver(0));

        SimNode leader = site.cluster.leader();
        site.serveUntil(site.shutDown(leader, true)::hasExited, 8);
        site.serveUntil(() -> site.receiver(0).equals(preferred), 15);
        assertNotEquals(leader, site.cluster.leader());
        site.serveFor(2);
        site.exchangeOnAll();
    }

    @Test
    void vipWaitsUntilItsConnectionsAreCopied() {
        var site = new PlannedStopTest.Site(true, Forwarding.SOURCE_NAT, false);
        SimNode owner = site.receiver(0);
        SimNode preferred = site.world.nodes().stream()
                .filter(node -> !node.equals(owner))
                .findFirst()
                .orElseThrow();
        RunningStep lostCopies = site.cluster.world.begin("copies-lost " + owner);
        site.serveFor(6);

        prefer(site.cluster, preferred.id);
        site.serveFor(10);
        assertEquals(owner, site.receiver(0));

        lostCopies.end();
        site.serveUntil(() -> site.receiver(0).equals(preferred), 15);
        site.exchangeOnAll();
    }

    private static void prefer(ScriptedCluster cluster, NodeId... nodes) {
        cluster.commit(new Command.SetListener(
                SimTopology.POOL,
                cluster.latest()
                        .model()
                        .listener(SimTopology.LISTENER)
                        .orElseThrow()
                        .withPreferredNodes(List.of(nodes))));
    }
}
