package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Checks the remaining time of entries in the conntrack of a real userspace datapath. */
@Tag("slow")
@DisabledIfSystemProperty(named = "quorumlb.datapath", matches = "system", disabledReason = "the kernel uses sysctls")
class ZoneTimeoutsTest {
    private static final ConntrackZones ZONES = new ConntrackZones.Range(40_000, 59_999);
    private static final int ZONE = ZONES.table(DatapathType.NETDEV).getLast();
    private static final int FOREIGN_ZONE = 7;

    @TempDir
    private Path directory;

    private Namespace host;
    private PrivateSwitch ovs;
    private NetworkSettings settings;
    private ZoneTimeouts timeouts;
    private ConntrackTimeouts required = ConntrackTimeouts.NONE;
    private int lastPort;

    @BeforeEach
    void start() {
        host = new Namespace("timeouts");
        ovs = PrivateSwitch.inNamespace(directory, host);
        settings = new NetworkSettings(
                PrivateSwitch.BRIDGE,
                directory,
                DatapathType.NETDEV,
                PortType.AF_PACKET,
                List.of(),
                IpAddress.parse("192.0.2.10"));
        timeouts = new ZoneTimeouts(settings, ZONES, () -> required);
    }

    @AfterEach
    void stop() {
        ovs.close();
        host.close();
    }

    private void require(int udpSeconds) {
        required = new ConntrackTimeouts(Duration.ofHours(3), Duration.ofSeconds(udpSeconds));
        timeouts.update();
        // A starved switch can miss the short deadline.
        for (int retry = 0; retry < 3 && timeouts.error().isPresent(); retry++) {
            LockSupport.parkNanos(Duration.ofMillis(1100).toNanos());
            timeouts.audit();
        }
    }

    /** Sends a datagram without a UDP checksum; the IP checksum is the same in both directions. */
    private void send(int zone, String addresses, int sourcePort, int destinationPort) {
        ovs.ofctl(
                "packet-out",
                "in_port=controller packet=0200000000010200000000020800" + "4500001c00000000401166cf"
                        + "%s%04x%04x00080000 actions=ct(commit,zone=%d)"
                                .formatted(addresses, sourcePort, destinationPort, zone));
    }

    private void assertLasts(int seconds, int zone) {
        String entries = ovs.appctl("dpctl/dump-conntrack", "-s", "zone=" + zone);
        Matcher entry =
                Pattern.compile("sport=%d,.*timeout=(\\d+)".formatted(lastPort)).matcher(entries);
        assertTrue(entry.find(), entries);
        int left = Integer.parseInt(entry.group(1));
        assertTrue(left <= seconds && left > seconds - 20, "expected %d s: %s".formatted(seconds, entries));
    }

    private void assertNewFlowLasts(int seconds, int zone) {
        send(zone, "0a0000010a000002", ++lastPort, 53);
        assertLasts(seconds, zone);
    }

    /** Returns the datapath's actions, which name the zone's policy by its ID. */
    private String policyId(int zone) {
        return ovs.appctl("ofproto/trace-packet-out", PrivateSwitch.BRIDGE, "udp", "ct(commit,zone=%d)".formatted(zone))
                .replaceAll("(?s).*(timeout=\\d+).*", "$1");
    }

    private long zoneRows() {
        return ovs.list("--bare", "--columns=_uuid", "list", "CT_Zone")
                .lines()
                .filter(line -> !line.isBlank())
                .count();
    }

    @Test
    void flowsLastAsLongAsRequiredInEveryStateAndAfterARestart() {
        required = new ConntrackTimeouts(Duration.ZERO, Duration.ofSeconds(30));
        timeouts.update();
        assertEquals(0, zoneRows());

        require(600);
        for (int zone : List.of(
                ZONES.table(DatapathType.NETDEV).getFirst(),
                ZONES.established(),
                ZONES.memberSide(),
                ZONES.clientSide(),
                ZONE)) {
            assertNewFlowLasts(600, zone);
        }
        send(ZONE, "0a0000010a000002", lastPort, 53);
        assertLasts(600, ZONE);
        send(ZONE, "0a0000020a000001", 53, lastPort);
        assertLasts(600, ZONE);
        assertNewFlowLasts(60, FOREIGN_ZONE);

        ovs.kill();
        timeouts.audit();
        ovs.restart(PrivateSwitch.BRIDGE);
        require(600);
        assertNewFlowLasts(600, ZONE);

        require(10);
        assertNewFlowLasts(60, ZONE);
        assertEquals(Optional.empty(), timeouts.error());
    }

