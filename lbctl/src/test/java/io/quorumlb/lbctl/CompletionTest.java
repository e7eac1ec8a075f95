package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionTest {
    /** A silent timeout would make these tests depend on the load of the host. */
    private static final String LBCTL = "lbctl --timeout 120s ";

    private final FakeNode node = new FakeNode()
            .answers("ListPools", ObjectSamples.pools())
            .answers("ListMembers", ObjectSamples.members())
            .answers("ListListeners", ObjectSamples.listeners())
            .answers("ListLoadBalancers", ObjectSamples.loadBalancers())
            .answers("ListSegments", ObjectSamples.segments())
            .answers("GetClusterStatus", Samples.converged());

    @TempDir
    Path home = Path.of("");

    @AfterEach
    void stop() {
        node.close();
    }

    /** Completes the last word of a line. The variable selects the fake node unless the line names another cluster. */
    private String complete(String line) {
        return run(Map.of("HOME", home.toString(), GlobalOptions.ENDPOINTS_VARIABLE, node.endpoint()), line);
    }

    private static String run(Map<String, String> environment, String line) {
        CommandResult result = CommandResult.of(
                        environment,
                        Console.Colour.OFF,
                        Completer.COMMAND,
                        line,
                        ShellWords.split(line).getLast())
                .endsWith(ExitCode.SUCCESS);
        assertEquals("", result.err());
        return String.join(" ", result.out().lines().toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "d| doctor diff dev",
                "help mem| member",
                "member re| release replace",
                "-o json member dr| drain",
                "member drain --dea| --deadline",
                "status --wat| --watch",
                "status -o y| yaml",
                "completion z| zsh",
                "pool create x --monitor ht| http https",
                "listener create x --hash=so| --hash=source-address",
                "`listener delete x --wait `| none committed",
                "`member drain web/be1 --wait g`| gone",
                "`apply -f `| :files",
                "`pool show `| web database dns",
                "pool set --rise 2 d| database dns",
                "`pool create `| ``",
                "`pool show web `| ``",
                "monitor show w| web",
                "member drain w| web/",
                "member hold --reason 'disk full' web/| web/be1 web/be2",
                "member create x --segment p| p2 p3",
                "listener set web-| web-http web-dns",
                "listener create x --lb s| shop",
                "lb set o| old",
                "node remove n| n1 n2 n3",
                "`node maintenance `| on off n1 n2 n3",
                "`no such command `| ``",
            })
    void completesCommandsOptionsValuesAndNames(String typed, String expected) {
        assertEquals(expected, complete(LBCTL + typed));
    }

    @Test
    void namesComeFromTheContextOnTheLine() {
        Map<String, String> environment = Map.of("HOME", home.toString());
        CommandResult.with(
                        environment,
                        Console.Colour.OFF,
                        "config set-context first --endpoints unix:" + home.resolve("none.sock"))
                .endsWith(ExitCode.SUCCESS);
        CommandResult.with(environment, Console.Colour.OFF, "config set-context lab --endpoints " + node.endpoint())
                .endsWith(ExitCode.SUCCESS);

        assertEquals("first lab", run(environment, "lbctl status --context "));
        assertEquals("lab", run(environment, "lbctl config use-context l"));
        assertEquals("web", run(environment, LBCTL + "--context lab pool show w"));
        assertEquals("", run(environment, LBCTL + "pool show w"));
    }

    @Test
    void completionNeverRunsTheCommand() {
        complete(LBCTL + "member delete web/be1");

        assertEquals(List.of(ListMembersRequest.newBuilder().setPool("web").build()), node.requests());
    }

    @Test
    void failuresOfferNothingAndPrintNothing() {
        try (var silent = new FakeNode().neverAnswers("ListPools");
                var denying = new FakeNode().fails("ListPools", Status.PERMISSION_DENIED)) {
            for (String option : List.of(
                    "--endpoints " + silent.endpoint(),
                    "--endpoints " + denying.endpoint(),
                    "--endpoints n1",
                    "--timeout soon")) {
                assertEquals("", complete("lbctl %s pool show ".formatted(option)), option);
            }
        }
    }

    @Test
    void namesThatAShellWouldInterpretAreDropped() {
        var pools = ListPoolsResponse.newBuilder();
        for (String name : List.of("$(date)", "`date`", "a b", "a\nb", "a;b", "*", "\u001b[2J", ":files", "Ok.1_-")) {
            pools.addPoolsBuilder().setName(name);
        }
        try (var odd = new FakeNode().answers("ListPools", pools.build())) {
            assertEquals("Ok.1_-", complete(LBCTL + "--endpoints %s pool show ".formatted(odd.endpoint())));
        }
    }

    @Test
    void bashCompletesNamesAndFilesOnTab() throws IOException, InterruptedException {
        Files.createFile(home.resolve("site.yaml"));
        String options = "--timeout 120s --endpoints " + node.endpoint();

        List<String> ran = type("""
                source ./completion
                lbctl %s member drain w\tbe2 --wait=ins\t
                lbctl apply --reason '$(touch evaluated)' -f si\t
                """.formatted(options), "bash", "--norc", "-i");

        assertEquals(
                List.of(
                        options + " member drain web/be2 --wait=installed",
                        "apply --reason $(touch evaluated) -f site.yaml"),
                ran);
        assertFalse(Files.exists(home.resolve("evaluated")));
    }

    @Test
    @Tag("system")
    void zshCompletesNamesOnTab() throws IOException, InterruptedException {
        Prerequisites.program("/usr/bin/zsh");
        String options = "--timeout 120s --endpoints " + node.endpoint();

        // The line editor of zsh needs a terminal.
        List<String> ran = type(
                """
                autoload -U compinit && compinit -u -D && source ./completion
                lbctl %s member drain w\tbe2 --wait=ins\t
                exit
                """.formatted(options),
                "zsh",
                "-f",
                "-c",
                "zmodload zsh/zpty; keys=$(cat); zpty shell zsh -f -i; zpty -w shell $keys; zpty -r shell");

        assertEquals(List.of(options + " member drain web/be2 --wait=installed"), ran);
    }

    /** Types keys into an interactive shell and returns the completed lbctl command lines, which are recorded instead of run. */
    private List<String> type(String keys, String... command) throws IOException, InterruptedException {
        Files.writeString(
                home.resolve("completion"),
                CommandResult.line("completion " + (command[0].equals("zsh") ? "zsh" : "bash"))
                        .endsWith(ExitCode.SUCCESS)
                        .out());
        Path launcher = Files.writeString(
                home.resolve("lbctl"), """
                #!/bin/sh
                case $1 in
                    __complete | completion) exec "%s/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC %s "$@" ;;
                esac
                echo "$*" >> ran
                """.formatted(System.getProperty("java.home"), Lbctl.class.getName()));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        var builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectInput(Files.writeString(home.resolve("keys"), keys).toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "PATH",
                        home + ":/usr/bin:/bin",
                        "TERM",
                        "dumb",
                        "CLASSPATH",
                        System.getProperty("java.class.path")));
        Process process = builder.start();
        String screen = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        assertTrue(Files.exists(home.resolve("ran")), screen);
        return Files.readAllLines(home.resolve("ran"));
    }

    @Test
    void unknownShellIsAUsageError() {
        CommandResult.line("completion fish").endsWith(ExitCode.USAGE).prints("fish");
    }
}
