package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code chaos/storm} for a minute, against the product and against the product with a bug. */
@ClusterTest
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(8)
final class StormIT {
    private static final String LIBRARIES = "/opt/quorumlb/lbnode/lib/";

    /** Its first minute has no node operation, which the planted bug could leave half done. */
    private static final String SEED = "13";

    private record Run(int exitCode, String output) {}

    private static Run storm(Path history) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Repository.path("chaos/storm").toString(),
                        "--seed",
                        SEED,
                        "--minutes",
                        "1",
                        "--modes",
                        "nat,source_nat,direct,tunnel",
                        "--history",
                        history.toString())
                .redirectErrorStream(true)
                .start();
        var output = new StringBuilder();
        process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> {
            System.out.println(line);
            output.append(line).append('\n');
        });
        return new Run(process.waitFor(), output.toString());
    }

    /** The storm creates the lab's pools again, with other IDs and digests than the other tests expect. */
    @AfterEach
    void recreateLab(Lab lab) {
        lab.recreate();
    }

    private static Path history(String name) {
        return Repository.path("verify/cluster/target/storms", name + ".jsonl");
    }

    /** Returns the configuration without its revisions. */
    private static String configuration(Lab lab) {
        return lab.container("n1").run("lbctl", "--timeout", "60s", "export").replaceAll("revision: \"?\\d+", "");
    }

    @Test
    void shortStormIsValidAndRestoresTheConfiguration(Lab lab) throws Exception {
        lab.awaitGatewaysReturned();
        String before = configuration(lab);
        Run run = storm(history("product"));

        assertFalse(run.output().contains("error: ") || run.output().contains("cannot restore"), run.output());
        assertEquals(before, configuration(lab));
        List<String> served = Files.readAllLines(history("product")).stream()
                .filter(line -> line.contains("\"outcome\":\"OK\""))
                .toList();
        for (String mode : List.of("nat", "source_nat", "direct", "tunnel")) {
            for (String listener : List.of("storm-" + mode + "-tcp", "storm-" + mode + "-udp")) {
                assertTrue(served.stream().anyMatch(line -> line.contains(listener)), listener + " never served");
            }
        }
        assumeFalse(run.exitCode() == 2 && run.output().contains("overloaded"), "the host was overloaded");
        assertEquals(0, run.exitCode(), run.output());
    }

    @Test
    void controllersThatIgnoreRequestIdsMakeTheStormInvalid(Lab lab, @TempDir Path directory) throws Exception {
        Path jar = PlantedBug.build(Repository.path("node/target/lbnode/lib"), directory);
        Lab.NODES.forEach(node -> lab.container(node).copyIn(jar, LIBRARIES));
        restartControllers(lab);
        Run run = storm(history("planted-bug"));
        assertEquals(1, run.exitCode(), run.output());
        assertTrue(run.output().matches("(?s).*violation \\((writes|retries)\\).*"), run.output());
        assertTrue(Files.exists(history("planted-bug").resolveSibling("planted-bug.html")));
    }

    private static void restartControllers(Lab lab) {
        for (String node : Lab.NODES) {
            lab.container(node).shell("/opt/lab/controller stop; /opt/lab/controller start");
        }
        lab.awaitConverged(Lab.ALL);
    }
}
