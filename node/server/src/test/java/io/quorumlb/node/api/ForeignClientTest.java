package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Pool;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that know the API by its .proto files alone, in another language: the programs of {@code verify/js-client}. */
@Tag("slow")
class ForeignClientTest {
    private StandaloneNode node;
    private String endpoint;

    @BeforeEach
    void start() throws IOException {
        NodeJsProgram.requireInstalled();
        node = StandaloneNode.leading();
        endpoint = "127.0.0.3:" + node.server.apiPort();
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void aWholeOrchestrationLeavesNothingBehind() throws Exception {
        NodeJsProgram client = NodeJsProgram.run("orchestrate.js", "--endpoint", endpoint);
        assertEquals(0, client.status(), client.output());
        for (String step : List.of(
                "create the service: revision 1, verified",
                "drain m1: verified as generation",
                "enable m1: verified",
                "m1 is still enabled",
                "the configuration is at revision",
                "revert the weight: verified",
                "check the watch events: 12 events")) {
            assertTrue(client.output().contains(step), () -> "no '" + step + "' in " + client.output());
        }
        assertEquals(List.of(), pools());
    }

    @Test
    void failedStepIsNamedAndForeignObjectsAreKept() throws Exception {
        var _ = node.api().createSegment(SampleRequests.SEGMENT);
        var _ = node.api().createPool(SampleRequests.POOL);
        NodeJsProgram client = NodeJsProgram.run("orchestrate.js", "--endpoint", endpoint, "--pool", "web");
        assertEquals(1, client.status(), client.output());
        assertTrue(client.output().contains("step 'dry run' failed: objects already exist"), client.output());
        assertEquals(List.of("web"), pools());
    }

    @Test
    void failedStepRollsBackCreatedObjects() throws Exception {
        node.membersAnswer = false;
        NodeJsProgram client = NodeJsProgram.run("orchestrate.js", "--endpoint", endpoint, "--patience", "1");
        assertEquals(1, client.status(), client.output());
        assertTrue(client.output().matches("(?s).*orchestrate: step '(create|wait)[^']*' failed: .*"), client.output());
        assertTrue(client.output().contains("delete the service"), client.output());
        assertEquals(List.of(), pools());
    }

    @Test
    void invalidArgumentsAreReported() throws Exception {
        NodeJsProgram noPort = NodeJsProgram.run("orchestrate.js", "--endpoint", "nowhere");
        assertEquals(64, noPort.status(), noPort.output());
        assertTrue(noPort.output().contains("endpoint is 'nowhere', must be HOST:PORT"), noPort.output());
        NodeJsProgram half = NodeJsProgram.run("../benchmarks/api/bench.js", "--key", "k");
        assertEquals(64, half.status(), half.output());
        assertTrue(half.output().contains("--cert and --key belong together"), half.output());
        NodeJsProgram nothing = NodeJsProgram.run("orchestrate.js", "--ca", "/nowhere/ca.crt");
        assertEquals(64, nothing.status(), nothing.output());
        assertTrue(nothing.output().contains("no such file or directory, open '/nowhere/ca.crt'"), nothing.output());
        NodeJsProgram rate = NodeJsProgram.run("../benchmarks/api/bench.js", "--rate", "0");
        assertEquals(64, rate.status(), rate.output());
        assertTrue(rate.output().contains("rate is '0', must be 1..1000"), rate.output());
    }

    /** That it runs and cleans up; how fast is another matter, so its status is not looked at. */
    @Test
    void loadTestMeasuresAndCleansUp() throws Exception {
        NodeJsProgram bench = NodeJsProgram.run(
                "../benchmarks/api/bench.js",
                "--endpoint",
                endpoint,
                "--many-pools",
                "4",
                "--few-members",
                "3",
                "--pools",
                "3",
                "--members",
                "4",
                "--flips",
                "8",
                "--rate",
                "20",
                "--seconds",
                "1",
                "--watchers",
                "3");
        for (String exact : List.of(
                "20 writes, 20/s, 3 watchers: failed +0 writes +0 writes +0.00 +met",
                "20 writes, 20/s, 3 watchers: events missed by a watcher +0 events .* met",
                "20 writes, 20/s, 3 watchers: watch streams broken +0 times .* met",
                "one of 4 members flips, 3 pools, n=8: pools rebuilt unnecessarily +0 pools .* met")) {
            assertTrue(
                    bench.output().lines().anyMatch(line -> line.matches(exact)),
                    () -> "no '" + exact + "' in " + bench.output());
        }
        assertEquals(List.of(), pools());
    }

    private List<String> pools() {
        return node.api().listPools(ListPoolsRequest.getDefaultInstance()).getPoolsList().stream()
                .map(Pool::getName)
                .toList();
    }
}
