package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandLineTest {
    @Test
    void readsWhatIsAskedFor() {
        assertEquals(new CommandLine.Run(Path.of("node.yaml")), CommandLine.parse(List.of("node.yaml")));
        assertEquals(new CommandLine.Check(Path.of("node.yaml")), CommandLine.parse(List.of("--check", "node.yaml")));
        assertEquals(new CommandLine.Check(Path.of("node.yaml")), CommandLine.parse(List.of("node.yaml", "--check")));
        assertEquals(new CommandLine.Help(), CommandLine.parse(List.of("--help")));
        assertEquals(
                new CommandLine.Dev(List.of("--port", "7500")), CommandLine.parse(List.of("dev", "--port", "7500")));
        assertEquals(
                new CommandLine.Init(List.of("a.yaml", "--node", "n1")),
                CommandLine.parse(List.of("init", "a.yaml", "--node", "n1")));
        assertEquals(new CommandLine.Run(Path.of("./dev")), CommandLine.parse(List.of("./dev")));
        assertEquals(new CommandLine.Version(), CommandLine.parse(List.of("--version")));
    }

    @Test
    void namesWhatIsWrong() {
        assertEquals(
                new CommandLine.Wrong("one configuration file is needed, 0 are given"), CommandLine.parse(List.of()));
        assertEquals(
                new CommandLine.Wrong("one configuration file is needed, 2 are given"),
                CommandLine.parse(List.of("a", "b")));
        assertEquals(new CommandLine.Wrong("'--chek' is not an option"), CommandLine.parse(List.of("--chek", "a")));
        assertEquals(new CommandLine.Wrong("'a?' is not a file name"), CommandLine.parse(List.of("a\0")));
    }

    @Test
    void theNetworkIsMadeLookedAtOrTakenBack() {
        Path file = Path.of("a.yaml");
        assertEquals(new CommandLine.Setup(file, SetupMode.MAKE), CommandLine.parse(List.of("setup", "a.yaml")));
        assertEquals(
                new CommandLine.Setup(file, SetupMode.UNDO), CommandLine.parse(List.of("setup", "a.yaml", "--undo")));
        assertEquals(
                new CommandLine.Setup(Path.of("/etc/quorumlb/node.yaml"), SetupMode.CHECK),
                CommandLine.parse(List.of("setup", "--check")));
        assertEquals(
                new CommandLine.Wrong("one of --check and --undo at a time, not --check and --undo"),
                CommandLine.parse(List.of("setup", "--check", "--undo")));
        assertEquals(
                new CommandLine.Wrong("'--remove' is not an option of setup: --check or --undo"),
                CommandLine.parse(List.of("setup", "--remove")));
        assertEquals(new CommandLine.Run(Path.of("./setup")), CommandLine.parse(List.of("./setup")));
    }
}
