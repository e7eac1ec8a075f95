package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.RoutedNetwork;
import io.quorumlb.testing.Manual;
import io.quorumlb.testing.OvsTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands for two hosts, a witness and a floating address, with real processes and packets. The
 * hosts are the servers too. The witness is behind a router, and runs as the user nobody.
 */
@Tag("slow")
@Tag("long")
@Timeout(1800)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class TwoHostsTest {
    private static final String GUIDE = "getting-started/two-hosts.md";
    private static final String RECIPE = "configuration/floating-address.md";
    private static final String CONVERGED = "CONVERGED 2/2, witness: witness";
    private static final IpAddress VIP = IpAddress.parse("10.1.0.50");
    private static final int CHECKED_PORT = 8080;
    private static final int OTHER_PORT = 5432;

    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private RoutedNetwork network;
    private InstalledHost n1;
    private InstalledHost n2;
    private InstalledHost witness;
    private List<InstalledHost> hosts;
    private FlatHost client;

    @BeforeAll
    @Timeout(1800)
    void start(@TempDir Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        network = new RoutedNetwork(directory);
        cleanups.push(network::close);
        n1 = closing(InstalledHost.forwarder(network.host("n1", 1, 11), directory));
        n2 = closing(InstalledHost.forwarder(network.host("n2", 1, 12), directory));
        witness = closing(InstalledHost.witness(network.host("witness", 8, 5), directory));
        hosts = List.of(n1, n2, witness);
        client = network.host("client", 9, 51);
        for (InstalledHost server : List.of(n1, n2)) {
            server.host().serve(CHECKED_PORT);
            server.host().serve(OTHER_PORT);
        }

        String init = documented(GUIDE, "2. Start the first node").getFirst();
        n1.configure(init);
        n1.start();
        await("the first node", () -> n1.attempt("lbctl cluster status").out().contains("n1"));
        String join = InstalledHost.joinCommand(n1.configure(init));
        n2.configure(join);
        n2.start();
        // The two are a majority, and must still be able to invite the witness after its first token has expired.
        awaitOutput(n1, "lbctl cluster status -o json", "\"featureLevel\": [1-9]");
        witness.configure(InstalledHost.joinCommand(n1.configure(init)));
        witness.start();
        awaitOutput(n1, "lbctl cluster status", "(?m)^" + CONVERGED);
        awaitOutput(n1, "lbctl segment list", "lan");
    }

    @AfterAll
    void stop() {
        cleanups.forEach(Runnable::run);
    }

    private InstalledHost closing(InstalledHost host) {
        cleanups.push(host::close);
        return host;
    }

    /** Returns the commands of the first code block below a heading, with this network's addresses. */
    private static List<String> documented(String page, String heading) throws IOException {
        return Manual.codeBlock(page, heading).stream()
                .map(line -> line.replace("192.0.2.", "10.1.0.").replace("198.51.100.", "10.8.0."))
                .toList();
    }

    private void await(String what, BooleanSupplier condition) {
        InstalledHost.await(hosts, what, condition);
    }

    private void awaitOutput(InstalledHost host, String command, String expected) {
        await(
                command + ": " + expected,
                () -> Pattern.compile(expected)
                        .matcher(host.attempt(command).out())
                        .find());
    }

    /** A busy host causes elections and passing findings, so each command may be repeated. */
    private void succeed(InstalledHost host, String command) {
        await(command, () -> host.attempt(command).status() == 0);
    }

    /** Waits until TCP and UDP from a client reach a server, on a port that no check uses. */
    private void awaitServed(FlatHost from, InstalledHost server) {
        String greeting = " %s ".formatted(server.host().name());
        await(
                "%s to serve %s".formatted(server.host().name(), from.name()),
                () -> from.attempt(VIP, OTHER_PORT).contains(greeting)
                        && from.result("udp", VIP, OTHER_PORT, 10, 1).contains(greeting));
    }

    /** The router's ports are numbered in the order of the hosts. */
    private void setConnected(InstalledHost host, boolean connected) {
        network.router().ip("link", "set", "port" + (hosts.indexOf(host) + 1), connected ? "up" : "down");
    }

    @Test
    @Order(1)
    void witnessRunsWithoutRootAndCapabilities() throws IOException {
        String status = witness.processStatus();
        assertTrue(status.contains("Uid:\t65534\t65534"), status);
        assertTrue(status.contains("CapEff:\t0000000000000000"), status);
        succeed(witness, "lbctl doctor");
    }

    @Test
    @Order(2)
    void floatingAddressServesEveryClientThroughEitherSwitch() throws IOException {
        for (String command : documented(RECIPE, "Create it")) {
            succeed(witness, command);
        }
        for (String owner : List.of("n1", "n2")) {
            succeed(witness, "lbctl vip move %s %s".formatted(VIP, owner));
            for (FlatHost from : List.of(client, n1.host(), n2.host())) {
                awaitServed(from, n1);
            }
        }
        succeed(n1, "lbctl doctor");

        succeed(n1, documented(RECIPE, "Switch by hand").getFirst());
        awaitServed(client, n2);
    }

    @Test
    @Order(3)
    void addressSurvivesTheLossOfEachHost() {
        for (InstalledHost lost : List.of(n2, n1, witness)) {
            // Without preemption, n2 is still active when the witness is lost.
            InstalledHost active = lost.equals(n2) ? n1 : n2;
            setConnected(lost, false);
            awaitOutput(
                    active,
                    "lbctl cluster status",
                    "NOT CONVERGED.*%s unreachable".formatted(lost.host().name()));
            awaitServed(client, active);
            if (lost.equals(witness)) {
                succeed(active, "lbctl status");
                active.attempt("lbctl node maintenance on n1")
                        .endsWith(ExitCode.FAILURE)
                        .prints("witness witness is unavailable");
            }
            setConnected(lost, true);
            awaitOutput(active, "lbctl cluster status", "(?m)^" + CONVERGED);
            awaitServed(client, active);
        }
    }

    @Test
    @Order(4)
    void statusAndDoctorWarnOfMembersThatTheWitnessCannotCheck() {
        succeed(n1, "lbctl service create ping 10.1.0.51:8080 10.1.0.12 --monitor icmp");
        awaitOutput(n1, "lbctl status", "warning: witness witness cannot check 10.1.0.12 .*CAP_NET_RAW");
        awaitOutput(n1, "lbctl doctor", "witness-blind");
        succeed(n1, "lbctl service delete ping");
        await("the warning to end", () -> !n1.attempt("lbctl status").out().contains("warning"));
    }

    @Test
    @Order(5)
    void blockedPortsAreReportedAndTheRaftPortAloneCarriesAFailover() {
        succeed(n1, "lbctl service create web 10.1.0.52:8080 10.1.0.12");
        block(7401);
        awaitOutput(n1, "lbctl cluster status", "without n1, quorum");

        block(7402);
        awaitOutput(n1, "lbctl doctor", "(?s)peer-port-unreachable.*any one node: yes");
        succeed(n1, "lbctl vip move 10.1.0.52 n1");
        setConnected(n1, false);
        await(
                "n2 to take over",
                () -> client.attempt(IpAddress.parse("10.1.0.52"), CHECKED_PORT).contains(" n2 "));

        setConnected(n1, true);
        OvsTools.run(witness.host().namespace().inside("nft", "delete table ip cut"));
        succeed(n1, "lbctl service delete web");
        awaitOutput(n1, "lbctl cluster status", "(?s)^" + CONVERGED + "(?!.*port-unreachable).*any one node: yes");
    }

    /** Blocks only this port between n2 and the witness. */
    private void block(int port) {
        OvsTools.run(witness.host().namespace().inside("nft", """
                add table ip cut; add chain ip cut in { type filter hook input priority 0; }; flush chain ip cut in
                add rule ip cut in ip saddr 10.1.0.12 tcp dport %1$d drop
                add rule ip cut in ip saddr 10.1.0.12 tcp sport %1$d drop
                """.formatted(port)));
    }

    @Test
    @Order(6)
    void witnessIsServicedRemovedAndAddedAgain() throws IOException {
        succeed(n1, "lbctl node maintenance on witness");
        assertEquals(1, n1.attempt("lbctl node maintenance on n2").status());
        succeed(n1, "lbctl node maintenance off witness");

        succeed(n1, "lbctl node remove witness");
        await("the witness to exit", () -> !witness.isRunning());
        awaitOutput(n1, "lbctl status", "add a witness with");

        witness.erase();
        CommandResult added = n1.attempt("lbctl node add witness --address 10.8.0.5 --witness --ca " + n1.authority())
                .endsWith(ExitCode.SUCCESS);
        witness.configure(InstalledHost.joinCommand(added.err()));
        witness.start();
        awaitOutput(n1, "lbctl cluster status", "(?m)^" + CONVERGED);
        assertFalse(n1.attempt("lbctl status").out().contains("warning"));
    }

    @Test
    @Order(7)
    void witnessAloneRecoversTheConfiguration() throws IOException {
        hosts.forEach(InstalledHost::stop);
        witness.lbnode("recover --cluster lb --lost n1,n2");
        witness.start();

        awaitOutput(witness, "lbctl cluster leader", "witness is the leader");
        awaitOutput(witness, "lbctl status", "float +down");
        succeed(witness, "lbctl node add n3 --address 10.1.0.13 --ca " + n1.authority());
    }
}
