package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.testing.Manual;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.MissingParameterException;

/** Checks that the lbnode commands in the docs parse, and that the package's example configuration is valid. */
class DocumentedCommandsTest {
    private static final Path EXAMPLE = Repository.path("packaging/quorumlb-node/share/quorumlb-node/node.yaml");
    /** At the start of a line, or between backquotes. */
    private static final Pattern COMMAND = Pattern.compile("(?m)(?:^ *|`)lbnode ([^`\n#]+)");

    private static final Pattern SWITCH_COMMAND = Pattern.compile("(?m)(?:^ *|`)(ovs-(?:ofctl|vsctl) [^`\n#]+)");

    private static List<String> commands(Pattern pattern) throws IOException {
        List<String> commands = new ArrayList<>();
        for (Path page : Manual.pages()) {
            pattern.matcher(Files.readString(page).replace("\\\n", "").replace("$N", "1"))
                    .results()
                    .map(result -> result.group(1).strip())
                    // A synopsis is not a command line.
                    .filter(command -> !command.contains("["))
                    .forEach(commands::add);
        }
        return commands.stream().distinct().toList();
    }

    private static List<String> commands() throws IOException {
        return commands(COMMAND);
    }

    private static List<String> switchCommands() throws IOException {
        return commands(SWITCH_COMMAND);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void lbnodeCommandParses(String command) {
        try {
            var _ = Main.parse(Main.commandLine(), List.of(command.split(" +")));
        } catch (IllegalArgumentException e) {
            // Prose may name a command or an option without its argument.
            assertInstanceOf(MissingParameterException.class, e.getCause(), e.getMessage());
        }
    }

    /** The tools parse the command and then fail to find a switch. */
    @ParameterizedTest
    @MethodSource("switchCommands")
    @Tag("system")
    void switchCommandParses(String command, @TempDir Path nowhere) throws Exception {
        List<String> words = List.of(command.split(" +"));
        Prerequisites.program(words.getFirst());
        var builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("OVS_RUNDIR", nowhere.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, process.waitFor(), output);
        assertTrue(
                output.contains("is not a bridge or a socket") || output.contains("database connection failed"),
                output);
    }

    @Test
    void packagedExampleLacksOnlyTheNodeId() throws Exception {
        String example = Files.readString(EXAMPLE);
        assertThrows(ConfigurationException.class, () -> ConfigurationFile.parse("node.yaml", example));
        NodeConfiguration configuration =
                ConfigurationFile.parse("node.yaml", example.replace("\nnode:\n", "\nnode: n1\n"));
        assertEquals("n1", configuration.self().toString());
    }
}
