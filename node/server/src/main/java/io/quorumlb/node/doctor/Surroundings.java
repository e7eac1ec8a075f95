package io.quorumlb.node.doctor;

import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.Offload;
import io.quorumlb.node.core.state.record.CertificateReport;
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
 * What was read around a node.
 *
 * @param offloads by own interface: true if the interface is to compute checksums
 * @param merging by port whose frames the switch takes by a packet socket: its active receive offloads
 * @param ports those of the switch that the machine's own network stack must not hear
 * @param guarded interfaces whose packets the kernel's own stack does not see
 * @param forwarding by name of the setting: its text
 * @param conntrackSysctls values of the sysctls that the datapath depends on
 * @param space room of the file system with the data directory
 * @param bird why BIRD cannot be spoken to; empty if it can
 * @param watchdog why nobody would take the routes back if the controller died; empty if somebody would
 * @param unheard true if the kernel has nobody to hand new packets to
 * @param differences how the bridge is made otherwise than configured
 * @param zoneConflicts other bridges that use conntrack zones of this node
 * @param certificates until when they are good
 * @param strangers who was refused where only nodes speak with each other
 * @param readableSecrets files with secrets that everybody on the machine may read
 * @param step the last step of the wall clock; empty if there was none
 * @param now the wall clock
 */
record Surroundings(
        SortedMap<String, Read<Boolean>> offloads,
        SortedMap<String, Read<SortedMap<Offload, Offload.State>>> merging,
        SortedSet<String> ports,
        Read<SortedSet<String>> guarded,
        SortedMap<String, Read<String>> forwarding,
        SortedMap<ConntrackSysctl, Read<Long>> conntrackSysctls,
        Read<Space> space,
        Optional<String> bird,
        Optional<String> watchdog,
        Read<Boolean> unheard,
        Read<List<String>> differences,
        Read<List<String>> zoneConflicts,
        CertificateReport certificates,
        List<AuditRecord> strangers,
        List<Path> readableSecrets,
        Optional<Step> step,
        Instant now) {
    Surroundings {
        offloads = Collections.unmodifiableSortedMap(new TreeMap<>(offloads));
        merging = Collections.unmodifiableSortedMap(new TreeMap<>(merging));
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        readableSecrets = List.copyOf(readableSecrets);
        conntrackSysctls = Collections.unmodifiableSortedMap(new TreeMap<>(conntrackSysctls));
        strangers = List.copyOf(strangers);
        forwarding = Collections.unmodifiableSortedMap(new TreeMap<>(forwarding));
    }

    /**
     * Room of a file system.
     *
     * @param directory in it
     * @param usable bytes that may be written
     * @param total bytes
     */
    record Space(String directory, long usable, long total) {}

    /**
     * A step of the wall clock.
     *
     * @param seen when it was seen, by the new time
     * @param by how far it went forward, negative if it went back
     */
    record Step(Instant seen, Duration by) {}
}
