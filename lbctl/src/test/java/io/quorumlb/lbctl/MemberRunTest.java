package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code lbctl member run} with real processes against a cluster of {@code lbnode dev}. Each test has its own pools. */
@Tag("slow")
class MemberRunTest extends MemberRunFixture {
    MemberRunTest() {
        super(27100);
    }

    @Test
    @Tag("long")
    void hostInSeveralPoolsHasOneTurn() {
        pool("shop1", 2);
        int port = lastPort;
        pool("shop2", 2);
        run("-l app=shop --dry-run", "false")
                .endsWith(ExitCode.SUCCESS)
                .writes("turn 1: shop1/m1, shop2/m1\nturn 2: shop1/m2, shop2/m2\n");

        run("-l app=shop", "echo $LB_POOL $LB_MEMBER $LB_ADDRESS $LB_HOST $LB_PORT $LB_MEMBERS >> log")
                .endsWith(ExitCode.SUCCESS)
                .prints("shop2/m2 is serving");

        assertEquals(
                IntStream.of(1, 2)
                        .mapToObj(i -> "shop1 m%1$d 10.20.0.10%1$d:%2$d 10.20.0.10%1$d %2$d shop1/m%1$d shop2/m%1$d"
                                .formatted(i, port))
                        .toList(),
                log());
        assertFalse(cluster.run("member list shop1").out().contains("run "));
    }

    @Test
    void drainByAnOperatorDuringTheCommandIsKept() throws IOException {
        pool("kept1", 2);
        var running = start("kept1/m1", GATED);
        awaitFile("started.m1");
        cluster.run("member drain --pool kept1 --host 10.20.0.101 --wait committed")
                .endsWith(ExitCode.SUCCESS);
        touch("go");

        running.join().endsWith(ExitCode.SUCCESS).prints("kept1/m1 stays drained, because an operator drained it");
        assertEquals(List.of("m1"), drained("kept1"));
    }

    @Test
    @Tag("long")
    void shortDeadlineDoesNotStopARunWithoutConnections() {
        cluster.run("service create idle 10.60.0.91:80 a=10.60.0.92 b=10.60.0.93 --wait serving")
                .endsWith(ExitCode.SUCCESS);
        cluster.run("member drain idle/a --wait gone").endsWith(ExitCode.SUCCESS);

        run("idle/a --deadline 0 --on-deadline stop", "true").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void failureLeavesItsMemberDrainedAndTheRunCanBeResumed() {
        pool("fail1", 3);

        CommandResult stopped = run("--pool fail1", "echo $LB_MEMBER >> log; [ $LB_MEMBER != m2 ] || exit 7")
                .endsWith(ExitCode.FAILURE)
                .prints("sh exited with status 7")
                .prints("fail1/m2 stays drained");
        assertEquals(List.of("m2"), drained("fail1"));
        String listed = cluster.readLinearizably("member list fail1").out();
        assertTrue(listed.contains("use 'lbctl member run --resume " + runId(stopped)), listed);
        run("--resume " + runId(stopped), "echo $LB_MEMBER >> log").endsWith(ExitCode.SUCCESS);

        assertEquals(List.of("m1", "m2", "m2", "m3"), log());
        assertEquals(List.of(), drained("fail1"));
    }

    @Test
    @Tag("long")
    void memberThatBreaksWithTheCommandIsNotEnabledOnItsOldVerdict() throws IOException {
        pool("sick1", 2);
        // The verdict stays up for 100 failures.
        cluster.run("pool set sick1 --fall 100").endsWith(ExitCode.SUCCESS);
        var running = start("sick1/m1 --health-timeout 2s", GATED);
        awaitFile("started.m1");
        cluster.run("dev fail sick1/m1").endsWith(ExitCode.SUCCESS);
        touch("go");

        running.join().endsWith(ExitCode.FAILURE).prints("(--health-timeout): sick1/m1 ");
        assertEquals(List.of("m1"), drained("sick1"));
        cluster.run("dev heal sick1/m1").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void concurrentRunsNeverOverlapInAPoolThatCanSpareOneMember() {
        pool("race1", 2);
        String exclusive = "mkdir lock && echo $LB_MEMBER >> log && sleep 0.3 && rmdir lock";

        Stream.of("race1/m1", "race1/m2", "race1/m1", "--pool race1")
                .map(target -> start(target + " --max-concurrent 9", exclusive))
                .toList()
                .forEach(running -> running.join().endsWith(ExitCode.SUCCESS));

        assertEquals(
                List.of("m1", "m1", "m1", "m2", "m2"), log().stream().sorted().toList());
        assertEquals(List.of(), drained("race1"));
    }

    @Test
    @Tag("long")
    void runningCommandBlocksOtherRunsAndEnables() throws IOException {
        pool("busy1", 4);
        var running = start("busy1/m1", GATED);
        awaitFile("started.m1");

        cluster.run("member enable busy1/m1").endsWith(ExitCode.FAILURE).prints("out of service for run");
        run("busy1/m1 --timeout 2s", "touch wrong").endsWith(ExitCode.FAILURE).prints("is claimed by run");
        run("busy1/m2 --timeout 2s", "touch wrong")
                .endsWith(ExitCode.FAILURE)
                .prints("max_concurrent is 1")
                .prints("no member was changed");
        run("busy1/m2 --max-concurrent 2", "true").endsWith(ExitCode.SUCCESS);
        touch("go");

        running.join().endsWith(ExitCode.SUCCESS);
        assertFalse(Files.exists(directory.resolve("wrong")));
    }

    @Test
    @Tag("long")
    void onlyMemberNeedsAnOverrideAndAnOperatorsDrainIsKept() {
        pool("solo1", 2);
        cluster.run("member drain solo1/m2").endsWith(ExitCode.SUCCESS);

        run("--pool solo1", "echo $LB_MEMBER >> log")
                .endsWith(ExitCode.FAILURE)
                .prints("solo1/m2 stays drained, because an operator drained it")
                .prints("would leave pool 'solo1' without a serving member");
        assertEquals(List.of("m2"), log());
        cluster.run("pool override solo1 --guard disruption").endsWith(ExitCode.SUCCESS);
        run("solo1/m1", "true").endsWith(ExitCode.SUCCESS);

        assertEquals(List.of("m2"), drained("solo1"));
    }

    @Test
    @Tag("long")
    void commandNeverRunsIfConnectionsOutlastAStrictDeadline() {
        pool("slow1", 2);

        CommandResult stopped = run("slow1/m1 --deadline 1s --on-deadline stop", "touch wrong")
                .endsWith(ExitCode.FAILURE)
                .prints("the deadline of 1.0s has passed");

        assertFalse(Files.exists(directory.resolve("wrong")));
        cluster.run("member run --cancel " + runId(stopped))
                .endsWith(ExitCode.SUCCESS)
                .prints("slow1/m1 stays drained");
        assertFalse(cluster.run("member list slow1").out().contains("run "));
    }

    @Test
    @Tag("long")
    void signalEndsTheCommandAndFreesThePoolForOtherRuns() throws IOException, InterruptedException {
        pool("intr1", 3);
        Path output = directory.resolve("output");
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Lbctl.class.getName()));
        line.addAll(List.of(("member run intr1/m1 --deadline 0 --endpoints " + cluster.endpoints()).split(" ")));
        line.addAll(List.of("--", "sh", "-c", "echo $$ > log; " + GATED));
        Process lbctl = new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            awaitFile("started.m1");
        } finally {
            lbctl.destroy();
        }

