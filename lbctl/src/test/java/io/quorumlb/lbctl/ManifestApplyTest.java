package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Manifests applied to the example configuration of a dev cluster. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManifestApplyTest {
    private RunningDevCluster cluster;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = new RunningDevCluster(23200);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private Path manifest(String text) throws IOException {
        return Files.writeString(directory.resolve("site.yaml"), text);
    }

    @Test
    void everyExampleAppliesUnchanged() throws IOException {
        List<Path> examples;
        try (Stream<Path> files = Files.list(Repository.path("docs", "examples"))) {
            examples = files.sorted().toList();
        }
        assertTrue(examples.size() >= 6, examples::toString);
        // First each one alone, then all together: no example may undo another.
        examples.forEach(file -> cluster.run("apply --dry-run -f " + file).endsWith(ExitCode.SUCCESS));
        examples.forEach(file -> cluster.run("apply -f " + file).endsWith(ExitCode.SUCCESS));
        examples.forEach(file -> cluster.run("diff -f " + file).endsWith(ExitCode.SUCCESS));
    }

    @Test
    void manifestGetsTheDefaultsOfTheCommandLine() throws IOException {
        cluster.run("pool create plain").endsWith(ExitCode.SUCCESS);
        cluster.run("pool create health --path /health").endsWith(ExitCode.SUCCESS);
        cluster.run("pool create quick --monitor tcp --interval 200ms").endsWith(ExitCode.SUCCESS);
        cluster.run("pool create small --slots 256 --algorithm 1").endsWith(ExitCode.SUCCESS);
        cluster.run("listener create plain 10.97.0.1:80 --pool plain").endsWith(ExitCode.SUCCESS);

        CommandResult diff = cluster.run("diff -f " + manifest("""
                pools:
                - name: plain
                - {name: health, monitor: {type: http, path: /health}}
                - {name: quick, monitor: {type: tcp, interval: 200ms}}
                - name: small
                listeners:
                - {name: plain, vip: 10.97.0.1, port: 80, pool: plain}
                """));

        assertTrue(diff.endsWith(ExitCode.SUCCESS).out().startsWith("no changes"), diff::toString);
    }

    private String service(String name, int host, String members) throws IOException {
        return " -f "
                + manifest(
                        "services: [{name: %s, vip: '10.60.0.%d:80', members: [%s]}]".formatted(name, host, members));
    }

    private static void assertOutput(String expected, CommandResult ran) {
        assertTrue(ran.out().contains(expected), ran::toString);
    }

    private void serve(String name, int host, String members) throws IOException {
        cluster.run("apply --wait serving" + service(name, host, members)).endsWith(ExitCode.SUCCESS);
    }

    @Test
    void exactRemovesWhatPlainApplyOnlyNames() throws IOException {
        serve("less", 85, "{name: a, address: 10.60.0.161, weight: 90}, b=10.60.0.162, c=10.60.0.163");
        cluster.run("listener create less.81 10.60.0.85:81 --pool less --member-port 80")
                .endsWith(ExitCode.SUCCESS);
        cluster.run("listener create less-admin 10.60.0.85:82 --pool less --member-port 80")
                .endsWith(ExitCode.SUCCESS);
        String file = service("less", 85, "a=10.60.0.161, b=10.60.0.162");

        cluster.run("diff" + file)
                .endsWith(ExitCode.SUCCESS)
                .prints("does not list member less/c, weight 90 of less/a;");
        assertOutput("2 changes", cluster.run("apply --exact" + file).endsWith(ExitCode.SUCCESS));
        assertOutput("less.81", cluster.run("listener list"));
        assertEquals("", cluster.run("diff" + file).endsWith(ExitCode.SUCCESS).err());
    }

    @Test
    void exactMovesAllMembersToAnotherPortAndKeepsADrain() throws IOException {
        serve("moved", 86, "a=10.60.0.164, b=10.60.0.165, c=10.60.0.166");
        cluster.run("member drain moved/c --wait installed").endsWith(ExitCode.SUCCESS);
        String renamed = service("moved", 86, "a=10.60.0.164, b=10.60.0.165, d=10.60.0.166");
        cluster.run("diff --prune" + renamed).prints("ends the drain of moved/c");
        cluster.run("apply --exact" + renamed).endsWith(ExitCode.SUCCESS);

        String file = service("moved", 86, "a=10.60.0.164:81, b=10.60.0.165:81, d=10.60.0.166:81");
        cluster.run("diff --exact" + file).endsWith(ExitCode.FAILURE);
        cluster.run("apply --exact" + file).endsWith(ExitCode.SUCCESS);

        cluster.run("diff --exact" + file).endsWith(ExitCode.SUCCESS);
        assertOutput(
                "ADMIN_STATE_DRAINED",
                cluster.run("member show moved/d -o json").endsWith(ExitCode.SUCCESS));
    }

    @Test
    void exactReportsAReplacementThatDoesNotServe() throws IOException {
        serve("stuck", 87, "a=10.60.0.167, b=10.60.0.168");
        cluster.run("dev fail stuck/b").endsWith(ExitCode.SUCCESS);
        cluster.run("member delete stuck/b --wait installed").endsWith(ExitCode.SUCCESS);
        String apply = "apply --exact" + service("stuck", 87, "b=10.60.0.168");
        cluster.run(apply + " --wait committed").endsWith(ExitCode.SUCCESS);

        cluster.runWithDefaultTimeout(apply + " --timeout 5s")
                .endsWith(ExitCode.FAILURE)
                .prints("NOT SERVING");
        assertOutput("removed member 10.60.0.167:80 stays until its replacement serves", cluster.run("status -o json"));

        cluster.run("dev heal stuck/b").endsWith(ExitCode.SUCCESS);
        assertOutput("no changes", cluster.run(apply).endsWith(ExitCode.SUCCESS));
    }

    @Test
    void exactReplacesTheMembersOfADirectPoolAndOfItsLinkedPool() throws IOException {
        String text = """
                services: [{name: dsr, vip: '10.60.0.89:80', forwarding: direct, members: [a=10.60.0.%d]}]
                pools: [{name: dsr-tls, follow: dsr, port: 443, forwarding: direct}]
                listeners: [{name: dsr-tls, vip: 10.60.0.89, port: 443, pool: dsr-tls}]
                """;
        cluster.run("apply --wait serving -f " + manifest(text.formatted(170))).endsWith(ExitCode.SUCCESS);
        cluster.runUntil("member explain dsr-tls/a -o json", ran -> ran.out().contains("\"effectiveWeight\": 100"));

        cluster.run("apply --exact -f " + manifest(text.formatted(171))).endsWith(ExitCode.SUCCESS);

        assertOutput("a at 10.60.0.170:443 replaced", cluster.run("pool history dsr-tls -o json"));
    }

    @Test
    void checkFollowsTheMemberPort() throws IOException {
        serve("ported", 88, "a=10.60.0.169");
        cluster.run("service set ported --member-port 81").endsWith(ExitCode.SUCCESS);
        assertOutput("\"probedAddress\": \"10.60.0.169:81\"", cluster.run("member explain ported/a -o json"));
        cluster.run("service set ported --member-port 0")
                .endsWith(ExitCode.FAILURE)
                .prints("no other port than 81");
        assertOutput(
                "member_port 81 -> 80",
                cluster.run("service set ported --member-port 80").endsWith(ExitCode.SUCCESS));
        assertEquals(
                "",
                cluster.run("service set ported --member-port 81 --probe-port 99")
                        .err());
        cluster.run("service set ported --member-port 82").prints("stays on port 99");
    }

    @Test
    void shortFormEqualsServiceCreate() throws IOException {
        cluster.run("service create same 10.60.0.80:80 10.60.0.141 b=10.61.0.142:81 --path /up --wait committed")
                .endsWith(ExitCode.SUCCESS);
        cluster.run("diff -f " + manifest("""
                services:
                - {name: same, vip: 10.60.0.80:80, members: [10.60.0.141, b=10.61.0.142:81], monitor: {path: /up}}
                """)).endsWith(ExitCode.SUCCESS);
    }

    @Test
    void minimalExportKeepsTheSecretTheDrainAndTheHold() throws IOException {
        String text = """
                services:
                - name: git
                  vip: 10.60.0.81:80
                  members: [a=10.60.0.151, b=10.60.0.152, c=10.60.0.153]
                  monitor: {headers: {Authorization: %s}}
                  labels: {team: git}
                """;
        String apply = "apply -l team=git --prune -f " + manifest(text.formatted("{env: TOKEN}"));
        for (String token : List.of("s3cret-1", "s3cret-2")) {
            CommandResult ran = cluster.runWith("TOKEN", token, apply + " --wait committed -o json")
                    .endsWith(ExitCode.SUCCESS);
            assertFalse(ran.toString().contains("s3cret"), ran::toString);
        }
        cluster.run("member drain git/a --wait committed").endsWith(ExitCode.SUCCESS);
        cluster.run("member hold git/b --up --for 1h").endsWith(ExitCode.SUCCESS);
        String full = cluster.run("export -l team=git").out();
        assertTrue(full.contains("s3cret-2"), full);

        String minimal = text.formatted("'<hidden>'");
        cluster.run("export --minimal -l team=git").writes(minimal);
        manifest(minimal);
        CommandResult again = cluster.run(apply + " --wait committed");
        assertTrue(again.out().startsWith("no changes"), again::toString);

        manifest(full.replace("ADMIN_STATE_DRAINED", "enabled"));
        cluster.run(apply + " --dry-run").prints("ends the drain of git/a");
    }

    @Test
    void allErrorsOfTheClusterAreReportedWithTheirLines() throws IOException {
        Path file = manifest("""
                pools:
                - name: broken
                  slots: 1000
                  monitor:
                    path: health
                    rise: 200
                members:
                - {name: a, pool: broken, segment: p2, address: 10.20.0.101}
                - {name: b, pool: borken, segment: p2, address: 10.20.0.102:80}
                - name: c
                  pool: broken
                  segment: p2
                  address: 10.77.0.1:80
                - {name: fine, pool: broken, segment: p2, address: 10.20.0.104:80}
                listeners:
                - {name: l, vip: 10.97.0.2, port: 70000, pool: broken}
                """);

        CommandResult ran =
                cluster.run("apply -f " + file).endsWith(ExitCode.FAILURE).writes("");

        List<String> lines = Pattern.compile("site\\.yaml:(\\d+): ")
                .matcher(ran.err())
                .results()
                .map(match -> match.group(1))
                .toList();
        assertEquals(List.of("3", "5", "6", "8", "9", "13", "16"), lines, ran::toString);
        assertEquals(
                ran.err(),
                cluster.run("diff -f " + file).endsWith(ExitCode.UNKNOWN).err());
    }

    @Test
    void listOfRevisionsToUndoPrintsNoWarningOfAnUndo() {
        cluster.run("service create listed 10.60.0.191:80 10.60.0.192 --wait serving")
                .endsWith(ExitCode.SUCCESS);

        assertEquals("", cluster.run("undo").endsWith(ExitCode.SUCCESS).err());
    }

    /** It runs first, because the leader raises the revision whenever it deletes another test's outgoing member. */
    @Test
    @Order(1)
    void staleExportIsRejectedWithAStepThatWorks() throws IOException {
        cluster.run("pool create exported --label part=stale").endsWith(ExitCode.SUCCESS);
        Path file = manifest(cluster.run("export -l part=stale").out().replace("rise: 2", "rise: 4"));
        cluster.run("pool create later").endsWith(ExitCode.SUCCESS);

        CommandResult ran =
                cluster.run("apply -f " + file).endsWith(ExitCode.FAILURE).prints("export again");

        assertFalse(ran.err().contains("retry"), ran::toString);
        Matcher option = Pattern.compile("--expected-revision \\d+").matcher(ran.err());
        assertTrue(option.find(), ran::toString);
        String apply = "apply -f %s %s".formatted(file, option.group());
        assertEquals(
                "", cluster.run(apply + " --dry-run").endsWith(ExitCode.SUCCESS).err());
        cluster.run(apply).endsWith(ExitCode.SUCCESS);
    }
}
