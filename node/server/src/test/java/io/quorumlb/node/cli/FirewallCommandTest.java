package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.nftables.ClientRateTable;
import io.quorumlb.linux.nftables.IngressGuard;
import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.node.doctor.NftablesFindings;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirewallCommandTest {
    private static final String SAVED = """
            table netdev quorumlb_slots { # handle 3
            \tchain to_switch {
            \t\tcomment "}"
            \t\ttype filter hook ingress devices = { qlbs-a, qlbs-b } priority 500; policy accept; # }
            \t}
            }
            """;

    @TempDir
    private Path directory;

    private String lbnode(String... arguments) {
        var out = new ByteArrayOutputStream();
        int exit = Main.run(List.of(arguments), TestEnvironment.of(out, out, directory, _ -> {}));
        assertEquals(0, exit, () -> out.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text, StandardCharsets.ISO_8859_1);
    }

    @Test
    @Tag("system")
    void savedFirewallLoadsOnAHostThatLacksTheNodesInterfaces() throws IOException {
        Prerequisites.program("nft");
        try (var running = new Namespace("saved");
                var booting = new Namespace("booting")) {
            running.connect("qlbs-lan", running, "eth0");
            running.connect("qlb-rate-tx", running, "qlb-rate-rx");
            running.run(
                    "nft",
                    "add table inet filter; add chain inet filter ssh; add rule inet filter ssh tcp dport 22 accept");
            String firewall = running.run("nft", "list ruleset");
            running.call(() -> {
                new SlotMarkRule(new TreeSet<>(List.of("qlbs-lan")), new TreeSet<>(List.of("eth0"))).load();
                IngressGuard.load(List.of("eth0"));
                ClientRateTable.load();
                return true;
            });
            Path file = write("nftables.conf", running.run("nft", "list ruleset"));

            assertEquals(
                    List.of("quorumlb_slots", "quorumlb_guard", "quorumlb_clients"),
                    SavedRuleset.read(file).copies().stream()
                            .map(SavedRuleset.Copy::table)
                            .toList());
            assertEquals(firewall.strip(), lbnode("firewall", file.toString()).strip());
            assertTrue(booting.call(() -> lbnode("firewall", "--load", file.toString()))
                    .startsWith("Loaded the firewall without table netdev quorumlb_slots"));
            assertEquals(firewall, booting.run("nft", "list ruleset"));
        }
    }

    @Test
    void fileWithoutATableOfTheNodeIsNotLoaded() throws IOException {
        Path file = write("nftables.conf", "# table netdev quorumlb_slots {\nnot a command\n");
        assertEquals(
                file + " has no table of quorumlb; nothing was loaded.\n",
                lbnode("firewall", "--load", file.toString()));
    }

    @Test
    void onlyIncludesWithATableOfTheNodeAreInlined() throws IOException {
        Files.createDirectory(directory.resolve("rules.d"));
        write("rules.d/b.nft", SAVED + "table ip b {}\n");
        write("rules.d/a.nft", "# caf\u00e9\ntable ip a {}\n");
        write("rules.d/.hidden.nft", "table ip hidden {}\n");
        write("own.nft", "include \"%s/main.conf\"\n".formatted(directory));
        String kept = "include \"%1$s/own.nft\"\ninclude \"%1$s/missing/*\"\n".formatted(directory);
        Path file = write("main.conf", kept + "include \"%s/*.d/*.nft\" # all\n".formatted(directory));

        assertEquals(kept + "# caf\u00e9\ntable ip a {}\ntable ip b {}\n", lbnode("firewall", file.toString()));
        assertEquals(
                List.of("firewall-saved-table: %s/rules.d/b.nft has a saved copy of table netdev quorumlb_slots,"
                                .formatted(directory)
                        + " which can keep the whole file from loading at boot"),
                NftablesFindings.extend(
                                Examination.newBuilder().setNode("n1").build(),
                                SavedRuleset.read(file).copies(),
                                Optional.empty())
                        .getFindingsList()
                        .stream()
                        .map(finding -> finding.getCode() + ": " + finding.getProblem())
                        .toList());
    }

    @Test
    void unclosedTableDoesNotSwallowTheFirewall() throws IOException {
        Path file = write("nftables.conf", "table netdev quorumlb_slots {\ntable inet filter {\n}\n");
        assertThrows(IOException.class, () -> SavedRuleset.read(file));
    }
}
