package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.departure.AnnouncedRestart;
import io.quorumlb.simulation.PlannedStopTest.Site;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts the controller of a VIP's owner slowly, under clients that tolerate no lost packet. */
@Tag("slow")
@Tag("simulation")
class AnnouncedRestartTest {
    private static SimNode owner(Site site) {
        return site.receiver(0);
    }

    private static Shutdown announce(Site site) {
        var restart = new Shutdown(site.world, owner(site), false);
        long start = site.world.now();
        restart.announceRestart();
        site.serveUntil(restart::hasExited, 1);
        assertTrue(site.world.now() - start < AnnouncedRestart.LIMIT.toNanos(), "no peer has confirmed it");
        return restart;
    }

    @ParameterizedTest
    @CsvSource({"SOURCE_NAT, false, true", "SOURCE_NAT, true, false", "DIRECT, false, false"})
    void slowRestartMovesNothing(Forwarding mode, boolean witness, boolean leads) {
        var site = new Site(true, mode, witness);
        SimNode owner = owner(site);
        if (!leads) {
            ClusterSteps.lead(site.world, new NodeId("n2"));
            site.serveFor(2);
        }
        assertEquals(leads, owner.equals(site.cluster.leader()));
        var before = site.cluster.latest().vipOwners();

        Shutdown restart = announce(site);
        site.serveFor(15);
        assertEquals(Map.of(), site.cluster.latest().movedGateways());
        restart.startAgain();
        site.awaitRecovery();

        assertEquals(before, site.cluster.latest().vipOwners());
    }

    @Test
    void controllerThatDoesNotReturnLosesItsVip() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode owner = owner(site);
        var _ = announce(site);

        site.cluster.run(19);
        assertEquals(owner, owner(site));
        site.cluster.run(2);
        assertNotEquals(owner, owner(site));
    }

    @ParameterizedTest
    @CsvSource({"server-stopped be1, 4", "host-lost n1, 2", "switch-dead n1, 3"})
    void faultDuringTheRestartMovesTheVipWithoutFurtherDelay(String fault, int seconds) {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode owner = owner(site);
        var _ = announce(site);
        site.serveFor(7);

        site.world.begin(fault);
        site.cluster.run(seconds);

        assertEquals(new NodeId("n1"), owner.id);
        assertNotEquals(owner, owner(site));
    }

    @Test
    void crashAfterAnAnnouncedRestartGetsTheUsualGrace() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode owner = owner(site);
        announce(site).startAgain();
        site.awaitRecovery();

        owner.stop();
        site.cluster.run(6);

        assertNotEquals(owner, owner(site));
    }
}
