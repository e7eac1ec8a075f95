package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.node.cli.DevMode;
import io.quorumlb.node.dev.DevProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Runs {@code lbctl dev} and other commands against a real {@code lbnode dev} cluster. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DevCommandsTest {
    private static final String LINE = "export LBCTL_ENDPOINTS=";

    private Thread program;
    private String endpoints = "";

    @BeforeAll
    void start() throws IOException {
        var reported = new PipedInputStream();
        var out = new PrintStream(new PipedOutputStream(reported), true, StandardCharsets.UTF_8);
        program = Thread.ofPlatform().start(() -> {
            try (out) {
                new DevProgram().run(new DevMode.Options(23100, true), out);
            } catch (IOException e) {
                out.println(e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        var lines = new BufferedReader(new InputStreamReader(reported, StandardCharsets.UTF_8));
        var heard = new StringBuilder();
        for (String line = lines.readLine(); endpoints.isEmpty() && line != null; line = lines.readLine()) {
            heard.append(line).append('\n');
            endpoints = line.contains(LINE) ? line.substring(line.indexOf(LINE) + LINE.length()) : "";
        }
        assertTrue(!endpoints.isEmpty(), heard::toString);
    }

    @AfterAll
    void stop() throws InterruptedException {
        program.interrupt();
        program.join();
    }

    private CommandResult run(String line) {
        return CommandResult.with(Map.of(GlobalOptions.ENDPOINTS_VARIABLE, endpoints), Console.Colour.OFF, line);
    }

    @Test
    void faultIsListedAndHealedByName() {
        run("dev fail web/be1")
                .endsWith(ExitCode.SUCCESS)
                .writes("probes of web/be1 fail\nto clear the fault: lbctl dev heal\n");
        run("dev fail pool mail --seen-by n1,n2")
                .writes("probes of all members of mail from n1, n2 fail\nto clear the fault: lbctl dev heal\n");
        run("dev faults").writes("probes of web/be1 fail\nprobes of all members of mail from n1, n2 fail\n");
        run("dev heal web/be9")
                .endsWith(ExitCode.FAILURE)
                .prints("'web/be9' has no active fault; active faults: member web/be1, pool mail");
        run("dev heal member web/be1").writes("member web/be1 healed\n");
        run("dev heal").writes("pool mail healed\n");
        run("dev heal").endsWith(ExitCode.SUCCESS).writes("no faults to clear\n");
    }

    @Test
    void aNodeThatIsGoneIsHealedThroughAnother() {
        CommandResult gone = run("dev fail n1").endsWith(ExitCode.SUCCESS);
        assertEquals("""
                n1 is down: its ports refuse connections
                to clear the fault: lbctl --endpoints 127.0.0.1:23113,127.0.0.1:23123 dev heal
                """, gone.out());
        run("dev heal n1").endsWith(ExitCode.SUCCESS).writes("node n1 healed\n");
    }

    @Test
    @Timeout(120)
    void healWaitsForANodeThatCannotCatchUp() {
        run("dev fail node n3").endsWith(ExitCode.SUCCESS);
        run("dev fail link n3").endsWith(ExitCode.SUCCESS);
        // If n3 was the leader, writes fail until the next election.
        CommandResult missed;
        do {
            missed = run("pool create missed-by-n3");
        } while (missed.status() == ExitCode.UNKNOWN.status() && !Thread.interrupted());
        run("pool show missed-by-n3").endsWith(ExitCode.SUCCESS);

        CommandResult healed = run("dev heal node n3");

        run("dev heal").endsWith(ExitCode.SUCCESS);
        healed.endsWith(ExitCode.SUCCESS).writes("node n3 healed\n");
    }

    @Test
    void usageErrorsAreReported() {
        run("dev fail web/be9")
                .endsWith(ExitCode.FAILURE)
                .prints("member 'web/be9' not found; members: web/be1, web/be2");
        run("dev fail n9").endsWith(ExitCode.FAILURE).prints("node 'n9' not found; the nodes are n1, n2, n3");
        run("dev fail member").endsWith(ExitCode.USAGE).prints("missing member name, for example: member web/be1");
        run("dev fail disk n1")
                .endsWith(ExitCode.USAGE)
                .prints("unknown fault kind 'disk'; expected member, pool, node, link or switch");
    }

    @Test
    void realClusterRejectsFaultInjection() {
        try (var node = new FakeNode()) {
            CommandResult.at(node, "dev fail n1")
                    .endsWith(ExitCode.FAILURE)
                    .prints("fault injection requires an 'lbnode dev' cluster");
        }
    }
}
