package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.UpgradePoolResponse;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Messages about held changes, plans and undo must match the behaviour of real nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GuardMessagesTest {
    private RunningDevCluster cluster;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = new RunningDevCluster(23300);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private Path manifest(String text) throws IOException {
        return Files.writeString(directory.resolve("site.yaml"), text);
    }

    /** Creates a pool with members a and b and a listener; any drain exceeds the pool's limit of moved slots. */
    private void createGuardedPool(String name, int number) {
        cluster.run("pool create %s --max-moved 100%% --rise 1".formatted(name)).endsWith(ExitCode.SUCCESS);
        cluster.run("listener create %1$s 10.98.0.%2$d:80 --pool %1$s".formatted(name, number))
                .endsWith(ExitCode.SUCCESS);
        createMember(name, "a", "10.20.0.201:" + number);
        createMember(name, "b", "10.20.0.202:" + number);
        cluster.run("pool guards %s --max-moved 10%%".formatted(name)).endsWith(ExitCode.SUCCESS);
    }

    private void createMember(String pool, String name, String address) {
        cluster.run("member create %s %s --pool %s --segment p2 --wait serving".formatted(name, address, pool))
                .endsWith(ExitCode.SUCCESS);
    }

    private static long count(String text, String part) {
        return Pattern.compile(part, Pattern.LITERAL).matcher(text).results().count();
    }

    @Test
    void heldApplyNamesTheGuardAndACommandThatLiftsIt() throws IOException {
        createGuardedPool("applied", 1);
        Path file = manifest("""
                members:
                - {name: a, pool: applied, segment: p2, address: "10.20.0.201:1", admin: drained}
                - {name: b, pool: applied, segment: p2, address: "10.20.0.202:1", admin: drained}
                """);

        CommandResult ran =
                cluster.run("apply -f " + file).endsWith(ExitCode.FAILURE).prints("disruption guard");

        cluster.run("apply -f " + file).endsWith(ExitCode.FAILURE).prints("disruption guard");
        cluster.run("apply --wait committed -f " + file)
                .endsWith(ExitCode.SUCCESS)
                .prints("disruption guard");
        String status = cluster.run("status").out();
        assertFalse(status.contains(" 2/0 "), status);
        String explained = cluster.run("member explain applied/a").out();
        assertFalse(explained.contains("takes no traffic"), explained);
        Matcher override = Pattern.compile("'lbctl (pool override [^']+)'").matcher(ran.err());
        assertTrue(override.find(), ran::toString);
        cluster.run(override.group(1)).endsWith(ExitCode.SUCCESS);
        cluster.run("pool wait applied").endsWith(ExitCode.SUCCESS);
        assertEquals(
                "", cluster.run("apply -f " + file).endsWith(ExitCode.SUCCESS).err());
    }

    @Test
    void heldDrainNamesTheGuardOnce() {
        createGuardedPool("drained", 2);

        CommandResult ran =
                cluster.runWithDefaultTimeout("member drain drained/a").endsWith(ExitCode.FAILURE);

        assertEquals(1, count(ran.err() + ran.out(), "would move"), ran::toString);
        assertFalse(ran.err().contains("waiting for"), ran::toString);
        cluster.run("member set drained/b --weight 0")
                .endsWith(ExitCode.FAILURE)
                .prints("disruption guard");
    }

    @Test
    void holdInAFollowingPoolIsReported() {
        createGuardedPool("leading", 3);
        cluster.run("pool guards leading --max-moved 100%").endsWith(ExitCode.SUCCESS);
        cluster.run("pool create following --follow leading --port 33 --max-moved 10%")
                .endsWith(ExitCode.SUCCESS);
        cluster.runUntil("member explain following/a", ran -> ran.status() == 0);
        cluster.runUntil("member explain following/b", ran -> ran.status() == 0);

        cluster.run("member drain leading/a --wait committed").prints("lbctl pool override following");
    }

    @Test
    void dryRunOfANewPoolBreaksNoConnections() throws IOException {
        CommandResult ran = cluster.run("apply --dry-run -f " + manifest("""
                pools:
                - name: new
                  slots: 256
                  monitor: {type: tcp, intervalMillis: 1000, timeoutMillis: 500, rise: 1, fall: 1}
                members:
                - {name: a, pool: new, segment: p2, address: "10.20.0.201:4"}
                """));

        assertTrue(
                ran.out()
                        .replace("\n  ", " ")
                        .contains("256 unassigned slots are assigned, no connections are affected"),
                ran::toString);
    }

    @Test
    void planOmitsDeletedMembersWithoutSlots() throws IOException {
        cluster.run("member delete mail/mx2 --wait installed").endsWith(ExitCode.SUCCESS);
        Path file = manifest("members: [{name: mx2, pool: mail, segment: p2, address: 10.20.0.204:25}]");

        String plan = cluster.run("pool plan mail -o json").out();
        String dryRun = cluster.run("apply --dry-run -f " + file).out();

        assertEquals(0, count(plan, "mx2"), plan);
        assertEquals(1, count(dryRun, "\nmx2 "), dryRun);
    }

    @Test
    void monitorThatFailsAllMembersIsNotCalledADisagreement() {
        // Probes of loopback members are real, and the dev cluster's own port does not serve this path.
        cluster.run("pool create real --monitor tcp --interval 500ms --rise 1 --fall 1")
                .endsWith(ExitCode.SUCCESS);
        cluster.run("member create a 127.0.0.1:23304 --pool real --segment loopback --wait serving")
                .endsWith(ExitCode.SUCCESS);
        cluster.run("monitor set real --monitor http --path /missing").endsWith(ExitCode.SUCCESS);

        String explained = cluster.runUntil(
                        "member explain real/a",
                        ran -> ran.out().contains("0 up, 3 down") && ran.out().contains("mass-failure-held"))
                .out();

        assertFalse(explained.contains("not every fresh node agrees"), explained);
        assertTrue(explained.contains("of the pool fails the changed health monitor"), explained);
    }

    @Test
    void upgradeWaitsForASlowNodeWithTheDefaultTimeout() {
        var slow = WaitForGenerationResponse.newBuilder().setGeneration(1);
        try (var node = new FakeNode()) {
            node.answers(
                    "UpgradePool",
                    UpgradePoolResponse.newBuilder().setRevision(3).build());
            // Each unverified response takes one second of the wait.
            for (int i = 0; i < 7; i++) {
                node.answers("WaitForGeneration", slow.build());
            }
            node.answers("WaitForGeneration", slow.setProven(true).build());

            CommandResult.at(node, "pool upgrade web --slots 2048").endsWith(ExitCode.SUCCESS);
        }
    }

    @Test
    void undoProposesARevisionThatItAccepts() {
        cluster.run("member set mail/mx1 --label rack=7").endsWith(ExitCode.SUCCESS);
        cluster.run("pool override mail").endsWith(ExitCode.SUCCESS);

        CommandResult ran = cluster.run("undo").endsWith(ExitCode.SUCCESS);

        Matcher proposal = Pattern.compile("To revert it: lbctl (undo \\d+)").matcher(ran.out());
        assertTrue(proposal.find(), ran::toString);
        String undone =
                cluster.run(proposal.group(1)).endsWith(ExitCode.SUCCESS).out();
        assertTrue(undone.contains("mail/mx1"), undone);
    }
}
