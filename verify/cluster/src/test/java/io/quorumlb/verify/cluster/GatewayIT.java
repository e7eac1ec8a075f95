package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that requests and replies recover when a node freezes, and that the node does not reclaim its gateways early. */
@ClusterTest
@Order(6)
final class GatewayIT {
    private static final Duration BEFORE = Duration.ofSeconds(2);
    /** The target is two seconds. The extra second allows for one slow election on a two-core host. */
    private static final Duration COMPLETE = Duration.ofSeconds(3);

    private static final Duration FROZEN = Duration.ofSeconds(5);
    /** Gateways return after their preferred owner has been healthy for ten seconds. */
    private static final Duration SETTLED_MIN = Duration.ofSeconds(9);

    /** At ten samples a second: 1.5 s for the resumed node to be heard and for the failover owner to announce again. */
    private static final int LATE_ANSWER_SAMPLES = 15;

    private static final Duration HOME = Duration.ofSeconds(30);
    private static final int RATE = 200;

    private static final int SECONDS = 26;

    /** TCP retransmits after 200 ms at the earliest. A busy host delays a few of thousands of connections for as long. */
    private static final double SLOW_MILLIS = 200;

    /** A 100 ms pause of the host delays 2.4% of the connections. A lost path delays a third. */
    private static final double DELAYED_SHARE_MAX = 0.03;

    @Tag("long")
    @Test
    void aFrozenFollowersGatewaysGoToTheOthersAndComeHome(Lab lab) {
        freeze(lab, Lab.others(lab.leader()).getLast());
    }

    @Tag("long")
    @Test
    void soDoTheLeaders(Lab lab) {
        freeze(lab, lab.leader());
    }

    private static void freeze(Lab lab, String node) {
        NodeApi witness = lab.api(Lab.others(node).getFirst());
        lab.endHandovers();
        lab.awaitGatewaysReturned();
        awaitSeenAtHome(lab, node, "be1", "10.20.0.25" + node.substring(1));
        awaitSeenAtHome(lab, node, "be2", "10.30.0.25" + node.substring(1));
        List<CompletableFuture<List<String>>> neighbours = List.of(
                neighbours(lab, "be1", "10.20.0.25" + node.substring(1)),
                neighbours(lab, "be2", "10.30.0.25" + node.substring(1)));
        CompletableFuture<Traffic> traffic = lab.startTraffic(
                "--rate", Integer.toString(RATE), "--seconds", Integer.toString(SECONDS), "--timeout", "10");
        PollTimer.start().always("gateways at home", BEFORE, () -> witness.gatewaysAway());
        double frozenAt = System.currentTimeMillis() / 1000.0;
        Duration moved;
        try {
            var since = PollTimer.start();
            lab.container(node).pause();
            moved = since.until(
                    "gateways of " + node + " at others",
                    COMPLETE.multipliedBy(2),
                    () -> witness.gatewayOwners(node).contains(node)
                            ? Optional.of("owners " + witness.gatewayOwners(node))
                            : Optional.empty());
            since.always(
                    "gateways of " + node + " stay at others",
                    FROZEN,
                    () -> witness.gatewayOwners(node).contains(node)
                            ? Optional.of("owners " + witness.gatewayOwners(node))
                            : Optional.empty());
        } finally {
            lab.container(node).unpause();
        }
        double thawedAt = System.currentTimeMillis() / 1000.0;
        Duration returned = PollTimer.start().until("gateways at home again", HOME, () -> witness.gatewaysAway());
        Traffic all = traffic.join();
        List<Traffic.Connection> frozenTime = all.connectionsFrom(frozenAt).stream()
                .filter(connection -> connection.startedAt() < thawedAt)
                .toList();
        double complete = frozenTime.stream()
                .filter(GatewayIT::troubled)
                .mapToDouble(connection -> connection.startedAt() - frozenAt)
                .filter(start -> start < FROZEN.toSeconds())
                .max()
                .orElse(0);
        Measurements.print(
                "frozen %s: gateways at others after %s, connections whole again from %.2f s on, gateways at home %s after the thaw: %s",
                node, Measurements.millis(moved), complete, Measurements.millis(returned), all);
        assertEquals(0, all.lost(), all.toString());
        List<Traffic.Connection> late = frozenTime.stream()
                .filter(connection -> connection.startedAt() - frozenAt >= COMPLETE.toSeconds())
                .toList();
        long delayed = late.stream().filter(GatewayIT::troubled).count();
        assertTrue(
                delayed <= late.size() * DELAYED_SHARE_MAX,
                "%d of %d connections that began two seconds after the freeze had trouble"
                        .formatted(delayed, late.size()));
        assertTrue(returned.compareTo(SETTLED_MIN) > 0, "home again after " + returned);
        neighbours.forEach(sampled -> assertMovedOnce(sampled.join()));
        lab.awaitConverged(Lab.ALL, Lab.RECOVERY);
    }

