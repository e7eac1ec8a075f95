package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.VotingRole;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the documented recovery from a permanent loss of quorum, and the return of the lost nodes. */
@ClusterTest
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Order(10)
final class DisasterRecoveryIT {
    private static final int STOP_SECONDS = 20;

    @Test
    void survivorContinuesAndFormerNodesRejoin(Lab lab) {
        Container last = lab.container("n1");
        List<String> lost = Lab.others("n1");
        lost.forEach(node -> lab.container(node).stop(STOP_SECONDS));
        awaitWords(last, "node n1 has the most", "lbctl", "cluster", "recover");
        last.run("rm", "-f", "/tmp/before-recovery.backup");
        last.run("lbctl", "backup", "/tmp/before-recovery.backup");
        var alone = PollTimer.start();
        last.run("/opt/lab/controller", "stop");
        String printed = last.run("lbnode", "recover", "--cluster", "quorumlb-site", "--lost", String.join(",", lost));
        assertTrue(printed.contains("Node n1 will start as a single-node cluster"), printed);
        last.run("/opt/lab/controller", "start");
        awaitWords(last, "CONVERGED 1/1", "lbctl", "cluster", "status");
        alone.until("every client is served", () -> {
            Traffic seen = lab.traffic("--count", "200", "--rate", "100");
            return seen.lost() == 0 ? Optional.empty() : Optional.of(seen.toString());
        });
        Measurements.print(
                "n1 serves every client alone %s after its controller was stopped",
                Measurements.millis(alone.elapsed()));

        for (String node : lost) {
            Container back = lab.container(node);
            back.start();
            // Its Raft log now belongs to another cluster identity.
            awaitWords(last, "node '%s' has a different Raft log".formatted(node), "lbctl", "doctor");
            last.run("lbctl", "node", "add", node, "--address", lab.api(node).address());
            back.run("/opt/lab/controller", "stop");
            String reset = back.run("lbnode", "reset", "--node", node);
            assertTrue(reset.contains("will start empty"), reset);
            back.run("/opt/lab/controller", "start");
            var since = PollTimer.start();
            since.until(node + " votes", () -> votes(lab, node));
            Measurements.print("%s of before votes %s after its reset", node, Measurements.millis(since.elapsed()));
        }
        lab.awaitConverged(Lab.ALL);
    }

    private static void awaitWords(Container at, String words, String... command) {
        PollTimer.start().until("%s: %s".formatted(String.join(" ", command), words), () -> {
            Container.Output printed = at.exec(command);
            return printed.out().contains(words) ? Optional.empty() : Optional.of(printed.toString());
        });
    }

    private static Optional<String> votes(Lab lab, String node) {
        var nodes = lab.api("n1").nodes();
        return nodes.stream().anyMatch(one -> one.getId().equals(node) && one.getRole() == VotingRole.VOTING_ROLE_VOTER)
                ? Optional.empty()
                : Optional.of(nodes.toString());
    }
}
