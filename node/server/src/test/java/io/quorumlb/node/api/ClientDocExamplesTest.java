package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the client examples of the API reference verbatim, in order. */
@Tag("slow")
class ClientDocExamplesTest {
    private static final Path PAGE = Repository.path("docs/reference/api-clients.md");
    private static final Pattern SITE = Pattern.compile("(?s)`shop.json`:\n\n```json\n(.*?)```");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)```sh\n(.*?)```\n```json\n(.*?)```");
    private static final Pattern NODE = Pattern.compile("(?s)```js\n(.*?)```");
    private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Path JAVA_PROJECT =
            Repository.path("proto", "example", "grpc", "src", "main", "java", "example", "Deploy.java");
    private static final Pattern JAVA_HERE =
            Pattern.compile("(?s)example begins here.\n(.*?) *// The page's example ends here.");

    @Test
    void everyExamplePerformsTheDeploy(@TempDir Path directory) throws Exception {
        NodeJsProgram.requireInstalled();
        String page = Files.readString(PAGE);
        Path site = Files.writeString(directory.resolve("shop.json"), only(SITE, page));
        Path modules = Files.createSymbolicLink(
                directory.resolve("node_modules"), NodeJsProgram.CLIENT.resolve("node_modules"));
        Path proto = Files.createSymbolicLink(directory.resolve("proto"), Repository.path("proto"));
        List<MatchResult> examples = EXAMPLE.matcher(page).results().toList();
        assertTrue(examples.size() >= 9, "examples: " + examples.size());
        try (var node = StandaloneNode.leading();
                var json = HttpEndpoint.start(
                        new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                        0,
                        new JsonGateway(
                                node.control.bindService(),
                                new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED)))) {
            String api = "127.0.0.3:" + node.server.apiPort();
            for (MatchResult example : examples) {
                var command = new ProcessBuilder("bash", "-c", example.group(1)).directory(directory.toFile());
                command.environment()
                        .put("NODE", "127.0.0.1:" + json.listening().getFirst().getPort());
                command.environment().put("API", api);
                command.environment().merge("PATH", NodeJsProgram.LINT.toString(), (path, lint) -> lint + ":" + path);
                assertContains(example.group(2), succeeded(command), example.group(1));
            }
            Path program = Files.writeString(directory.resolve("deploy.mjs"), only(NODE, page));
            var command = new ProcessBuilder("node", program.toString()).directory(directory.toFile());
            command.environment().put("API", api);
            assertEquals("be1 takes no traffic: deploy\n", succeeded(command));
            assertEquals(7, revision(node));
            var java = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    JAVA_PROJECT.toString(),
                    site.toString());
            java.environment().put("API", api);
            succeeded(java);
            assertEquals(9, revision(node));
        } finally {
            Files.delete(modules);
            Files.delete(proto);
        }
    }

    @Test
    void documentedJavaExampleMatchesTheCompiledOne() throws IOException {
        String compiled = only(JAVA_HERE, Files.readString(JAVA_PROJECT));
        String page = only(JAVA, Files.readString(PAGE));
        assertEquals(page, compiled.stripTrailing().stripIndent() + "\n");
    }

    private static long revision(StandaloneNode node) {
        return node.watch.current().cluster().revision();
    }

    private static String only(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("nothing is like " + pattern))
                .group(1);
    }

    static String succeeded(ProcessBuilder command) throws IOException, InterruptedException {
        NodeJsProgram run = NodeJsProgram.run(command);
        assertEquals(0, run.status(), command.command() + ": " + run.output());
        return run.output();
    }

    /** The page leaves fields out: those that it shows must be as it says. */
    static void assertContains(String page, String answer, String command) {
        JsonNode answered = JsonMapper.shared().readTree(answer);
        JsonMapper.shared()
                .readTree(page)
                .properties()
                .forEach(field -> assertEquals(
                        field.getValue(), answered.get(field.getKey()), () -> command + " answered " + answer));
    }
}
