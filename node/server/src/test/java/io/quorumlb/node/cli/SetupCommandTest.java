package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code lbnode setup} in a network namespace with veth links and a real Open vSwitch. */
@Tag("slow")
class SetupCommandTest {
    private static final String CONFIGURATION = """
            node: n1
            cluster: {id: site, nodes: [{id: n1, address: 192.0.2.10}]}
            data: /tmp
            ovs: {bridge: br-lb, rundir: %s}
            uplink: {nextHop: 10.10.0.1}
            links:
              uplink: {physical: eno2, addresses: 10.10.0.11/24 fd00:10::11/64}
              p2: {physical: %s, addresses: 10.20.0.11/24}
            announce: {birdSocket: /tmp/bird.ctl, vips: /tmp/vips, lease: /tmp/lease}
            """;

    private record Answer(int status, String text) {}

    @TempDir
    private Path directory;

    private static List<String> command(Namespace machine, String... arguments) {
        var command = new ArrayList<>(machine.inside(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "setup"));
        command.addAll(List.of(arguments));
        return command;
    }

    private static Answer setup(Namespace machine, String... arguments) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command(machine, arguments)).redirectErrorStream(true);
        builder.environment().remove("SSH_CONNECTION");
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), text);
        return new Answer(process.exitValue(), text);
    }

    private static Answer assertDone(String expected, Answer answer) {
        assertEquals(0, answer.status(), answer.text());
        assertTrue(answer.text().contains(expected), answer.text());
        return answer;
    }

    private static void assertRefused(String expected, Answer answer) {
        assertEquals(1, answer.status(), answer.text());
        assertTrue(answer.text().contains(expected), answer.text());
    }

    /** A machine whose default route leads out by eno1, with an address and a route on eno3 that the switch will displace. */
    private static void connect(Namespace machine, Namespace others) {
        for (String name : List.of("eno1", "eno2", "eno3")) {
            machine.connect(name, others, "to-" + name);
            others.ip("link", "set", "to-" + name, "up");
        }
        machine.ip("link", "set", "eno1", "up");
        machine.ip("link", "set", "eno3", "up");
        machine.ip("address", "add", "192.0.2.10/24", "dev", "eno1");
        machine.ip("address", "add", "10.20.0.99/24", "dev", "eno3");
        machine.ip("address", "add", "fd00:20::99/64", "dev", "eno3", "nodad");
        machine.ip("route", "add", "default", "via", "192.0.2.1");
        machine.ip("route", "add", "10.77.0.0/16", "via", "10.20.0.1", "metric", "7");
    }

    /** Returns all that setup touches, in the words of the machine's own programs. */
    private static String poll(Namespace machine) {
        return String.join(
                "\n",
                machine.run("ip", "-brief", "address"),
                machine.run("ip", "route"),
                machine.run("ethtool", "-k", "eno2").replaceAll("(?m)^Features.*\n", ""),
                machine.run("ethtool", "-k", "eno3"),
                machine.run("nft", "list", "ruleset"));
    }

    @Test
    void setupIsIdempotentAndUndoRestoresEverything() throws Exception {
        Prerequisites.program("nft");
        Prerequisites.program("ethtool");
        try (var machine = new Namespace("setup");
                var others = new Namespace("setup2")) {
            connect(machine, others);
            Path run = Files.createDirectory(directory.resolve("ovs"));
            try (var ovs = PrivateSwitch.inNamespace(run, machine)) {
                String file = Files.writeString(directory.resolve("node.yaml"), CONFIGURATION.formatted(run, "eno3"))
                        .toString();
                String before = poll(machine);
                Answer check = setup(machine, "--check", file);
                assertEquals(1, check.status(), check.text());
                assertTrue(check.text().contains("to do  eno3 has no addresses (removes 10.20.0.99/24"), check.text());
                assertEquals(before, poll(machine), "a check changes nothing");

                for (int lines : List.of(1, 3, 3)) {
                    killAfter(lines, machine, file);
                }
                assertDone("is ready", setup(machine, file));
                assertEquals(
                        DatabaseChange.TrackIpv6Sources.isNeededBy(ovs.version()),
                        ovs.list("get", "Bridge", "br-lb", "flow_tables").contains("{0="));
                assertTrue(
                        ovs.list("get", "Bridge", "br-lb", "other_config").contains("controller-queue-size=\"512\""));
                String made = poll(machine);
                assertTrue(made.contains("10.20.0.11/24") && made.contains("fd00:10::11/64"), made);
                assertTrue(!made.contains("10.20.0.99") && made.contains("quorumlb_guard"), made);
                assertDone("nothing was changed", setup(machine, file));
                assertEquals(made, poll(machine));
                assertDone("The network is set up", setup(machine, "--check", file));

                // Who wants no links any more may have said so first.
                String without = Files.readString(Path.of(file))
                        .replaceFirst("(?s)links:.*announce:", "segments: {p2: {port: eno3, interface: p2}}\nannounce:")
                        .replace("{nextHop:", "{port: eno2, interface: uplink, nextHop:");
                String old = Files.writeString(directory.resolve("old.yaml"), without)
                        .toString();
                assertDone("Reverted the network setup", setup(machine, "--undo", old));
                assertEquals(before, poll(machine));
                assertEquals("br0", ovs.list("list-br").strip(), "the bridge of somebody else");
                assertDone("nothing to undo", setup(machine, "--undo", file));
            }
        }
    }

    private static void killAfter(int lines, Namespace machine, String file) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command(machine, file))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (int i = 0; i < lines; i++) {
                var _ = output.readLine();
            }
            process.destroyForcibly();
        }
        assertTrue(process.waitFor(Await.HANG.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void setupRejectsInterfacesInUse() throws Exception {
        try (var machine = new Namespace("claim");
                var others = new Namespace("claim2")) {
            connect(machine, others);
            machine.ip("link", "add", "lan", "type", "bridge");
            machine.ip("link", "set", "eno2", "master", "lan");
            machine.ip("address", "add", "198.51.100.10/24", "dev", "lan");
            Path run = Files.createDirectory(directory.resolve("ovs"));
            try (var _ = PrivateSwitch.inNamespace(run, machine)) {
                String file = Files.writeString(directory.resolve("node.yaml"), CONFIGURATION.formatted(run, "eno1"))
                        .toString();
                String before = poll(machine);
                Answer refused = setup(machine, file);
                assertRefused("links.p2.physical: eno1 has the control address 192.0.2.10", refused);
                assertRefused("links.uplink.physical: eno2 carries 198.51.100.10/24", refused);
                assertEquals(before, poll(machine));
            }
        }
    }
}
