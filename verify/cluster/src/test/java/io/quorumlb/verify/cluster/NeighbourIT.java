package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests MAC address changes of a member and the router under traffic. */
@ClusterTest
@Tag("long")
@Order(3)
final class NeighbourIT {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final Duration TRAFFIC_STARTS = Duration.ofSeconds(2);
    private static final String MEMBER_MAC = "02:51:55:be:01:99";
    private static final String ROUTER_MAC = "02:51:55:aa:01:99";

    @Test
    void aMemberThatSilentlyGetsAnotherMacAddressIsFollowed(Lab lab) throws Exception {
        moves(lab, "be1", "10.20.0.2", MEMBER_MAC, "21");
    }

    @Test
    void aRouterThatSilentlyGetsAnotherMacAddressIsFollowed(Lab lab) throws Exception {
        moves(lab, "router", "10.10.0.1", ROUTER_MAC, "25");
    }

    private static void moves(Lab lab, String host, String address, String mac, String table) throws Exception {
        Container container = lab.container(host);
        String link = container
                .shell("ip -o -4 address show | awk '$4 ~ /^" + address + "\\// {print $2}'")
                .strip();
        String before =
                container.shell("cat /sys/class/net/" + link + "/address").strip();
        CompletableFuture<Traffic> traffic = lab.startTraffic("--count", "2000", "--rate", "200");
        try {
            var started = PollTimer.start();
            started.until(
                    "traffic flows",
                    LIMIT,
                    () -> started.elapsed().compareTo(TRAFFIC_STARTS) > 0
                            ? Optional.empty()
                            : Optional.of("it has just begun"));
            var since = PollTimer.start();
            container.run("ip", "link", "set", link, "address", mac);
            Duration seen = since.until(
                    "the switches send to " + mac,
                    LIMIT,
                    () -> Lab.NODES.stream()
                            .filter(node -> !flows(lab, node, table).contains(mac))
                            .findFirst()
                            .map(node -> node + " sends elsewhere"));
            Traffic answered = traffic.get(60, TimeUnit.SECONDS);
            Measurements.print(
                    "%s gets another MAC address silently: in all three switches after %s; connections %s, lost for %s",
                    host, Measurements.millis(seen), answered, Measurements.millis(answered.lostFor()));
            assertTrue(answered.lostFor().compareTo(LIMIT) <= 0, answered.toString());
            assertTrue(answered.lost() <= 600, answered.toString());
        } finally {
            container.run("ip", "link", "set", link, "address", before);
        }
        PollTimer.start()
                .until(
                        "the switches send to " + before,
                        LIMIT,
                        () -> Lab.NODES.stream()
                                .filter(node -> !flows(lab, node, table).contains(before))
                                .findFirst());
        lab.awaitConverged(Lab.ALL, Lab.RECOVERY);
    }

    private static String flows(Lab lab, String node, String table) {
        return lab.container(node).run("ovs-ofctl", "-O", "OpenFlow15", "dump-flows", "br-lb", "table=" + table);
    }
}
