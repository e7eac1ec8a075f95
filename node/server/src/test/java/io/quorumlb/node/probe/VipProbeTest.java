package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.MonitorCheck.Silence;
import io.quorumlb.consensus.monitor.ProbeBytes;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the prober on a node with a real switch. Both members have the first VIP, only member 1 has the second. */
@Tag("slow")
@Timeout(300)
class VipProbeTest {
    private static final int ECHO_PORT = 80;
    private static final int HTTP_PORT = 8080;
    private static final int CLOSED_PORT = 81;

    /** Responds 200 only if the Host header names the address that was called. */
    private static final String HTTP_SERVER = """
            import socket, sys
            listener = socket.create_server(('', int(sys.argv[1])), family=socket.AF_INET6, dualstack_ipv6=True)
            print('ready', flush=True)
            while True:
                connection, _ = listener.accept()
                with connection:
                    try:
                        own = connection.getsockname()[0].removeprefix('::ffff:')
                        status = 200 if own.encode() in connection.recv(2000) else 421
                        connection.sendall(b'HTTP/1.1 %d -\\r\\n\\r\\n' % status)
                    except OSError:
                        pass
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private static final List<Process> PROCESSES = new ArrayList<>();

    /** Runs in the node's namespace. Reads one probe per line: type, port, timeout, source, member, then VIP=STAND_IN[=trial]. */
    static final class Runner {
        private Runner() {}

        public static void main(String[] none) throws IOException {
            // Libraries log to standard output.
            PrintStream results = System.out;
            System.setOut(System.err);
            var prober = new Prober();
            var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                MonitorCheck check = switch (words.getFirst()) {
                    case "tcp" -> new MonitorCheck.Tcp();
                    case "icmp" -> new MonitorCheck.Icmp();
                    case "dns" -> new MonitorCheck.Dns(new DnsQuestion("www.test", "A"), "");
                    case "steps" ->
                        new MonitorCheck.Dialogue(
                                List.of(ProbeStep.parse("send x"), ProbeStep.parse("expect 421")), Optional.empty());
                    case "http" -> TestObjects.http("/");
                    default -> new MonitorCheck.Udp(ProbeBytes.of(new byte[] {1}), ProbeBytes.NONE, Silence.WEAKLY_UP);
                };
                var target = new ProbeTarget(
                        1,
                        1,
                        new MemberKey(IpAddress.parse(words.get(4)), Integer.parseInt(words.get(1))),
                        TestObjects.monitor(check, Duration.ofMinutes(1), Duration.parse(words.get(2)), 2, 3),
                        IpAddress.parse(words.get(3)),
                        words.stream()
                                .skip(5)
                                .map(pair -> pair.split("=", -1))
                                .map(pair -> new ProbeTarget.Vip(
                                        IpAddress.parse(pair[0]), IpAddress.parse(pair[1]), pair.length > 2))
                                .toList(),
                        false,
                        false);
                results.println(
                        switch (prober.probe(target)) {
                            case ProbeAttempt.Sent<ProbeResult>(var result) ->
                                result.success() ? "up" + (result.weak() ? " weakly" : "") : "down: " + result.detail();
                            case ProbeAttempt.NotSent<ProbeResult>(String error) -> "not sent: " + error;
                        });
            }
        }
    }

    @BeforeAll
    static void start() throws IOException, DatapathException {
        network = new FlatNetwork(directory, 1);
        DirectFixture.addProbePort(network.node(1));
        List<ServedListener> listeners = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family, 0));
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family, 1));
            DirectFixture.addVip(network.member(2).namespace(), FlatFixture.vip(family, 0));
            for (int vip = 0; vip <= 1; vip++) {
                listeners.add(TestIntents.listener(
                        listeners.size() + 1, 1, FlatFixture.vip(family, vip), Traffic.port(Protocol.TCP, 80)));
            }
        }
        network.member(1).serve(ECHO_PORT);
        network.member(2).serve(ECHO_PORT);
        network.node(1).install(DirectFixture.withProbes(1, FlatFixture.intent(1, listeners, List.of())));
        start(
                network.node(1).host(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Runner.class.getName());
        assertEquals(
                "ready",
                start(network.member(1), "/usr/bin/python3", "-c", HTTP_SERVER, "" + HTTP_PORT)
                        .inputReader()
                        .readLine());
    }

    private static Process start(FlatHost host, String... command) throws IOException {
        PROCESSES.add(new ProcessBuilder(host.namespace().inside(command))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        return PROCESSES.getLast();
    }

    @AfterAll
    static void stop() {
        PROCESSES.forEach(Process::destroy);
        if (network != null) {
            network.close();
        }
    }

    /** Returns the line for a probe of both VIPs. Silence lasts until the timeout, so that is short if it is expected. */
    private static String request(String type, int port, Duration timeout, IpFamily family, int member)
            throws DatapathException {
        var line = new StringBuilder("%s %d %s %s %s"
                .formatted(type, port, timeout, FlatFixture.node(family, 1), FlatFixture.member(family, member)));
        for (IpAddress vip : List.of(FlatFixture.vip(family, 0), FlatFixture.vip(family, 1))) {
            line.append(" %s=%s".formatted(vip, DirectFixture.standIn(network.node(1), member, vip)));
        }
        return line.toString();
    }

    private static String probe(String request) throws IOException {
        Process runner = PROCESSES.getFirst();
        runner.outputWriter().write(request + "\n");
        runner.outputWriter().flush();
        return runner.inputReader().readLine();
    }

    private static String probe(String type, int port, IpFamily family) throws IOException, DatapathException {
        return probe(request(type, port, Duration.ofSeconds(50), family, 1));
    }

    /** Probes until the result is the expected one, doubling the timeout, which an overloaded host may exceed. */
    private static void assertSilence(String expected, String type, IpFamily family)
            throws IOException, DatapathException {
        String result = "";
        for (int millis = 300; millis < 50_000 && !result.equals(expected); millis *= 2) {
            result = probe(request(type, ECHO_PORT, Duration.ofMillis(millis), family, 2));
            assertNotEquals("up", result);
        }
        assertEquals(expected, result);
    }

    @ParameterizedTest
    @EnumSource
    void aMemberWithAllVipsIsCheckedAtEach(IpFamily family) throws IOException, DatapathException {
        assertEquals("up", probe("tcp", ECHO_PORT, family));
        assertEquals("up", probe("udp", ECHO_PORT, family));
        assertEquals("up", probe("http", HTTP_PORT, family));
        assertEquals("up", probe("steps", HTTP_PORT, family));
        assertEquals("up", probe("icmp", ECHO_PORT, family));
        assertEquals(
                "up",
                probe("icmp 1 PT50S %s %s".formatted(FlatFixture.node(family, 1), FlatFixture.member(family, 1))));
        IpAddress first = FlatFixture.vip(family, 0);
        assertEquals(
                "down: at VIP %s: not a DNS response to the query".formatted(first), probe("dns", ECHO_PORT, family));
        assertEquals("down: at VIP %s: connection refused".formatted(first), probe("tcp", CLOSED_PORT, family));
        assertEquals("down: at VIP %s: port unreachable".formatted(first), probe("udp", CLOSED_PORT, family));
    }

    @ParameterizedTest
    @CsvSource({"tcp, IPV4", "udp, IPV6", "icmp, IPV4", "icmp, IPV6"})
    void aMemberWithoutOneVipIsDownWithThatReason(String type, IpFamily family) throws IOException, DatapathException {
        assertSilence(
                "down: member lacks VIP %s: it responds at %s, but not at the VIP"
                        .formatted(FlatFixture.vip(family, 1), FlatFixture.member(family, 2)),
                type,
                family);
    }

    @Test
    void memberWithoutAVipOnTrialIsUp() throws IOException, DatapathException {
        String result = "";
        for (int millis = 300; millis < 50_000 && !result.equals("up"); millis *= 2) {
            result = probe(request("tcp", ECHO_PORT, Duration.ofMillis(millis), IpFamily.IPV4, 2) + "=trial");
        }
        assertEquals("up", result);
    }

    @Test
    void deadMemberIsNotReportedAsLackingTheVip() throws IOException, DatapathException {
        network.disconnect(network.member(2));
        try {
            String result = "not sent";
            for (int millis = 300; millis < 50_000 && result.startsWith("not sent"); millis *= 2) {
                result = probe(request("tcp", ECHO_PORT, Duration.ofMillis(millis), IpFamily.IPV4, 2));
            }
            assertTrue(result.startsWith("down: at VIP 10.1.0.100: "), result);
        } finally {
            network.reconnect(network.member(2));
        }
    }

    /** On a shared link the member still responds at its own address then. */
    @Test
    void aFrozenSwitchDoesNotCountAgainstTheMember() throws IOException, DatapathException {
        String request = request("tcp", ECHO_PORT, Duration.ofMillis(300), IpFamily.IPV4, 1);
        network.node(1).ovs().freeze();
        try {
            String result = probe(request);
            assertTrue(result.startsWith("not sent: the switch does not return packets from lb-probe"), result);
        } finally {
            network.node(1).ovs().thaw();
        }
    }
}
