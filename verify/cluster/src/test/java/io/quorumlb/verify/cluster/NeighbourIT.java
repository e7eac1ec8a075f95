package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests MAC address changes of a member and the router under traffic. */
@ClusterTest
@Tag("long")
@Order(3)
final class NeighbourIT {
    private static final Duration TRAFFIC_STARTS = Duration.ofSeconds(2);
    private static final String MEMBER_MAC = "02:51:55:be:01:99";
    private static final String ROUTER_MAC = "02:51:55:aa:01:99";

    @Test
    void aMemberThatSilentlyGetsAnotherMacAddressIsFollowed(Lab lab) {
        moves(lab, "be1", "10.20.0.2", MEMBER_MAC, "21");
    }

    @Test
    void aRouterThatSilentlyGetsAnotherMacAddressIsFollowed(Lab lab) {
        moves(lab, "router", "10.10.0.1", ROUTER_MAC, "25");
    }

    private static void moves(Lab lab, String host, String address, String mac, String table) {
        Container container = lab.container(host);
        String link = container
                .shell("ip -o -4 address show | awk '$4 ~ /^" + address + "\\// {print $2}'")
                .strip();
        String before =
                container.shell("cat /sys/class/net/" + link + "/address").strip();
        CompletableFuture<Traffic> traffic = lab.startTraffic("--count", "2000", "--rate", "200");
        try {
            PollTimer.start().always("traffic flows", TRAFFIC_STARTS, Optional::empty);
            var since = PollTimer.start();
            container.run("ip", "link", "set", link, "address", mac);
            Duration seen = since.until(
                    "the switches send to " + mac,
                    () -> Lab.NODES.stream()
                            .filter(node -> !flows(lab, node, table).contains(mac))
                            .findFirst()
                            .map(node -> node + " sends elsewhere"));
            Traffic answered = traffic.join();
            Measurements.print(
                    "%s gets another MAC address silently: in all three switches after %s; connections %s, lost for %s",
                    host, Measurements.millis(seen), answered, Measurements.millis(answered.lostFor()));
            Traffic afterwards = lab.traffic("--count", "100");
            assertEquals(0, afterwards.lost(), afterwards.toString());
        } finally {
            container.run("ip", "link", "set", link, "address", before);
        }
        PollTimer.start()
                .until(
                        "the switches send to " + before,
                        () -> Lab.NODES.stream()
                                .filter(node -> !flows(lab, node, table).contains(before))
                                .findFirst());
        lab.awaitConverged(Lab.ALL);
    }

    private static String flows(Lab lab, String node, String table) {
        return lab.container(node).run("ovs-ofctl", "-O", "OpenFlow15", "dump-flows", "br-lb", "table=" + table);
    }
}
