package io.quorumlb.node.doctor;

import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.IngressGuards;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Offload;
import io.quorumlb.node.announce.BirdLook;
import io.quorumlb.node.doctor.Surroundings.Space;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Reads the state of a node's host. Changes nothing. */
final class SurroundingsReader {
    private static final Duration BIRD_LIMIT = Duration.ofMillis(500);
    /** The watchdog writes every second. */
    private static final Duration WATCHDOG_SILENCE_MAX = Duration.ofSeconds(10);

    private static final List<String> FORWARDING = List.of("net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding");

    private final Doctor.Places places;

    SurroundingsReader(Doctor.Places places) {
        this.places = places;
    }

    /** Returns the current readings. */
    Surroundings read(Optional<Surroundings.Step> step, Instant now) {
        SortedMap<String, Read<Boolean>> offloads = new TreeMap<>();
        places.interfaces().forEach(name -> offloads.put(name, asked(() -> Offload.TX_CHECKSUMS.on(name))));
        SortedMap<String, Read<SortedMap<Offload, Offload.State>>> merging = new TreeMap<>();
        places.packetPorts().forEach(name -> merging.put(name, asked(() -> Offload.activeOnReceive(name))));
        SortedMap<String, Read<String>> forwarding = new TreeMap<>();
        FORWARDING.forEach(name -> forwarding(name).ifPresent(setting -> forwarding.put(name, setting)));
        SortedMap<ConntrackSysctl, Read<Long>> conntrack = new TreeMap<>();
        places.conntrackSysctls().forEach(sysctl -> conntrack.put(sysctl, value(sysctl)));
        return new Surroundings(
                offloads,
                merging,
                places.ports(),
                guards(),
                forwarding,
                conntrack,
                space(places.data()),
                BirdLook.trouble(places.birdSocket(), BIRD_LIMIT),
                watchdog(places.lease(), now),
                asked(places.unheard()),
                asked(places.differences()),
                asked(places.zoneConflicts()),
                places.certificates().get(),
                places.strangers().get(),
                places.readableSecrets().get(),
                step,
                now);
    }

    private static Read<SortedSet<String>> guards() {
        try {
            return new Read.Known<>(IngressGuards.read());
        } catch (LinuxException e) {
            return new Read.Unknown<>(e.getMessage());
        }
    }

    /** A kernel without an address family has no such sysctl and forwards none of its packets. */
    private Optional<Read<String>> forwarding(String name) {
        Path file = places.sysctl().resolve(name.replace('.', '/'));
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Read.Known<>(Files.readString(file).strip()));
        } catch (IOException e) {
            return Optional.of(new Read.Unknown<>(reason(e)));
        }
    }

    private Read<Long> value(ConntrackSysctl sysctl) {
        try {
            return new Read.Known<>(sysctl.read(places.sysctl()));
        } catch (IOException e) {
            return new Read.Unknown<>(reason(e));
        }
    }

    private static Read<Space> space(Path directory) {
        try {
            FileStore store = Files.getFileStore(directory);
            return new Read.Known<>(new Space(directory.toString(), store.getUsableSpace(), store.getTotalSpace()));
        } catch (IOException e) {
            return new Read.Unknown<>(reason(e));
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

    private static <T> Read<T> asked(Callable<T> question) {
        try {
            return new Read.Known<>(question.call());
        } catch (Exception e) {
            return new Read.Unknown<>(String.valueOf(e.getMessage()));
        }
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + " " + e.getMessage();
    }
}
