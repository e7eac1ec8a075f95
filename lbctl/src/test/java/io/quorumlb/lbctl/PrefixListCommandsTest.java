package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the prefix list commands against a real {@code lbnode dev} cluster. Each test uses its own lists. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrefixListCommandsTest {

    @SuppressWarnings("NullAway.Init") // set before the tests
    private RunningDevCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(24870);
        cluster.runUntil("prefix-list create office 2001:db8::/32", created -> created.status() == 0);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private CommandResult ok(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS);
    }

    private void rejected(String line, String message) {
        assertNotEquals(0, cluster.run(line).prints(message).status());
    }

    private static void assertShows(CommandResult result, String text) {
        assertTrue(result.out().contains(text), result::toString);
    }

    private CommandResult traceUntil(String client, String text) {
        return cluster.runUntil(
                "trace tcp %s:4000 10.99.0.77:81".formatted(client),
                result -> result.status() == 0 && result.out().contains(text));
    }

    @Test
    void listenerIsNeverOpenedOrClosedSilently() {
        String create = "listener create private 10.99.0.77:81 --pool web --allow-list ";
        rejected(create + "ofice", "did you mean 'office'");
        ok(create + "office").prints("allows no client: its allow list office has no IPv4 prefix");
        assertShows(
                traceUntil("192.0.2.9", "the client is not in the allow list"), "allow list office: no prefix matches");

        ok("prefix-list add office 192.0.2.0/24");
        ok("prefix-list create blocked 192.0.2.66");
        ok("listener set private --deny-list blocked");
        rejected("listener set private --fragments maybe", "use on or off");
        ok("listener set private --fragments on");
        traceUntil("192.0.2.9", "fragments: reassembled");
        assertShows(
                traceUntil("192.0.2.66", "the client is in the deny list"), "deny list blocked: 192.0.2.66/32 matches");
        assertShows(traceUntil("192.0.2.9", " traced "), "allow list office: 192.0.2.0/24 matches");

        rejected("prefix-list remove office 192.0.2.9", "overlaps the entry 192.0.2.0/24");
        rejected("prefix-list delete office", "is used by listener 'private'");
        rejected("listener set private --allow-list=", "--no-allow-list");
        ok("prefix-list remove office 192.0.2.0/24").prints("allows no client");
        ok("listener set private --no-allow-list").prints("no longer restricted to prefix list office");
        ok("prefix-list delete office");
    }

    @Test
    void filesAreReadAsPeopleSaveThem(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("list.txt");
        Files.writeString(
                file,
                "; 192.0.2.99\r\n\r\n\"192.0.2.1\";2001:DB8::/32;\r\n\t192.0.2.1/32,\u00a010.0.0.0/8 # büro\r\n203.0.113.0/24 ; SBL1",
                StandardCharsets.UTF_16);
        ok("prefix-list create saved -f " + file);
        assertShows(ok("prefix-list show saved"), "\n\n10.0.0.0/8\n192.0.2.1/32\n203.0.113.0/24\n2001:db8::/32\n");

        ok("prefix-list add saved 198.51.100.0 255.255.255.0");
        assertShows(ok("prefix-list show saved"), "\n192.0.2.1/32\n198.51.100.0/24\n203.0.113.0/24\n");

        String set = "prefix-list set saved -f ";
        rejected(set + Files.writeString(file, "10.0.0.0/8\n192.0.2.7/24"), "line 2: 192.0.2.7/24 has host bits set");
        rejected(set + Files.writeString(file, "<html>"), "line 1: '<html>' is not a network");
        rejected(set + Files.writeString(file, "10.0.0.0/33"), "outside 0..32");
        rejected(set + Files.writeString(file, "# nothing\n"), "contains no prefix");
        assertShows(ok("prefix-list set saved --clear"), "-> (none)");
    }

    @Test
    void fullListPassesExportPruneAndUndo(@TempDir Path directory) throws IOException {
        Path file = Files.write(
                directory.resolve("list.txt"),
                IntStream.range(0, 10_000)
                        .mapToObj("2001:db8:%x::/48"::formatted)
                        .toList());
        ok("prefix-list create unlabelled");
        ok("prefix-list create feed --label team=a -f " + file);
        rejected("prefix-list add feed 192.0.2.1", "10001 prefixes, at most 10000");
        Path exported = Files.writeString(
                directory.resolve("a.yaml"), ok("export -l team=a").out());
        ok("diff -f " + exported);

        Path other = Files.writeString(directory.resolve("b.yaml"), "prefixLists: [{name: other, labels: {team: a}}]");
        String revision = ok("apply --prune -l team=a -f " + other).out().replaceAll("(?s).*revision (\\d+).*", "$1");
        rejected("prefix-list show feed", "does not exist");
        ok("prefix-list show unlabelled");
        assertTrue(ok("undo " + revision).out().length() < 2000);
        assertShows(ok("prefix-list list -l team=a"), "10000");
        ok("prefix-list delete feed");
    }
}
