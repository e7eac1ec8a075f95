package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.SwitchReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an Open vSwitch restart, and controllers that restart or freeze without a leader. */
@ClusterTest
@Order(5)
final class SwitchIT {
    /** {@code -Dquorumlb.leaderless=60} tests a longer period. */
    private static final Duration LEADERLESS = Duration.ofSeconds(Integer.getInteger("quorumlb.leaderless", 6));

    @Test
    void restartedSwitchIsRefilledAndTheOutageIsReported(Lab lab) {
        String node = Lab.others(lab.leader()).getFirst();
        Container container = lab.container(node);
        SwitchReport before = lab.api(node).report().getDatapath();
        assertTrue(before.getVersion().startsWith("3."), before.toString());
        assertEquals("netdev", before.getDatapathType());
        var since = PollTimer.start();
        container.shell("kill -9 $(cat /run/quorumlb/ovs-vswitchd.pid)");
        since.until("the restart is counted", () -> {
            SwitchReport now = lab.api(node).report().getDatapath();
            boolean ok = now.getRestarts() == before.getRestarts() + 1 && now.getLastOutageMillis() > 0;
            return ok ? Optional.empty() : Optional.of(now.toString());
        });
        Duration verified = since.until("its tables are verified", () -> lab.installed(node, Lab.ALL));
        SwitchReport after = lab.api(node).report().getDatapath();
        Measurements.print(
                "killed ovs-vswitchd of %s: verified again after %s; the node says %d ms from gone to verified",
                node, Measurements.millis(verified), after.getLastOutageMillis());
        assertEquals(before.getRepairedFlows(), after.getRepairedFlows(), "a restart is no repair");
        lab.awaitConverged(Lab.ALL);
    }

    @Tag("long")
    @Test
    void controllerThatStartsWithoutALeaderChangesNothingAndStaysInTraffic(Lab lab) {
        String node = Lab.others(lab.leader()).getFirst();
        List<String> others = Lab.others(node);
        Container container = lab.container(node);
        // A handover that ends or a gateway that returns meanwhile would change flows.
        lab.endHandovers();
        lab.awaitGatewaysReturned();
        lab.stableDump(node);
        String old = pid(container);
        var traffic = lab.startTraffic(
                "--rate",
                "200",
                "--seconds",
                Long.toString(LEADERLESS.plusSeconds(20).toSeconds()));
        others.forEach(other -> signal(lab, other, "STOP"));
        var since = PollTimer.start();
        try {
            since.until(
                    "no leader",
                    () -> lab.api(node).report().getLeader().isEmpty()
                            ? Optional.empty()
                            : Optional.of("leader " + lab.api(node).report().getLeader()));
            container.run("kill", "-9", old);
            since.until("a new controller", () -> {
                String now = pid(container);
                return now.equals(old) || now.isEmpty() ? Optional.of("pid " + now) : Optional.empty();
            });
            // A leader would fail over the gateways of a controller that starts slowly.
            since.until(
                    "it has read its switch",
                    () -> Optional.of(lab.api(node).report().getDatapath())
                            .filter(datapath -> !datapath.getConnected())
                            .map(SwitchReport::toString));
            PollTimer.start()
                    .always(
                            "it changes no flow",
                            LEADERLESS,
                            () -> Optional.of(lab.api(node).report().getDatapath())
                                    .filter(datapath -> datapath.getFlowModsSent() > 0)
                                    .map(SwitchReport::toString));
        } finally {
            others.forEach(other -> signal(lab, other, "CONT"));
        }
        Duration leaderless = since.elapsed();
        lab.awaitConverged(Lab.ALL);
        Traffic seen = traffic.join();
        NodeReport report = lab.api(node).report();
        Measurements.print(
                "controller of %s killed without a leader (%s): %d flow-mods, %s",
                node, Measurements.millis(leaderless), report.getDatapath().getFlowModsSent(), seen);
        assertEquals(0, report.getDatapath().getFlowModsSent(), report.toString());
        assertEquals(0, seen.lost(), seen.toString());
    }

    @Tag("long")
    @Test
    void allNodesServeWithoutControllersAndARestartedOneIsPreferred(Lab lab) {
        String node = Lab.others(lab.leader()).getFirst();
        // During a handover, a handshake is reset if its packets move to another node.
        lab.endHandovers();
        var traffic = lab.startTraffic("--rate", "200", "--seconds", "30");
        Lab.NODES.forEach(each -> signal(lab, each, "STOP"));
        Duration back;
        try {
            PollTimer.start().until("every node has stepped back", () -> steppedBack(lab));
            PollTimer.start().until("the router uses them all the same", () -> hops(lab, new TreeSet<>(Lab.NODES)));
            signal(lab, node, "KILL");
            back = PollTimer.start().until("only " + node + " is used", () -> hops(lab, new TreeSet<>(Set.of(node))));
        } finally {
            Lab.others(node).forEach(other -> signal(lab, other, "CONT"));
        }
        Traffic seen = traffic.join();
        Measurements.print(
                "all controllers were frozen until every node had stepped back: %s serves first %s after its restart; %s",
                node, Measurements.millis(back), seen);
        assertEquals(0, seen.lost(), seen.toString());
        lab.awaitConverged(Lab.ALL);
    }

    private static Optional<String> steppedBack(Lab lab) {
        return Lab.NODES.stream()
                .filter(node -> !lab.container(node)
                        .run("birdc", "-s", "/run/bird/bird.ctl", "show", "protocols", "vips")
                        .contains("down"))
                .findFirst()
                .map(node -> node + " announces as before");
    }

    private static void signal(Lab lab, String node, String signal) {
        lab.container(node).shell("kill -%s $(cat /run/quorumlb/controller.pid)".formatted(signal));
    }

    private static Optional<String> hops(Lab lab, SortedSet<String> wanted) {
        var hops = lab.router().hops();
        return hops.values().stream().allMatch(wanted::equals) ? Optional.empty() : Optional.of(hops.toString());
    }

    private static String pid(Container container) {
        return container.run("cat", "/run/quorumlb/controller.pid").strip();
    }
}