    /** Sends a segment of the connection from port 1, through the zone that holds the source ports of source NAT. */
    private void sendTcp(String tuple, int flags) {
        ovs.ofctl(
                "packet-out",
                "in_port=controller packet=0200000000010200000000020800" + "4500002800000000400666ce"
                        + "%s000000010000000150%02x1000%04x0000 actions=ct(commit,zone=%d)"
                                .formatted(tuple, flags, 0x8b8f - flags, ZONES.memberSide()));
    }

    @Test
    void tcpConnectionLastsAsLongAsRequiredInEveryState() {
        required = new ConntrackTimeouts(Duration.ofHours(26), Duration.ZERO, Duration.ofSeconds(65));
        timeouts.update();
        lastPort = 1;
        String request = "0a0000010a00000200010050";
        String reply = "0a0000020a00000100500001";
        int ack = 0x10;
        int fin = 0x11;
        // Conntrack picks the connection up from three alternating ACKs.
        List.of(request, reply, request).forEach(tuple -> sendTcp(tuple, ack));
        assertLasts(26 * 3600, ZONES.memberSide());
        sendTcp(request, fin);
        assertLasts(26 * 3600, ZONES.memberSide());
        sendTcp(reply, ack);
        assertLasts(26 * 3600, ZONES.memberSide());
        sendTcp(reply, fin);
        assertLasts(65, ZONES.memberSide());
        sendTcp(request, ack);
        assertLasts(65, ZONES.memberSide());
    }

    @Test
    void policyOfExistingFlowsSurvivesAChangeAndARestartOfTheController() {
        require(600);
        String first = policyId(ZONE);
        timeouts = new ZoneTimeouts(settings, ZONES, () -> required);
        required = ConntrackTimeouts.NONE;
        timeouts.audit();
        assertEquals(first, policyId(ZONE));
        require(600);
        assertEquals(first, policyId(ZONE));

        require(900);
        assertNewFlowLasts(900, ZONE);
        assertEquals(first, policyId(ZONES.spare().getFirst()));
    }

    @Test
    void policiesMoveWithTheZoneRange() {
        require(600);
        long rows = zoneRows();
        timeouts = new ZoneTimeouts(settings, new ConntrackZones.Unconfigured(), () -> required);
        require(600);
        assertEquals(rows, zoneRows());
        assertNewFlowLasts(60, ZONE);
    }

    @Test
    void policiesOfOtherProgramsAreReportedAndKept() throws Exception {
        ovs.vsctl(
                "--",
                "--id=@d",
                "create",
                "Datapath",
                "datapath_version=0",
                "--",
                "set",
                "Open_vSwitch",
                ".",
                "datapaths:netdev=@d");
        ovs.vsctl("add-zone-tp", "netdev", "zone=" + FOREIGN_ZONE, "udp_first=100");
        ovs.vsctl("add-zone-tp", "netdev", "zone=" + ZONES.established(), "udp_first=200");
        String foreign = ovs.list("list-zone-tp", "netdev");

        require(600);
        assertNewFlowLasts(600, ZONE);
        String error = timeouts.error().orElse("");
        assertTrue(error.startsWith("conntrack zones [40002] have another program's timeout policy"), error);

        ZoneTimeouts.undo(settings).orElseThrow().action().run();
        assertEquals(foreign, ovs.list("list-zone-tp", "netdev"));
        assertEquals(Optional.empty(), ZoneTimeouts.undo(settings));
    }
}
