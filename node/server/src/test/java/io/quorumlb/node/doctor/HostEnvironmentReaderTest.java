package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.doctor.HostEnvironment.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads files, directories and sockets that the test creates. */
class HostEnvironmentReaderTest {
    @TempDir
    Path directory = Path.of("");

    private HostEnvironment read(List<String> differences) {
        return read(() -> differences, directory);
    }

    private HostEnvironment read(Callable<List<String>> differences, Path data) {
        var places = new Doctor.Sources(
                new TreeSet<>(List.of("qlb-none")),
                new TreeSet<>(List.of("x-uplink")),
                new TreeSet<>(List.of("qlb-port")),
                data,
                List.of(),
                Optional.of(new Doctor.Bird(directory.resolve("bird.ctl"), directory.resolve("lease"))),
                directory,
                List.of(ConntrackSysctl.values()),
                () -> false,
                differences,
                List::of,
                Optional::empty,
                () -> CertificateReport.NONE,
                List::of,
                List::of,
                "1");
        return new HostEnvironmentReader(places).read(Optional.empty(), Instant.EPOCH);
    }

    private void write(String file, String text) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(Objects.requireNonNull(path.getParent()));
        Files.writeString(path, text);
    }

    @Test
    void kernelSettingsAreReadAndMissingOnesAreEmpty() throws IOException {
        assertTrue(read(List.of()).forwarding().isEmpty());
        write("net/ipv4/ip_forward", "1\n");
        write("net/ipv6/conf/all/forwarding", "0\n");
        assertEquals(
                "{net.ipv4.ip_forward=Known[value=1], net.ipv6.conf.all.forwarding=Known[value=0]}",
                read(List.of()).forwarding().toString());
    }

    @Test
    void conntrackSysctlsAreReadAndMissingOnesAreUnknown() throws IOException {
        write("net/netfilter/nf_conntrack_tcp_loose", "0\n");
        var sysctls = read(List.of()).conntrackSysctls();
        assertEquals(new HostReading.Known<>(0L), sysctls.get(ConntrackSysctl.TCP_LOOSE));
        assertInstanceOf(HostReading.Unknown.class, sysctls.get(ConntrackSysctl.TCP_TIMEOUT_UNACKNOWLEDGED));
    }

    @Test
    void freeSpaceOfTheDirectoryIsRead() throws IOException {
        DiskSpace space = read(List.of()).space() instanceof HostReading.Known<DiskSpace>(var known)
                ? known
                : new DiskSpace("", 0, 0);
        assertEquals(directory.toString(), space.directory());
        assertEquals(directory.toFile().getTotalSpace(), space.total());
        assertTrue(space.usable() > 0 && space.usable() <= space.total(), space::toString);
        assertInstanceOf(
                HostReading.Unknown.class,
                read(List::of, directory.resolve("absent")).space());
    }

    @Test
    void missingBirdAndInterfacesAreReported() {
        HostEnvironment found = read(List.of("datapath is system"));
        String bird = found.bird().orElse("");
        assertTrue(bird.startsWith("cannot reach BIRD at " + directory.resolve("bird.ctl")), bird);
        assertEquals(new HostReading.Known<>(List.of("datapath is system")), found.differences());
        assertInstanceOf(HostReading.Unknown.class, found.offloads().get("qlb-none"));
        assertInstanceOf(HostReading.Unknown.class, found.receiveOffloads().get("qlb-port"));
    }

    @Test
    void differencesAreUnknownIfTheSwitchDoesNotRespond() {
        assertEquals(
                new HostReading.Unknown<>("silent"),
                read(
                                () -> {
                                    throw new IOException("silent");
                                },
                                directory)
                        .differences());
    }

    @Test
    void watchdogCountsAsRunningWhileItWrites() throws IOException {
        assertTrue(read(List.of()).watchdog().orElse("").startsWith("no watchdog is monitoring "));
        write("lease.watch", "0 7\n");
        Path watched = directory.resolve("lease.watch");
        Files.setLastModifiedTime(watched, FileTime.from(Instant.EPOCH.minusSeconds(2)));
        assertEquals(Optional.empty(), read(List.of()).watchdog());
        Files.setLastModifiedTime(watched, FileTime.from(Instant.EPOCH.minusSeconds(60)));
        assertTrue(read(List.of()).watchdog().orElse("").endsWith("has not run for 60 s"));
    }
}
