package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the scripts in {@code chaos/} without a running lab. */
final class FaultScriptsTest {
    private static final Path CHAOS = LabScript.ROOT.resolve("chaos");
    private static final Pattern USAGE = Pattern.compile("(?m)^# usage: (\\S+)(.*)$");

    private static List<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(CHAOS)) {
            return files.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void failureModesPageListsEveryFault(Path script) throws IOException {
        boolean fault = Files.readString(script).contains("\nannounce_fault ");
        String runbook = Files.readString(LabScript.ROOT.resolve("docs/operations/failures.md"));
        assertTrue(
                !fault
                        || runbook.contains("| `" + script.getFileName())
                        || runbook.contains(", `" + script.getFileName()),
                script::toString);
    }

    /** Calls the script with the required arguments of its usage line. */
    @ParameterizedTest
    @MethodSource("scripts")
    void faultExplainsHowToStartTheLab(Path script) throws Exception {
        Matcher usage = USAGE.matcher(Files.readString(script));
        assertTrue(usage.find(), "no line of usage");
        assertEquals(script.getFileName().toString(), usage.group(1));
        List<String> command = new ArrayList<>(List.of(script.toString()));
        Stream.of(usage.group(2).replaceAll("\\[.*", "").trim().split(" +"))
                .filter(word -> !word.isEmpty())
                .map(word -> word.replaceAll("\\.\\..*", ""))
                .map(word -> command.contains(word) ? "n2" : word)
                .forEach(command::add);
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("DOCKER_HOST", "unix:///nowhere/docker.sock");
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, process.waitFor(), printed);
        assertTrue(printed.endsWith("is not running; start the lab: make up\n"), printed);
    }
}
