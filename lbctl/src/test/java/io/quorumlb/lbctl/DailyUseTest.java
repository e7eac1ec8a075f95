package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs everyday changes against an {@code lbnode dev} cluster, whose service web-http has the pool web. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DailyUseTest {
    @SuppressWarnings("NullAway.Init") // set before the tests
    private RunningDevCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(27_630);
        ok("service create again 203.0.113.1:80 a=10.20.0.101 b=10.20.0.102");
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private CommandResult ok(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS);
    }

    private void assertShows(String line, String text) {
        CommandResult result = ok(line);
        assertTrue(result.out().contains(text), result::toString);
    }

    /** Returns the output of a read. A busy host can pause the nodes, which degrades every service for a moment. */
    private String whenServing(String line) {
        var last = new AtomicReference<>(cluster.run(line));
        Await.until(
                () -> "'%s' to succeed: %s".formatted(line, last.get()),
                () -> last.updateAndGet(result -> result.status() == 0 ? result : cluster.run(line))
                                .status()
                        == 0);
        return last.get().out();
    }

    private static boolean namesRevision(CommandResult result) {
        return Pattern.compile("revision \\d")
                .matcher(result.out() + result.err())
                .find();
    }

    @ParameterizedTest
    @ValueSource(strings = {"member drain again/a", "member weight again/b 90 --wait committed"})
    void repeatedWriteDoesNotNameTheRevisionOfAnotherChange(String write) {
        assertTrue(namesRevision(ok(write)));
        ok("pool set again --label other=" + write.length());
        CommandResult repeated = ok(write);
        assertFalse(namesRevision(repeated), repeated::toString);
    }

    @Test
    void memberSetWaitsForTheSwitches() {
        ok("service create mac 203.0.113.77:80 a=10.20.0.177");
        String out =
                ok("member set-mac mac/a 02:00:0a:14:00:b1 --wait installed").out();
        assertTrue(out.contains("static_mac") && out.contains("VERIFIED"), out);
    }

    @Test
    void statusNamesTheMembersThatWereTakenOut() {
        ok("service create out 203.0.113.2:80 a=10.20.0.111 b=10.20.0.112 c=10.20.0.113");
        cluster.runUntil("status out", status -> status.out().contains("serving      3/3"));
        ok("member drain out/a");
        ok("member drain out/a").prints("out/a already drained");
        ok("member hold out/b --down --for 1h");
        cluster.runUntil(
                "status out",
                status -> status.status() == 0 && status.out().contains("out: 1 drained: a\nout: 1 held down: b\n"));
        assertShows("service show out", "1 drained: a");
        String json = ok("service show out -o json").out().replaceAll("\\s", "");
        assertTrue(json.contains("\"notes\":[\"1drained:a\"") && !json.contains("\"reasons\":[\""), json);
    }

    @Test
    void newMemberInheritsTheLabelsThatItDoesNotOverride() {
        ok("service create team 203.0.113.3:80 a=10.20.0.121 --label team=pay --label rack=1");
        ok("member add team/b 10.20.0.122 --label rack=2");
        assertTrue(ok("member list -l team=pay,rack=2 -o wide").out().contains("10.20.0.122"));
        assertFalse(ok("member list -l rack=1 -o wide").out().contains("10.20.0.122"));
        assertShows("member drain -l team=pay,rack=2", "team/b");
    }

    @Test
    void inheritedLabelsDeleteNoMember(@TempDir Path directory) throws IOException {
        ok("service create kept 203.0.113.21:80 a=10.20.0.171 --label team=kept");
        Path manifest = Files.writeString(
                directory.resolve("kept.yaml"),
                ok("export --minimal -l team=kept").out());
        ok("member create kept/extra 10.20.0.172");
        ok("member create kept/owned 10.20.0.173 --label team=kept");

        ok("apply --prune -l team=kept --wait none -f " + manifest);

        String members = ok("member list -l team=kept").out();
        assertTrue(members.contains("extra") && !members.matches("(?s).*owned [^\\n]*enabled.*"), members);
        cluster.run("member drain -l team=kept --host 10.20.0.172 --deadline 1h --then delete")
                .endsWith(ExitCode.FAILURE)
                .prints("no member matches");
    }

    @ParameterizedTest
    @CsvSource({
        "k.8443, 203.0.113.23, tcp, 8443",
        "k.2, 203.0.113.22, tcp, 81",
        "k-udp, 203.0.113.23, udp, 80",
        "k-udp, 203.0.113.22, udp, 53"
    })
    void serviceCommandsLeaveAListenerThatOnlyHasASimilarName(String name, String vip, String protocol, int port) {
        ok("service create k 203.0.113.22:80 10.20.0.174 --wait committed");
        ok("listener create %s %s --pool k --protocol %s --port %d --member-port 80"
                .formatted(name, vip, protocol, port));

        ok("service set k --vip 203.0.113.24");
        assertShows("listener show " + name, vip);
        ok("service set k --vip 203.0.113.22");
        ok("service delete k").prints("pool k and its members stay, in use by listener " + name);

        assertShows("service delete " + name, "delete pool k");
    }

    @Test
    void applyDoesNotTakeOverAListenerOnAnotherVip(@TempDir Path directory) throws IOException {
        ok("service create two 203.0.113.25:80 10.20.0.175:80 --wait committed");
        ok("listener create two.8443 203.0.113.26 --pool two --protocol tcp --port 8443 --member-port 80");

        ok("apply -f "
                + Files.writeString(
                        directory.resolve("two.yaml"),
                        "services: [{name: two, vip: '203.0.113.25:8443', members: ['10.20.0.175:80']}]"));

        assertShows("listener show two.8443", "203.0.113.26");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member list web-http",
                "member list --service web-http",
                "member show web-http/be1",
                "member stats web-http",
                "member add web-http/new 10.20.0.131 --dry-run",
                "member add --service web-http 10.20.0.131 --dry-run",
                "member drain web-http/be1 --dry-run",
                "member enable --service web-http",
                "member set web-http/be1 --label a=b",
                "member run --service web-http --dry-run -- true",
                "member run web-http/be1 --dry-run -- true",
                "monitor show web-http",
                "pool show web-http"
            })
    void serviceStandsForItsPool(String line) {
        cluster.runWithDefaultTimeout("--timeout 120s " + line)
                .endsWith(ExitCode.SUCCESS)
                .prints("service web-http uses pool web");
    }

    @Test
    void serviceNameNeverWidensASelectionOrADeletion() {
        cluster.run("member drain --service nothing").endsWith(ExitCode.FAILURE);
        cluster.run("member drain --service= -l a=b").endsWith(ExitCode.USAGE);
        cluster.run("member drain --service wiki --pool web").endsWith(ExitCode.USAGE);
        cluster.run("pool delete web-http").endsWith(ExitCode.FAILURE).prints("does not exist");
    }

    @Test
    void connectionListTakesAService() {
        ok("connection list wiki");
        cluster.run("connection list nothing").endsWith(ExitCode.FAILURE).prints("'nothing' does not exist");
    }

    @Test
    void dryRunFitsThePageInAPipe() {
        String out = ok("service create plan 203.0.113.4:80 10.20.0.141 10.20.0.142 10.20.0.143 --dry-run")
                .out();
        assertEquals(0, out.lines().filter(line -> line.length() > Page.COLUMNS).count(), out);
    }

    @Test
    void serviceNameCoversAllItsPorts() {
        ok("service create edge 203.0.113.5:80,443 a=10.20.0.151");
        for (String command : List.of("status edge", "service list", "top edge --once")) {
            String out = whenServing(command);
            assertEquals(
                    1, out.lines().filter(line -> line.matches("edge[ .].*")).count(), out);
        }
        Map.of("edge", ":80,443", "edge.443", ":443", "listener/edge", ":80\n").forEach((name, ports) -> {
            String out = whenServing("status " + name);
            assertTrue(out.contains("tcp 203.0.113.5" + ports), out);
        });
        assertShows("top edge.443 --once", "edge.443 ");
        var _ = whenServing("connection list edge");
    }
}
