package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of lbnode's arguments, its usage errors and its help. */
class CommandLineTest {
    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private static List<String> split(String line) {
        return line.isEmpty() ? List.of() : List.of(line.split(" "));
    }

    private int run(String line) {
        return Main.run(split(line), TestEnvironment.of(out, err, directory, _ -> {}));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node.yaml | RunCommand
            --check node.yaml | RunCommand
            node.yaml --check | RunCommand
            ./dev | RunCommand
            --check setup | RunCommand
            --check restore | RunCommand
            @node.yaml | RunCommand
            dev --log --port=7500 --empty | DevCommand
            init a.yaml --cluster dev --node n1 --node n2 | InitCommand
            join 127.0.0.1/TOKEN a.yaml --uplink eno2=192.0.2.14/24 --node n4 | JoinCommand
            setup a.yaml --undo | SetupCommand
            setup --check | SetupCommand
            restore --identity=lb b a.yaml --passphrase-file p | RestoreCommand
            recover --show --cluster lb --lost n2,n3 | RecoverCommand
            reset --node n1 | ResetCommand
            """)
    void releasedCommandLinesSelectTheirCommand(String line, String command) {
        assertEquals(
                command, Main.parse(Main.commandLine(), split(line)).getClass().getSimpleName());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            "" | expected a configuration file or a command | lbnode
            a b | unexpected argument 'b' | lbnode
            --chek a | unknown option '--chek'; did you mean '--check'? | lbnode
            --check setup /nonexistent | unexpected argument '/nonexistent' | lbnode
            a.yaml reset /nonexistent | unexpected argument 'reset' | lbnode
            setup --check --undo /nonexistent | --check and --undo cannot be combined | lbnode setup
            setup --remove /nonexistent | unknown option '--remove' | lbnode setup
            init /nonexistent/a --node | Missing required parameter for option '--node' (ID) | lbnode init
            join 127.0.0.1 | expected ADDRESS/TOKEN, as printed by 'lbnode init' or 'lbctl node add' | lbnode join
            dev --port | Missing required parameter for option '--port' (N) | lbnode dev
            dev --port 80 | --port 80 is outside 1024..65500: it is the first of 25 consecutive ports | lbnode dev
            dev --port x | Invalid value for option '--port': 'x' is not an int | lbnode dev
            dev --prot=7500 | unknown option '--prot=7500'; did you mean '--port'? | lbnode dev
            """)
    void usageErrorNamesTheArgumentAndExitsWith64(String line, String problem, String command) {
        assertEquals(64, run(line));
        assertEquals(
                "lbnode: %s\nRun '%s --help' for usage.\n".formatted(problem, command),
                err.toString(StandardCharsets.UTF_8));
        assertEquals("", out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void helpListsCommandsThenExamplesThenOptions() {
        assertEquals(0, run("--help"));
        assertEquals(
                List.of("Commands:", "Examples:", "Arguments:", "Options:", "Exit codes:"),
                out.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.matches("[A-Z][a-z ]+:"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "restore -h,Usage: lbnode restore",
        "join --help,Usage: lbnode join",
        "init --nodes --help,Usage: lbnode init",
        "dev --port x -h,Usage: lbnode dev",
        "-V,lbnode ",
        "setup --version,lbnode "
    })
    void helpAndVersionNeedNoOtherArguments(String line, String start) {
        assertEquals(0, run(line));
        assertTrue(out.toString(StandardCharsets.UTF_8).startsWith(start), out.toString(StandardCharsets.UTF_8));
    }
}
