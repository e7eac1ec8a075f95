package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the commands in the manual's task pages on a node, in order, against a scratch pool. */
@ClusterTest
@Tag("long")
@Order(9)
final class RunbookIT {
    /** In execution order: undo and rollback come after the pages that need the scratch objects. */
    private static final List<String> PAGES = List.of(
            "operations/status",
            "operations/troubleshooting",
            "operations/troubleshooting-nodes",
            "operations/alerts",
            "configuration/access",
            "configuration/certificates",
            "configuration/health-checks",
            "configuration/manifests",
            "configuration/pools",
            "configuration/listeners",
            "operations/members",
            "operations/history",
            "operations/nodes",
            "operations/failures",
            "operations/backup",
            "operations/recovery");

    private static final Path MANIFEST = LabScript.ROOT.resolve("docs/examples/compose.yaml");
    /** Matches a command on its own line or between backquotes. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^ *(lbctl .*)$|`((?:lbctl|ovs-ofctl) [^`\n]+)`");

    /** The scratch directory for the files that the commands create. */
    private static final String IN_SCRATCH_DIRECTORY = "mkdir -p /run/runbook && cd /run/runbook && ";

    /** Commands that this test skips, each with the reason or the test that covers it. */
    private static final List<Pattern> SKIPPED = List.of(
            // MembershipIT and MaintenanceIT
            Pattern.compile("lbctl node (add|replace|remove|maintenance) .*"),
            // HashCompatibilityIT: all connections break
            Pattern.compile("lbctl cluster slot-function .*"),
            // need the CA of lbnode init, or are part of a loop; verify/certificates and the tests of lbctl cover them
            Pattern.compile("lbctl ca (renew|issue \"\\$).*"),
            // needs a direct pool; the tests of lbctl cover it
            Pattern.compile("lbctl pool member-setup \\S+ --vip .*"),
            // need the CA of a later page, and a webhook; the tests of lbctl cover them
            Pattern.compile("lbctl (ca issue \\S+ --for tenant|webhook set NAME) .*"),
            // waits for healthy members; MemberRunTest
            Pattern.compile("lbctl member run .* -- .*"),
            // never ends
            Pattern.compile("lbctl watch"),
            // would point this node's lbctl at another cluster
            Pattern.compile("lbctl (--context|config) .*"));

    /**
     * A placeholder in the manual and its value in this test.
     *
     * @param words matches the placeholder
     * @param here the replacement
     */
    private record Placeholder(Pattern words, String here) {
        static Placeholder of(String words, String here) {
            return new Placeholder(Pattern.compile(words), here);
        }
    }

    private static final List<Placeholder> PLACEHOLDERS = List.of(
            Placeholder.of("\\s+#.*", ""),
            Placeholder.of("--csr node", "--csr n1/node"),
            Placeholder.of("--timeout 2m", "--timeout 20s"),
            Placeholder.of("POOL/MEMBER", "tried/be1"),
            Placeholder.of("\\bweb\\b|\\bweb(?=-tls|2)|\\bPOOL\\b|\\bLISTENER\\b|\\bOLD\\b", "tried"),
            Placeholder.of("NEW VIP", "tried-new 10.99.0.22"),
            Placeholder.of("NAME VIP", "tried-udp 10.99.0.21"),
            Placeholder.of("NODE:7403", "https://172.30.0.12:7403"),
            Placeholder.of("\\bMAC\\b", "none"),
            Placeholder.of("NEW-ADDRESS", "10.20.0.3:8101"),
            Placeholder.of("\\bNODE\\b|\\bn4\\b", "n2"),
            Placeholder.of("\\b5[78]\\b|\\bREVISION\\b|(?<=revision )N\\b", "$REVISION"),
            Placeholder.of("\\bGENERATION\\b|\\bN\\b", "1"),
            Placeholder.of("\\bPOLICY\\b", "drop"),
            Placeholder.of("\\.\\.\\.", "tried"));

    private static SequencedSet<String> commands() throws IOException {
        SequencedSet<String> commands = new LinkedHashSet<>();
        var text = new StringBuilder();
        for (String page : PAGES) {
            text.append(Files.readString(LabScript.ROOT.resolve("docs/" + page + ".md")));
        }
        COMMAND.matcher(text).results().forEach(found -> {
            String command = found.group(1) == null ? found.group(2) : found.group(1);
            for (Placeholder word : PLACEHOLDERS) {
                command = word.words().matcher(command).replaceAll(word.here().replace("$", "\\$"));
            }
            commands.add(command.strip());
        });
        return commands;
    }

    @Test
    @Timeout(600)
    void everyCommandTakesEffectOrReportsAnError(Lab lab) throws IOException {
        Container node = lab.container("n1");
        List<String> wrong = new ArrayList<>();
        try {
            node.shell(IN_SCRATCH_DIRECTORY
                    + "lbctl pool create tried --slots 256 --path /health --label team=a && lbctl pool create tried2 --path /health"
                    + " && lbctl member create be1 --pool tried --segment p2 10.20.0.2:8100"
                    + " && lbctl member create be3 --pool tried --segment p2 10.20.0.3:8100"
                    + " && lbctl listener create tried 10.99.0.20:80 --pool tried"
                    // The revision that the documented undo commands revert.
                    + " && lbctl member weight tried/be3 90");
            node.shell(IN_SCRATCH_DIRECTORY + "cat > site.yaml <<'SITE'\n" + Files.readString(MANIFEST) + "\nSITE");
            String revision =
                    node.shell("lbctl history | awk 'NR == 2 { print $1 }'").strip();
            assertTrue(revision.matches("[0-9]+"), revision);
            for (String command : commands()) {
                if (SKIPPED.stream().anyMatch(other -> other.matcher(command).matches())) {
                    continue;
                }
                Container.Output printed =
                        node.exec("bash", "-c", IN_SCRATCH_DIRECTORY + "REVISION=" + revision + "; " + command);
                // Prose may name a command without its required arguments.
                if (printed.status() > 1
                        && !printed.err()
                                .matches(
                                        "(?s).*(missing (argument|command|--[a-z]+)|--file is required|specify either POOL/MEMBER).*")) {
                    wrong.add("%s: %d %s".formatted(command, printed.status(), printed.err()));
                } else if (printed.status() == 1) {
                    Measurements.print(
                            "%s: %s%s",
                            command,
                            printed.err().strip(),
                            printed.err().isEmpty()
                                    ? printed.out().lines().findFirst().orElse("")
                                    : "");
                }
            }
        } finally {
            node.shell(IN_SCRATCH_DIRECTORY + "lbctl apply --prune --allow-outage -f - <<'SITE'\n"
                    + Files.readString(MANIFEST) + "\nSITE\nrm -rf /run/runbook");
        }
        assertEquals(List.of(), wrong);
    }
}