    private static boolean troubled(Traffic.Connection connection) {
        return connection.lost() || connection.retransmits() > 0 || connection.millis() >= SLOW_MILLIS;
    }

    /** An earlier test may have moved the gateway. A member learns of its return shortly after the commit. */
    private static void awaitSeenAtHome(Lab lab, String node, String member, String gateway) {
        PollTimer.start().until("%s sees %s at home".formatted(member, gateway), HOME, () -> {
            String entry = lab.container(member).shell("ip -4 neigh show to " + gateway);
            boolean elsewhere =
                    entry.contains("lladdr") && !entry.contains("lladdr 02:51:55:0%s:".formatted(node.substring(1)));
            return elsewhere ? Optional.of(entry) : Optional.empty();
        });
    }

    /** Samples which MAC address a member has for a gateway, ten times a second for as long as there is traffic. */
    private static CompletableFuture<List<String>> neighbours(Lab lab, String member, String gateway) {
        CompletableFuture<List<String>> macs = new CompletableFuture<>();
        Thread.ofVirtual().name("neighbours").start(() -> {
            try {
                String out = lab.container(member)
                        .shell("for i in $(seq %d); do ip -4 neigh show to %s; sleep 0.1; done"
                                .formatted(SECONDS * 10, gateway));
                macs.complete(out.lines()
                        .map(line -> List.of(line.split(" ")))
                        .filter(words -> words.contains("lladdr"))
                        .map(words -> words.get(words.indexOf("lladdr") + 1))
                        .toList());
            } catch (RuntimeException e) {
                macs.completeExceptionally(e);
            }
        });
        return macs;
    }

    /**
     * Asserts that the member switched to another MAC address and back exactly once. A brief extra switch is tolerated: the resumed
     * node answers an ARP request from before the freeze, and the failover owner then corrects it.
     */
    private static void assertMovedOnce(List<String> macs) {
        List<String> all = changes(macs);
        Measurements.print("a member saw the gateway at %s", all);
        String home = macs.getFirst();
        int moved = IntStream.range(0, macs.size())
                .filter(i -> !macs.get(i).equals(home))
                .findFirst()
                .orElse(0);
        List<String> lasting = new ArrayList<>(macs.subList(0, moved));
        for (int i = moved; i < macs.size(); i++) {
            int next = Math.min(i + LATE_ANSWER_SAMPLES, macs.size() - 1);
            boolean late = macs.get(i).equals(home)
                    && macs.subList(i, next + 1).stream().anyMatch(mac -> !mac.equals(home));
            if (!late) {
                lasting.add(macs.get(i));
            }
        }
        List<String> changes = changes(lasting);
        assertEquals(3, changes.size(), all + ", lasting " + changes);
        assertEquals(changes.getFirst(), changes.getLast());
    }

    private static List<String> changes(List<String> macs) {
        return IntStream.range(0, macs.size())
                .filter(i -> i == 0 || !macs.get(i).equals(macs.get(i - 1)))
                .mapToObj(macs::get)
                .toList();
    }
}
