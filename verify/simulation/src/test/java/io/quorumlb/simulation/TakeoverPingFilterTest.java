package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.simulation.SimPingFilter.Policy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Cuts and deaths behind a router that limits, drops or translates pings. */
@Tag("simulation")
@Tag("slow")
class TakeoverPingFilterTest {

    @ParameterizedTest
    @EnumSource
    void nodeThatIsCutOffTakesNothing(Policy policy) {
        var site = new TakeoverCluster(1);
        site.world.lan.pings.policy = policy;

        site.begin("partition %s and all", site.survivor);
        site.cluster.run(30);

        assertEquals(0, site.takeovers());
        assertEquals(List.of(), site.failures(2));
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP", "LOSS", "GLOBAL_LIMIT", "DESTINATION_LIMIT"})
    void nodeThatBootsBehindACutTakesNothing(Policy policy) {
        var site = new TakeoverCluster(2);
        site.world.lan.pings.policy = policy;

        site.begin("host-lost %s for 1", site.survivor);
        site.begin("partition %s and all", site.survivor);
        site.cluster.run(55);

        assertTrue(site.survivor.state().takeover().standalone().isOn());
        assertEquals(0, site.takeovers());
        assertEquals(List.of(), site.failures(2));
    }

    @ParameterizedTest
    @EnumSource(names = {"GLOBAL_LIMIT", "DESTINATION_LIMIT", "SLOW_DESTINATION_LIMIT"})
    void nodesThatCompeteForALimitTakeNothing(Policy policy) {
        var site = new TakeoverCluster(3);
        site.world.lan.pings.policy = policy;

        site.begin("partition all and all");
        site.cluster.run(45);

        assertEquals(0, site.takeovers());
    }

    @ParameterizedTest
    @CsvSource({
        "HAIRPIN_NAT, 6",
        "LOSS, 10",
        "LIMIT_WITH_REPLIES, 20",
        "DESTINATION_LIMIT, 25",
        "SOURCE_LIMIT, 60",
        "GLOBAL_LIMIT, 90"
    })
    void survivorTakesOverOnceAfterARealDeath(Policy policy, int seconds) {
        var site = new TakeoverCluster(4);
        site.world.lan.pings.policy = policy;
        site.cluster.run(40);

        site.begin("host-lost %s", site.third);
        site.begin("host-lost %s", site.owner);
        site.cluster.run(seconds);

        assertEquals(List.of(site.survivor), site.answering());
        assertEquals(List.of(), site.failures(20));
        assertEquals(0, site.survivor.state().takeover().releases());
    }

    @Test
    void statusNamesARouterThatHasBegunToDropPings() {
        var site = new TakeoverCluster(5);
        site.world.lan.pings.policy = Policy.DROP;

        site.begin("host-lost %s", site.third);
        site.begin("host-lost %s", site.owner);
        site.cluster.run(15);

        String reason = site.status(site.survivor).reason();
        assertTrue(reason.contains("drops its pings") && reason.contains("serve-alone"), reason);
    }
}
