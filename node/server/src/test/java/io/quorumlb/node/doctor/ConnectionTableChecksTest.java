package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.datapath.ReceiveBuffers;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Each setting that is too low produces one finding, which includes the observed value. */
class ConnectionTableChecksTest {
    private final ConnectionTableChecks checks = new ConnectionTableChecks("n1");

    @TempDir
    Path directory = Path.of("");

    private List<String> found() {
        return checks.findings().stream()
                .map(finding -> finding.code().code() + ": " + finding.text())
                .toList();
    }

    private static SortedMap<ConntrackSysctl, HostReading<Long>> sysctls(Map<ConntrackSysctl, Long> unusual) {
        SortedMap<ConntrackSysctl, HostReading<Long>> all = new TreeMap<>();
        for (ConntrackSysctl sysctl : ConntrackSysctl.values()) {
            all.put(sysctl, new HostReading.Known<>(unusual.getOrDefault(sysctl, sysctl.usual())));
        }
        return all;
    }

    @Test
    void sysctlBelowItsMinimumIsReported() {
        checks.sysctls(
                sysctls(Map.of(
                        ConntrackSysctl.EVENTS,
                        2L,
                        ConntrackSysctl.TCP_LOOSE,
                        0L,
                        ConntrackSysctl.TCP_TIMEOUT_MAX_RETRANS,
                        300L,
                        ConntrackSysctl.TCP_TIMEOUT_ESTABLISHED,
                        600L)),
                ConntrackTimeouts.NONE);
        assertEquals(
                List.of(
                        "conntrack-sysctl: net.netfilter.nf_conntrack_events is 2, must be 1",
                        "conntrack-sysctl: net.netfilter.nf_conntrack_tcp_loose is 0, must be at least 1",
                        "conntrack-sysctl: net.netfilter.nf_conntrack_tcp_timeout_max_retrans is 300, must be at least 86400"),
                found());
        assertEquals(List.of(), checks.notes());
    }

    @Test
    void sysctlThatAPoolKeepsRaisedIsNoted() {
        checks.sysctls(
                sysctls(Map.of(ConntrackSysctl.UDP_TIMEOUT, 300L)),
                new ConntrackTimeouts(Duration.ZERO, Duration.ofMinutes(5)));
        assertEquals(
                List.of("conntrack-sysctl: net.netfilter.nf_conntrack_udp_timeout_stream is 120, must be at least 300"),
                found());
        assertEquals(
                List.of(
                        "net.netfilter.nf_conntrack_udp_timeout is 300 for the whole host, because a pool's idle timeout needs at least 300"),
                checks.notes());
    }

    @Test
    void smallBufferIsAFindingOnAHostAndANoteInAContainer() throws IOException {
        var buffers = new TreeMap<>(Map.of("eno2", 212_992, "eno3", ReceiveBuffers.BYTES_MIN));
        String problem = "the switch's receive buffer on eno2 is 212992 bytes, should be at least 4194304";
        Path file = Files.createDirectories(directory.resolve("net/core")).resolve("rmem_default");
        checks.buffers(buffers, directory);
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("r--r--r--"));
        checks.buffers(buffers, directory);
        assertEquals(List.of(), found());
        String note = problem + "; raise net.core.rmem_default on the container's host and restart the switch";
        assertEquals(List.of(note, note), checks.notes());

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        checks.buffers(buffers, directory);
        assertEquals(List.of("receive-buffer-small: " + problem), found());
    }

    @Test
    @Tag("slow")
    @DisabledIfSystemProperty(named = "quorumlb.datapath", matches = "system", disabledReason = "no packet sockets")
    void bufferOfARealSwitchIsRead() {
        try (var host = new Namespace("buffers");
                var ovs = PrivateSwitch.inNamespace(directory, host)) {
            host.ip("link", "add", "eno2", "up", "type", "veth", "peer", "name", "eno3");
            ovs.vsctl("add-port", PrivateSwitch.BRIDGE, "eno2");
            String socket = host.run("ss", "-0am")
                    .lines()
                    .filter(line -> line.contains("*:eno2"))
                    .findFirst()
                    .orElseThrow();
            assertEquals(
                    Map.of("eno2", Integer.valueOf(socket.replaceAll(".*,rb(\\d+),.*", "$1"))),
                    host.call(() -> ConnectionTableChecks.readBuffers(List.of("eno2", "eno3", "absent"))));
        }
    }
}