        assertEquals(143, lbctl.waitFor());
        new CommandResult(0, "", Files.readString(output))
                .prints("sh was interrupted")
                .prints("intr1/m1 stays drained");
        assertTrue(ProcessHandle.of(Long.parseLong(log().getFirst())).stream().noneMatch(ProcessHandle::isAlive));
        run("intr1/m2 --command-timeout 1s", "sleep 100")
                .endsWith(ExitCode.FAILURE)
                .prints("--command-timeout");
    }

    @Test
    @Tag("long")
    void sourceNatMemberIsFreeWhenItsCountIsZero() {
        cluster.runUntil(
                "member list --host 10.60.0.21 -o json", list -> list.out().contains("openConnections"));

        CommandResult result = run("wiki/wiki1 --deadline 10m", "true")
                .endsWith(ExitCode.SUCCESS)
                .prints("wiki/wiki1 has no open connections\n");

        assertFalse(result.err().contains("no packets"), result::err);
    }

    @Test
    @Tag("long")
    void primaryComesLastAndIsNotDrainedUntilItIsReplaced() {
        cluster.run("service create db 10.60.0.70:5432 a=10.60.0.71 b=10.60.0.72 --single-primary --healthy-standbys")
                .endsWith(ExitCode.SUCCESS);
        cluster.runUntil("pool promote db/a", result -> result.status() != ExitCode.FAILURE.status())
                .endsWith(ExitCode.SUCCESS);

        CommandResult stopped = run("--pool db --timeout 5s", "echo $LB_MEMBER >> log")
                .endsWith(ExitCode.FAILURE)
                .prints("would take the primary from pool 'db'");
        assertEquals(List.of(), drained("db"));
        cluster.run("pool promote db/b").endsWith(ExitCode.SUCCESS);
        run("--resume " + runId(stopped), "echo $LB_MEMBER >> log").endsWith(ExitCode.SUCCESS);

        assertEquals(List.of("b", "a"), log());
    }

    @Test
    @Tag("long")
    void runSurvivesTheLossOfItsNode() throws IOException {
        pool("lost1", 2);
        var running = start("--pool lost1", GATED);
        awaitFile("started.m1");
        cluster.runWithFailover(List.of("dev", "fail", "node", "n1")).endsWith(ExitCode.SUCCESS);
        try {
            touch("go");
            running.join()
                    .endsWith(ExitCode.SUCCESS)
                    .prints("trying the next node")
                    .prints("lost1/m2 is serving");
        } finally {
            cluster.runWithFailover(List.of("dev", "heal", "--timeout", "60s")).endsWith(ExitCode.SUCCESS);
            cluster.runUntil("cluster status", status -> status.status() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            web/be1                          | the command is missing
            web/be1 true                     | put two dashes before the command
            web -- true                      | for a whole pool use --pool
            -- true                          | specify one of
            web/be1 --pool web -- true       | specify one of
            --pool= -- true                  | must not be empty
            --cancel a -- true               | --cancel takes no command
            --host be1 -- true               | --host:
            --pool web --group-by x -- true  | --group-by: 'x'
            web/be1 -- ./no-such-script --help | './no-such-script' is not an executable file
            """)
    void invalidCommandLineSendsNoRequest(String line, String message) {
        CommandResult.line("member run " + line).endsWith(ExitCode.USAGE).prints(message);
    }
}
