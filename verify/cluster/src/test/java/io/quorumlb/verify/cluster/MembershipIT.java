package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.VotingRole;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests removing, re-adding and replacing a node under traffic. */
@ClusterTest
@Order(5)
final class MembershipIT {
    private static final String ADDRESS = "172.30.0.13";

    private static String lbctl(Lab lab, String... arguments) {
        // The default timeout gives each node less than 2 s, which a busy host can miss.
        Stream<String> line = Stream.concat(Stream.of("lbctl", "--timeout", "60s"), Stream.of(arguments));
        return lab.container("n1").run(line.toArray(String[]::new));
    }

    private static List<ClusterNode> nodes(Lab lab) {
        return lab.api("n1").nodes();
    }

    private static void awaitVote(Lab lab, String node) {
        PollTimer.start()
                .until(
                        node + " votes",
                        () -> nodes(lab).stream()
                                        .anyMatch(one -> one.getId().equals(node)
                                                && one.getRole() == VotingRole.VOTING_ROLE_VOTER)
                                ? Optional.empty()
                                : Optional.of(nodes(lab).toString()));
    }

    @Test
    void aNodeIsRemovedAndAddedAgain(Lab lab) {
        PollTimer.start()
                .until(
                        "the cluster knows its nodes",
                        () -> nodes(lab).stream()
                                        .noneMatch(node -> node.getDisk().isEmpty())
                                ? Optional.empty()
                                : Optional.of(nodes(lab).toString()));
        CompletableFuture<Traffic> traffic = lab.startTraffic("--seconds", "20", "--rate", "50");
        assertTrue(lbctl(lab, "node", "remove", "n3").contains("node n3 removed"));
        assertEquals(
                List.of("n1", "n2"), nodes(lab).stream().map(ClusterNode::getId).toList());
        awaitLog(lab.container("n3"), "lbctl node add n3 --address " + ADDRESS);
        lbctl(lab, "node", "add", "n3", "--address", ADDRESS);
        awaitVote(lab, "n3");
        lab.awaitConverged(Lab.ALL);
        Traffic seen = traffic.join();
        assertEquals(0, seen.lost(), seen.toString());
    }

    /** After the reset, the node is in the same state as after a disk loss. */
    @Tag("long")
    @Test
    void aNodeWhoseLogIsDamagedComesBackByTheCommandsThatItNames(Lab lab) {
        Container n3 = lab.container("n3");
        n3.shell("""
                for log in /var/lib/quorumlb/raft/*/current/log_*; do
                  printf damaged | dd of=$log bs=1 seek=40 conv=notrunc status=none
                done
                kill -9 $(cat /run/quorumlb/controller.pid)""");
        awaitLog(lab.container("n3"), "Run 'lbnode reset' here");
        awaitLog(lab.container("n3"), "controller exited with status 65");
        n3.run("/opt/lab/controller", "stop");
        n3.run("/opt/quorumlb/lbnode/bin/lbnode", "reset", "--node", "n3");
        n3.run("/opt/lab/controller", "start");
        awaitLog(lab.container("n3"), "this node's Raft log is missing; run 'lbctl node replace n3'");
        assertTrue(n3.shell("curl -s http://127.0.0.1:7480/readyz")
                .contains("not ready: waiting to be admitted to cluster"));
        lbctl(lab, "node", "replace", "n3");
        awaitVote(lab, "n3");
        lab.awaitConverged(Lab.ALL);
    }

    /** Without a responding peer, the node cannot tell the loss from the first start of a cluster. */
    @Tag("long")
    @Test
    void aNodeThatStartsAloneWithoutItsLogDoesNotVote(Lab lab) {
        for (String node : Lab.NODES) {
            lab.container(node).run("/opt/lab/controller", "stop");
        }
        // The other tests give n3 an enrollment, and with it a Raft peer ID that a new log does not have.
        Container n2 = lab.container("n2");
        n2.run("/opt/quorumlb/lbnode/bin/lbnode", "reset", "--node", "n2");
        n2.run("/opt/lab/controller", "start");
        String votes = "cat /var/lib/quorumlb/raft/*/current/raft-meta 2> /dev/null || true";
        PollTimer.start()
                .until(
                        "a new Raft log on n2",
                        () -> n2.shell(votes).isBlank() ? Optional.of("none yet") : Optional.empty());
        lab.container("n1").run("/opt/lab/controller", "start");
        awaitLog(n2, "node n1 knows this node with another Raft log");
        awaitLog(n2, "this node's Raft log is missing; run 'lbctl node replace n2'");
        assertFalse(n2.shell(votes).contains("votedFor=n1"));
        lab.container("n3").run("/opt/lab/controller", "start");
        // The call fails until n1 and n3 have elected a leader.
        PollTimer.start().until("n2 is replaced", () -> {
            lbctl(lab, "node", "replace", "n2");
            return Optional.empty();
        });
        awaitVote(lab, "n2");
        lab.awaitConverged(Lab.ALL);
    }

    private static void awaitLog(Container node, String words) {
        PollTimer.start()
                .until(
                        "the expected line in the node's log",
                        () -> node.log().contains(words) ? Optional.empty() : Optional.of("nothing yet"));
    }
}
