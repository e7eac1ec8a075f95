package io.quorumlb.node.doctor;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.proto.v1.AuditRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The readings of a node's host.
 *
 * @param offloads by internal port: true if TX checksum offload is on
 * @param receiveOffloads by port that the switch reads through a packet socket: its active receive offloads
 * @param ports the switch ports whose traffic the host's network stack must not receive
 * @param guarded the interfaces that have an nftables ingress guard
 * @param forwarding the IP forwarding sysctls, by name
 * @param conntrackSysctls the values of the sysctls that the datapath depends on
 * @param space the free space of the data directory's file system
 * @param bird the reason why BIRD is unreachable; empty if it responds
 * @param watchdog the reason why no watchdog would act if the controller died; empty if one would
 * @param missingUpcallHandler true if the kernel datapath has no upcall handler for new packets
 * @param differences the differences between the bridge and its configuration
 * @param zoneConflicts other bridges that use conntrack zones of this node
 * @param certificates the expiry of the node's certificates
 * @param rejectedPeers the rejected connections to the peer and Raft ports
 * @param readableSecrets the world-readable files that contain secrets
 * @param step the last step of the wall clock; empty if there was none
 * @param now the wall clock time
 */
record HostEnvironment(
        SortedMap<String, HostReading<Boolean>> offloads,
        SortedMap<String, HostReading<SortedMap<Offload, Offload.State>>> receiveOffloads,
        SortedSet<String> ports,
        HostReading<SortedSet<String>> guarded,
        SortedMap<String, HostReading<String>> forwarding,
        SortedMap<ConntrackSysctl, HostReading<Long>> conntrackSysctls,
        HostReading<DiskSpace> space,
        Optional<String> bird,
        Optional<String> watchdog,
        HostReading<Boolean> missingUpcallHandler,
        HostReading<List<String>> differences,
        HostReading<List<String>> zoneConflicts,
        CertificateReport certificates,
        List<AuditRecord> rejectedPeers,
        List<Path> readableSecrets,
        Optional<ClockStep> step,
        Instant now) {
    HostEnvironment {
        offloads = Collections.unmodifiableSortedMap(new TreeMap<>(offloads));
        receiveOffloads = Collections.unmodifiableSortedMap(new TreeMap<>(receiveOffloads));
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        readableSecrets = List.copyOf(readableSecrets);
        conntrackSysctls = Collections.unmodifiableSortedMap(new TreeMap<>(conntrackSysctls));
        rejectedPeers = List.copyOf(rejectedPeers);
        forwarding = Collections.unmodifiableSortedMap(new TreeMap<>(forwarding));
    }

    /**
     * The capacity of a file system.
     *
     * @param directory a directory in it
     * @param usable the free bytes available to this process
     * @param total the size in bytes
     */
    record DiskSpace(String directory, long usable, long total) {}

    /**
     * A step of the wall clock.
     *
     * @param seen the time of detection, by the new clock
     * @param by the size of the step; negative if the clock went back
     */
    record ClockStep(Instant seen, Duration by) {}
}
