package io.quorumlb.node.doctor;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.linux.nftables.GuardedInterfaces;
import io.quorumlb.node.announce.BirdHealthCheck;
import io.quorumlb.node.doctor.HostEnvironment.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Reads the state of a node's host. Changes nothing. */
final class HostEnvironmentReader {
    private static final Duration BIRD_LIMIT = Duration.ofMillis(500);
    /** The watchdog writes every second. */
    private static final Duration WATCHDOG_SILENCE_MAX = Duration.ofSeconds(10);

    private static final List<String> FORWARDING = List.of("net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding");

    private final Doctor.Sources sources;

    HostEnvironmentReader(Doctor.Sources sources) {
        this.sources = sources;
    }

    /** Returns the current readings. */
    HostEnvironment read(Optional<HostEnvironment.ClockStep> step, Instant now) {
        SortedMap<String, HostReading<Boolean>> offloads = new TreeMap<>();
        sources.interfaces().forEach(name -> offloads.put(name, attempt(() -> Offload.TX_CHECKSUMS.on(name))));
        SortedMap<String, HostReading<SortedMap<Offload, Offload.State>>> receiveOffloads = new TreeMap<>();
        sources.packetPorts().forEach(name -> receiveOffloads.put(name, attempt(() -> Offload.activeOnReceive(name))));
        SortedMap<String, HostReading<String>> forwarding = new TreeMap<>();
        // On a shared link the tc filters take the switch's packets before the host could route them.
        if (!sources.interfaces().isEmpty()) {
            FORWARDING.forEach(name -> forwarding(name).ifPresent(setting -> forwarding.put(name, setting)));
        }
        SortedMap<ConntrackSysctl, HostReading<Long>> conntrack = new TreeMap<>();
        sources.conntrackSysctls().forEach(sysctl -> conntrack.put(sysctl, value(sysctl)));
        return new HostEnvironment(
                offloads,
                receiveOffloads,
                sources.ports(),
                guards(),
                forwarding,
                conntrack,
                space(sources.data()),
                sources.bird().flatMap(bird -> BirdHealthCheck.error(bird.socket(), BIRD_LIMIT)),
                sources.bird().flatMap(bird -> watchdog(bird.lease(), now)),
                attempt(sources.missingUpcallHandler()),
                attempt(sources.differences()),
                attempt(sources.zoneConflicts()),
                sources.certificates().get(),
                sources.rejectedPeers().get(),
                sources.readableSecrets().get(),
                step,
                now);
    }

    /** Returns, for each shared interface, whether LRO is on. */
    SortedMap<String, HostReading<Boolean>> largeReceiveOffloads() {
        SortedMap<String, HostReading<Boolean>> found = new TreeMap<>();
        sources.sharedLinks()
                .forEach(link -> found.put(link.interfaceName(), attempt(() -> Offload.LRO.on(link.interfaceName()))));
        return found;
    }

    private HostReading<SortedSet<String>> guards() {
        if (sources.interfaces().isEmpty()) {
            // Shared links need neither the guard nor nftables.
            return new HostReading.Known<>(new TreeSet<>());
        }
        try {
            return new HostReading.Known<>(GuardedInterfaces.read());
        } catch (LinuxException e) {
            return new HostReading.Unknown<>(e.getMessage());
        }
    }

    /** A kernel without an address family has no such sysctl and forwards none of its packets. */
    private Optional<HostReading<String>> forwarding(String name) {
        Path file = sources.sysctl().resolve(name.replace('.', '/'));
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new HostReading.Known<>(Files.readString(file).strip()));
        } catch (IOException e) {
            return Optional.of(new HostReading.Unknown<>(reason(e)));
        }
    }

    private HostReading<Long> value(ConntrackSysctl sysctl) {
        try {
            return new HostReading.Known<>(sysctl.read(sources.sysctl()));
        } catch (IOException e) {
            return new HostReading.Unknown<>(reason(e));
        }
    }

    private static HostReading<DiskSpace> space(Path directory) {
        try {
            // Not Files.getFileStore, which fails in a chroot because it needs the mount point.
            File file = directory.toRealPath().toFile();
            long total = file.getTotalSpace();
            return total == 0
                    ? new HostReading.Unknown<>("the file system reports no size")
                    : new HostReading.Known<>(new DiskSpace(directory.toString(), file.getUsableSpace(), total));
        } catch (IOException e) {
            return new HostReading.Unknown<>(reason(e));
        }
    }

    private static Optional<String> watchdog(Path lease, Instant now) {
        Path watched = lease.resolveSibling(lease.getFileName() + ".watch");
        try {
            Duration silence =
                    Duration.between(Files.getLastModifiedTime(watched).toInstant(), now);
            return silence.compareTo(WATCHDOG_SILENCE_MAX) <= 0
                    ? Optional.empty()
                    : Optional.of("the watchdog for %s has not run for %d s".formatted(lease, silence.toSeconds()));
        } catch (IOException _) {
            return Optional.of("no watchdog is monitoring %s".formatted(lease));
        }
    }

    private static <T> HostReading<T> attempt(Callable<T> reader) {
        try {
            return new HostReading.Known<>(reader.call());
        } catch (Exception e) {
            return new HostReading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + " " + e.getMessage();
    }
}
