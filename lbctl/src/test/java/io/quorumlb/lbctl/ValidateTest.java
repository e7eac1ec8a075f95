package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code lbctl validate}, which has no node to ask. */
class ValidateTest {
    private static final String WEB = "services: [{name: shop, vip: '192.0.2.50:80', members: ['192.0.2.21:8080']}]";
    private static final String LISTENER = "listeners: [{name: extra, vip: 192.0.2.60, port: 80, pool: elsewhere}]";

    /** The libraries of a node that the distribution of lbctl lacks. */
    private static final Pattern NOT_SHIPPED = Pattern.compile(
            "ratis|netty|jackson|micrometer|prometheus|dnsjava|grpc-(core|util|services)|/node/(host|dev)/|test-classes|-tests\\.jar");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    private CommandResult validate(String text, String options) throws IOException {
        return CommandResult.line(
                "validate %s -f %s".formatted(options, Files.writeString(directory.resolve("a.yaml"), text)));
    }

    static List<Path> examples() throws IOException {
        try (Stream<Path> files = Files.list(Repository.path("docs/examples"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void examplesAreValid(Path file) {
        CommandResult.line("validate --prune -f " + file)
                .endsWith(ExitCode.SUCCESS)
                .writes(file + ": valid\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Host names and nodes.
                "services: [{name: a, vip: '[2001:db8::1]:80', members: ['db.invalid:80', 'n1:80']}]",
                "services: [{name: a, vip: '192.0.2.1:80', members: [192.0.2.9], preferredNodes: [n1, n2]}]",
                "services: [{name: a, vip: '192.0.2.1:80', dns: 'web.invalid:80'}]",
                // Secrets.
                "services: [{name: a, vip: '192.0.2.1:80', members: [], monitor: {path: {env: UNSET, format: '/?t={}'},"
                        + " headers: {Authorization: {file: missing}}}}]",
                "services: [{name: a, vip: '192.0.2.1:80', members: [], monitor: {path: '/?<hidden>', headers: {Key: <hidden>}}}]",
                "pools: [{name: a, monitor: {type: tcp, steps: [send <hidden>, expect OK]}}]",
                "pools: [{name: a, monitor: {type: udp, payloadHex: {env: UNSET}, expectText: <hidden>}}]",
                // Segments: members on a link, next to their VIP, and in a segment of the cluster.
                "services: [{name: a, vip: '192.0.2.50:80', members: [192.0.2.51, 192.0.2.52, 10.0.0.0], forwarding: nat}]",
                "services: [{name: a, vip: '192.0.2.50:80', members: [192.0.2.21], forwarding: direct}]",
                "{pools: [{name: a}], members: [{pool: a, name: m, address: '10.1.0.1:80', segment: other}]}",
                // On a shared link both pools get source_nat, and may share a server.
                "{pools: [{name: a}, {name: b}], members: [{pool: a, name: m, address: '10.1.0.1:80'},"
                        + " {pool: b, name: m, address: '10.1.0.1:80'}]}",
                // Objects of other files.
                LISTENER,
                "{pools: [{name: a, follow: elsewhere, port: 80}], listeners: [{name: a, vip: 192.0.2.1, port: 80, pool: a}]}",
                "{pools: [{name: a}], listeners: [{name: a, loadBalancer: elsewhere, port: 80, pool: a}]}",
                "services: [{name: a, vip: '192.0.2.1:80', members: [], denyList: elsewhere}]",
                "members: [{pool: elsewhere, name: m, address: '10.1.0.1:80'}]"
            })
    void acceptsWhatSomeClusterAccepts(String manifest) throws IOException {
        validate(manifest, "").endsWith(ExitCode.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            services: [{name: a, vip: '192.0.2.1:80', members: ['10.0.0.1:81'], forwarding: direct}] | cannot change ports
            services: [{name: a, vip: '192.0.2.1:80', members: [192.0.2.1]}]                         | address of its own
            services: [{name: a, vip: '192.0.2.1:80', members: [127.0.0.1]}]                         | 127.0.0.1
            services: [{name: a, vip: '192.0.2.1:80', members: [{address: db.invalid, weight: 99999}]}] | weight
            members: [{pool: elsewhere, name: m, address: '10.1.0.1:80', weight: 99999}]             | weight
            pools: [{name: a, singlePrimary: true, minEligible: 2}]                                  | min_eligible
            pools: [{name: a}, {name: a}]                                                            | defined twice
            """)
    void rejectsByTheRulesOfTheCluster(String manifest, String reason) throws IOException {
        validate(manifest, "").endsWith(ExitCode.FAILURE).prints("a.yaml:1: ").prints(reason);
    }

    @Test
    void reportsAllErrorsInTheOrderOfTheFiles() throws IOException {
        Files.writeString(directory.resolve("b.yaml"), """
                services:
                - {name: clash, vip: '192.0.2.50:80', members: []}
                - {name: clash2, vip: '192.0.2.50:80', members: []}
                """);
        String pools = Stream.iterate(0, n -> n + 1)
                .limit(40)
                .map("- name: p%d\r\n  slots: 1000\r\n"::formatted)
                .collect(Collectors.joining());

        List<String> lines = validate("\ufeffpools:\r\n" + pools, "-f " + directory)
                .endsWith(ExitCode.FAILURE)
                .err()
                .lines()
                .toList();

        assertEquals(41, lines.size(), lines::toString);
        assertTrue(lines.get(39).matches(".*a.yaml:81: pools\\[p39].*slots.*"), lines::toString);
        assertTrue(lines.get(40).matches(".*b.yaml:2: listeners\\[clash].*clash2.*"), lines::toString);
    }

    @Test
    void syntaxErrorsAreUsageErrors() throws IOException {
        validate("pools:\n- name: a\n  slot: 1", "").endsWith(ExitCode.USAGE).prints("a.yaml:3: ");
        validate("pools: [{name: a, monitor: {headers: {Key: {env: $A}}}}]", "").endsWith(ExitCode.USAGE);
    }

    @Test
    void outsideReferenceIsAnErrorOnlyIfPruningWouldDeleteItsTarget() throws IOException {
        assertTrue(validate(LISTENER, "")
                .out()
                .contains("a.yaml:1: listeners[extra] depends on the cluster's pools[elsewhere]"));
        validate(LISTENER, "--prune")
                .endsWith(ExitCode.FAILURE)
                .prints("a.yaml:1: ")
                .prints("elsewhere");
        validate(LISTENER, "--prune -l team=a").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void objectsMustMatchTheSelector() throws IOException {
        validate(WEB, "-l team=a").endsWith(ExitCode.FAILURE).prints("do not match");
        validate(WEB.replace("}]", ", labels: {team: a}}]"), "-l team=a --exact")
                .endsWith(ExitCode.SUCCESS);
    }

    @Test
    @Tag("slow")
    void runsWithTheLibrariesOfTheDistribution() throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(NOT_SHIPPED.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        Files.writeString(directory.resolve("a.yaml"), WEB + "\npools: [{name: a, slots: 1000}]");
        Process lbctl = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Lbctl.class.getName(),
                        "validate",
                        directory.toString(),
                        Repository.path("docs/examples/flat-network.yaml").toString())
                .redirectErrorStream(true)
                .start();

        String output = new String(lbctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertTrue(lbctl.waitFor() != 0 && output.contains("a.yaml:2: pools[a]"), output);
    }
}
