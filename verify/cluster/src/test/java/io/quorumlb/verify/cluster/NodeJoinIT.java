package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.VotingRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that an unconfigured fourth host joins the cluster, serves and leaves, following the manual. */
@ClusterTest
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Order(8)
final class NodeJoinIT {
    private static final Map<String, String> FOURTH = Map.of("QUORUMLB_OVERRIDES", "fourth");
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern COMMAND = Pattern.compile("on the new host within 15 minutes: (lbnode join \\S+)");
    private static final String NETWORK = " --uplink x-uplink=10.10.0.14/24,fd00:10::14/64"
            + " --segment p2=x-p2=10.20.0.14/24,fd00:20::14/64 --segment p3=x-p3=10.30.0.14/24,fd00:30::14/64"
            + " --next-hop 10.10.0.1,fd00:10::1";

    @BeforeEach
    void boot(Lab lab) {
        lab.container("client").run("rm", "-f", "/run/four");
        LabScript.run(FOURTH, "cluster-compose/compose", "up", "-d", "--no-deps", "n4");
        // The operator needs the CA directory on the host where lbctl runs.
        lab.container("n1").shell("mkdir -p /root/quorumlb-ca");
        for (String file : List.of("ca.crt", "ca.key")) {
            lab.container("n1").copyIn(LabCredentials.file(file), "/root/quorumlb-ca");
        }
    }

    @AfterEach
    void discard(Lab lab) {
        lab.container("n1").exec("lbctl", "node", "remove", "n4");
        LabScript.run(FOURTH, "cluster-compose/compose", "rm", "--stop", "--force", "--volumes", "n4");
        lab.container("n1").run("rm", "-r", "/root/quorumlb-ca");
    }

    @Test
    void hostJoinsWithOneCommandServesAndLeaves(Lab lab) {
        Container operator = lab.container("n1").withTimeout(LIMIT);
        CompletableFuture<Traffic> traffic = CompletableFuture.supplyAsync(() -> Traffic.send(
                lab.container("client").withTimeout(LIMIT.multipliedBy(3)),
                LabPool.WEB,
                "--seconds",
                Long.toString(LIMIT.multipliedBy(2).toSeconds()),
                "--until",
                "/run/four",
                "--rate",
                "50"));
        try {
            // Repeating the command issues a new token.
            assertTrue(add(operator).out().startsWith("node n4 added; it becomes a voter once"));
            Container.Output again = add(operator);
            assertTrue(again.out().contains("was already added and can still join"), again.toString());
            Matcher printed = COMMAND.matcher(again.err());
            assertTrue(printed.find(), again.toString());
            var since = PollTimer.start();
            String joined = lab.container("n4").shell(printed.group(1) + NETWORK);
            assertTrue(joined.contains("node n4 joins cluster quorumlb-site"), joined);
            since.until("n4 votes", () -> missing(lab));
            since.until("routes over four nodes", () -> hops(lab, 4));
            Measurements.print(
                    "a new machine votes and serves %s after 'lbnode join'", Measurements.millis(since.elapsed()));

            lab.router().pin("n4");
            Traffic alone = lab.traffic("--count", "400", "--rate", "200");
            lab.router().unpin();
            assertEquals(0, alone.lost(), alone.toString());

            assertEquals("node n4 removed\n", operator.run("lbctl", "--timeout", "60s", "node", "remove", "n4"));
            PollTimer.start().until("routes over three nodes", () -> hops(lab, 3));
            PollTimer.start()
                    .until(
                            "n4 waits to be added again",
                            () -> lab.container("n4").log().contains("run 'lbctl node add n4 --address 172.30.0.14'")
                                    ? Optional.empty()
                                    : Optional.of("its log does not say so"));
        } finally {
            lab.container("client").run("touch", "/run/four");
        }
        Traffic seen = traffic.join();
        assertEquals(0, seen.lost(), seen.toString());
    }

    private static Container.Output add(Container operator) {
        Container.Output printed = operator.exec("bash", "-c", "cd /root && lbctl node add n4 --address 172.30.0.14");
        assertEquals(0, printed.status(), printed.toString());
        return printed;
    }

    /** Returns a mismatch unless the new node votes and every node has verified every table. */
    private static Optional<String> missing(Lab lab) {
        GetClusterStatusResponse status = lab.api("n1").status();
        List<ClusterNode> nodes = lab.api("n1").nodes();
        boolean votes = nodes.stream()
                .anyMatch(node -> node.getId().equals("n4") && node.getRole() == VotingRole.VOTING_ROLE_VOTER);
        return votes && status.getConverged() && status.getNodesCount() == 4
                ? Optional.empty()
                : Optional.of(status.getVerdict() + nodes);
    }

    private static Optional<String> hops(Lab lab, int nodes) {
        var hops = lab.router().hops();
        return hops.values().stream().allMatch(some -> some.size() == nodes)
                ? Optional.empty()
                : Optional.of(hops.toString());
    }
}
