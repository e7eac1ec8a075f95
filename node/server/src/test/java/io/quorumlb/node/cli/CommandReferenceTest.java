package io.quorumlb.node.cli;

import io.quorumlb.testing.GeneratedFile;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/lbnode.md from the commands' own help. */
class CommandReferenceTest {
    private static final String HEAD = """
            # lbnode reference

            <!-- Generated from the commands' help by CommandReferenceTest. Run 'make docs' to update it. -->

            `lbnode` runs on each load balancer node. It reads [node.yaml](node-yaml.md). To manage a running cluster, use
            [lbctl](lbctl.md). `LBNODE_JAVA_OPTS` adds JVM flags; for the systemd unit, set it in `/etc/default/quorumlb-node`.

            | Command | Purpose |
            |---|---|
            """;

    @Test
    void referenceIsCurrent() {
        CommandLine root = Main.commandLine();
        List<CommandLine> commands = Stream.concat(Stream.of(root), root.getSubcommands().values().stream())
                .toList();
        var text = new StringBuilder(HEAD);
        for (CommandLine command : commands) {
            CommandSpec spec = command.getCommandSpec();
            text.append("| [`%s`](#%s) | %s |\n"
                    .formatted(
                            spec.qualifiedName(),
                            spec.qualifiedName("-"),
                            spec.usageMessage().description()[0]));
        }
        commands.forEach(command -> text.append(section(command)));
        text.append("\n## Exit codes\n\n| Code | Meaning |\n|---|---|\n");
        for (ExitCode code : ExitCode.values()) {
            text.append("| %d | %s |\n".formatted(code.status(), code.description()));
        }
        GeneratedFile.assertCurrent(
                "docs/reference/lbnode.md", text.toString().replaceAll("(?<= )'(lb[^']+)'", "`$1`"));
    }

    private static String section(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String synopsis =
                new CommandLine.Help(spec, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF)).synopsis(0);
        var text = new StringBuilder("\n## %s\n\n```text\n%s```\n\n%s\n\n| Argument or option | Meaning |\n|---|---|\n"
                .formatted(
                        spec.qualifiedName(),
                        synopsis.replaceAll("(?m)^ +", ""),
                        String.join(" ", spec.usageMessage().description())));
        spec.positionalParameters().forEach(argument -> text.append(row(argument.paramLabel(), argument)));
        for (OptionSpec option : spec.options()) {
            if (!option.hidden() && !option.inherited()) {
                String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
                text.append(row(String.join(", ", option.names()) + value, option));
            }
        }
        return text + "\n```sh\n"
                + String.join("\n", spec.usageMessage().footer()).stripIndent() + "\n```\n";
    }

    private static String row(String name, ArgSpec argument) {
        return "| `%s` | %s |\n".formatted(name, String.join(" ", argument.description()));
    }
}
