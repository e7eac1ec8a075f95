package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Exit codes and previews must match what the cluster does with a change. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TruthfulCommandsTest {
    private RunningDevCluster cluster;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = new RunningDevCluster(27900);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private CommandResult ok(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS);
    }

    /** With an explicit timeout, a held write would wait for an override. */
    private CommandResult fails(String line) {
        return cluster.runWithDefaultTimeout(line).endsWith(ExitCode.FAILURE);
    }

    /** Writes the manifest of a service with two ports and the members blue and green. */
    private String file(String name, int host, int blue, int green) throws IOException {
        return " -f "
                + Files.writeString(directory.resolve("%s-%d-%d.yaml".formatted(name, blue, green)), """
                services:
                - name: %1$s
                  vip: '10.98.0.%2$d:80,443'
                  monitor: {type: tcp, rise: 1}
                  members:
                  - {name: blue, address: 10.20.0.1%2$d, weight: %3$d}
                  - {name: green, address: 10.20.0.2%2$d, weight: %4$d}
                """.formatted(
                                name, host, blue, green));
    }

    private static String revision(CommandResult ran) {
        Matcher revision = Pattern.compile("revision (\\d+)").matcher(ran.out() + ran.err());
        assertTrue(revision.find(), ran::toString);
        return revision.group(1);
    }

    private void awaitServing(String member) {
        cluster.runUntil("member explain " + member, ran -> ran.status() == 0);
    }

    private void serve(String name, int host) throws IOException {
        ok("apply --wait serving" + file(name, host, 90, 10));
    }

    private static void assertNamesHold(CommandResult ran, String pool) {
        assertTrue(
                ran.out()
                        .replaceAll("\\s", "")
                        .matches(".*\"holds\":\\[\\{\"pool\":\"%s\",[^}]*GUARD_DISRUPTION.*".formatted(pool)),
                ran::toString);
    }

    @Test
    void undoAndRollbackToATableThatHasServedTakeEffect() throws IOException {
        serve("back", 11);
        String swap = revision(fails("apply --exact" + file("back", 11, 0, 100)));
        ok("pool override back --guard disruption");
        ok("pool wait back");

        assertFalse(ok("undo --dry-run " + swap).out().contains("held"));
        String undo = revision(ok("undo " + swap));
        ok("pool wait back");
        ok("diff --exact" + file("back", 11, 90, 10));
        awaitServing("back/blue");

        Matcher generation = Pattern.compile("generation (\\d+)")
                .matcher(ok("pool plan back").out());
        assertTrue(generation.find());
        ok("undo --wait installed " + undo);
        ok("pool rollback back " + generation.group(1));
        // The override is used up.
        fails("member drain back/blue");
    }

    @Test
    void undoOfAnAdditionDeletesTheMemberThatTookMostSlots() throws IOException {
        serve("grown", 12);
        String added = revision(ok("member create grown/big 10.20.0.99:80 --weight 1000 --wait serving"));

        ok("undo --wait installed " + added);
    }

    @Test
    void undoToATableThatNeverServedIsHeldUntilOverridden() throws IOException {
        serve("redo", 13);
        String undo = revision(ok("undo " + revision(fails("apply" + file("redo", 13, 0, 100)))));

        assertNamesHold(fails("undo --dry-run -o json " + undo), "redo");
        assertNamesHold(fails("undo -o json " + undo), "redo");
        fails("undo --dry-run " + undo);
        fails("undo " + undo).prints("NOT IN EFFECT");
        ok("undo --override-guard --wait installed " + undo);
    }

    @Test
    void undoToMembersThatAreAllDownIsHeld() throws IOException {
        ok("apply --wait installed" + file("dead", 14, 100, 0));
        awaitServing("dead/blue");
        String swap = revision(ok("apply --exact --override-guard" + file("dead", 14, 0, 100)));
        awaitServing("dead/green");
        ok("dev fail dead/blue");
        cluster.runUntil("member list dead", ran -> ran.out().matches("(?s).*blue[^\n]* down.*"));

        fails("undo " + swap).prints("NOT IN EFFECT");
    }

    @Test
    void everyWriteAndPreviewReportsAHold() throws IOException {
        serve("held", 15);
        String swapped = file("held", 15, 0, 100);
        List<String> writes = List.of(
                "apply" + swapped,
                "member set held/blue --weight 0",
                "member weight held/blue 0",
                "member drain --host 10.20.0.115");

        // The first write causes the hold. The next two change nothing.
        for (String write : writes) {
            assertNamesHold(fails(write + " -o json --dry-run"), "held");
            assertNamesHold(fails(write + " -o json"), "held");
            assertNamesHold(fails(write + " -o json --dry-run"), "held");
        }
        assertTrue(fails("diff --exact" + swapped).out().contains("held: disruption-held"));
        assertNamesHold(fails("diff --exact -o json" + swapped), "held");
        assertTrue(fails("apply -o yaml" + swapped).out().contains("GUARD_DISRUPTION"));
        ok("apply --wait committed --dry-run" + swapped);
        assertNamesHold(ok("apply --wait committed -o json" + swapped), "held");
        fails("member create held/new 10.20.0.98:80");
        ok("pool set held --rise 2 --dry-run");
        ok("pool set held --rise 2");

        ok("apply --override-guard --dry-run" + swapped);
        fails("diff" + swapped);
        ok("apply --override-guard --wait installed" + swapped);
        ok("diff" + swapped);
    }

    @Test
    void previewOfAnyCommandOnAHeldPoolExitsLikeTheCommand() throws IOException {
        serve("stuck", 19);
        fails("apply" + file("stuck", 19, 0, 100));

        assertAll(Stream.of(
                        "pool set stuck --rise 1",
                        "service set stuck --monitor tcp",
                        "service set stuck --label a=b",
                        "monitor set stuck --fall 2",
                        "pool guards stuck --flap-limit 0",
                        "pool min-eligible stuck 1",
                        "pool override stuck --guard flapping",
                        "pool create follower --follow stuck --port 81",
                        "pool delete follower",
                        "listener create extra 10.98.0.119:80 --pool stuck",
                        "listener set extra --connection-rate 5",
                        "listener delete extra",
                        "listener delete stuck.443",
                        "member release stuck/blue",
                        "member set stuck/blue --label c=d",
                        "pool compact stuck",
                        "pool upgrade stuck --slots 2048",
                        "service delete stuck")
                .map(command -> () -> {
                    CommandResult preview = cluster.runWithDefaultTimeout(command + " --dry-run");
                    CommandResult real = cluster.runWithDefaultTimeout(command);
                    assertTrue(preview.status() == real.status() && real.status() <= 1, preview + "\n" + real);
                }));
    }

    @Test
    void overrideCoversADeletionAndIsNotLeftBehind() throws IOException {
        serve("cut", 16);
        ok("apply --override-guard" + file("cut", 16, 90, 10));
        Path onlyGreen = Files.writeString(directory.resolve("green.yaml"), """
                services:
                - {name: cut, vip: '10.98.0.16:80,443', monitor: {type: tcp, rise: 1}, members: [green=10.20.0.216]}
                """);

        fails("apply --exact -f " + onlyGreen).prints("disruption-held");
        ok("apply --exact --override-guard -f " + onlyGreen);
    }

    @Test
    void previewsPredictThePruneGuard() throws IOException {
        serve("kept", 17);
        cluster.runUntil("status kept", ran -> ran.status() == 0);
        String prune = " --prune -f " + Files.writeString(directory.resolve("one.yaml"), "pools: [{name: only}]");

        cluster.run("diff" + prune).endsWith(ExitCode.UNKNOWN).prints("add --allow-outage");
        fails("apply --dry-run" + prune).prints("add --allow-outage");
        fails("diff --allow-outage" + prune);
        ok("apply --dry-run --allow-outage" + prune);
    }

    @Test
    void revisionsOfTheClusterDoNotFailAnExpectedRevision() throws IOException {
        serve("trial", 18);
        String changed = revision(ok("monitor set trial --monitor http --rise 1"));
        String history = cluster.runUntil(
                        "history -o wide",
                        ran -> ran.out()
                                .lines()
                                .limit(2)
                                .anyMatch(line ->
                                        line.contains("trial") && !line.trim().startsWith(changed + " ")))
                .out();

        Path based = Files.writeString(
                directory.resolve("based.yaml"), "{revision: %s, pools: [{name: based}]}".formatted(changed));

        assertFalse(ok("apply --dry-run -f " + based).err().contains("will reject"));
        ok("apply --expected-revision " + changed + file("trial", 18, 80, 20));
        fails("apply --expected-revision " + changed + file("trial", 18, 70, 30))
                .prints("was expected");
        fails("apply --dry-run -f " + based).prints("will reject");
        assertFalse(history.lines().anyMatch(line -> line.contains("unknown") && line.contains("its trial")), history);
    }
}
