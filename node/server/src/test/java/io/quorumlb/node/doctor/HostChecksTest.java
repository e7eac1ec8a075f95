package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.doctor.HostEnvironment.ClockStep;
import io.quorumlb.node.doctor.HostEnvironment.DiskSpace;
import io.quorumlb.proto.v1.AuditRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each fault produces exactly one finding, which includes the observed value. */
class HostChecksTest {
    private static final Instant NOW = Instant.parse("2030-01-02T03:04:05Z");
    private static final long MIB = 1L << 20;

    private final SortedMap<String, HostReading<Boolean>> offloads = new TreeMap<>();
    private final SortedMap<String, HostReading<SortedMap<Offload, Offload.State>>> merging = new TreeMap<>();
    private final SortedSet<String> guarded = new TreeSet<>(List.of("x-uplink", "x-p2", "docker0"));
    private final SortedMap<String, HostReading<String>> forwarding = new TreeMap<>();
    private HostReading<DiskSpace> space = new HostReading.Known<>(new DiskSpace("/data", 500 * MIB, 4096 * MIB));
    private Optional<String> bird = Optional.empty();
    private Optional<String> watchdog = Optional.empty();
    private HostReading<Boolean> unheard = new HostReading.Known<>(false);
    private HostReading<List<String>> differences = new HostReading.Known<>(List.of());
    private final List<String> zoneConflicts = new ArrayList<>();
    private CertificateReport certificates = CertificateReport.NONE;
    private List<AuditRecord> rejectedCalls = List.of();
    private final List<Path> secrets = new ArrayList<>();
    private Optional<ClockStep> step = Optional.empty();

    HostChecksTest() {
        offloads.put("uplink", new HostReading.Known<>(false));
        merging.put("x-uplink", new HostReading.Known<>(new TreeMap<>()));
        forwarding.put("net.ipv4.ip_forward", new HostReading.Known<>("0"));
    }

    private List<String> found() {
        return found(new HostReading.Known<>(guarded));
    }

    private List<String> found(HostReading<SortedSet<String>> guards) {
        var environment = new HostEnvironment(
                offloads,
                merging,
                new TreeSet<>(List.of("x-uplink", "x-p2")),
                guards,
                forwarding,
                new TreeMap<>(),
                space,
                bird,
                watchdog,
                unheard,
                differences,
                new HostReading.Known<>(zoneConflicts),
                certificates,
                rejectedCalls,
                secrets,
                step,
                NOW);
        return HostChecks.of("n1", environment).stream()
                .map(judgement ->
                        judgement.subject().node() + " " + judgement.code().code() + ": " + judgement.text())
                .toList();
    }

    @Test
    void healthyNodeHasNoFindings() {
        assertEquals(List.of(), found());
    }

    @Test
    void anOffloadIsNamedWithItsInterface() {
        offloads.put("p2", new HostReading.Known<>(true));
        assertEquals(List.of("n1 offload-on: TX checksum offload of interface p2 is on"), found());
        offloads.clear();
        merging.put("x-p2", new HostReading.Known<>(new TreeMap<>(Map.of(Offload.GRO_HW, Offload.State.ON))));
        assertEquals(
                List.of("n1 receive-offload-on: receive offload (GRO, LRO) of port x-p2 is on: rx-gro-hw"), found());
    }

    @Test
    void receiveOffloadThatIsFixedOnHasItsOwnFinding() {
        merging.put(
                "x-p2",
                new HostReading.Known<>(
                        new TreeMap<>(Map.of(Offload.GRO, Offload.State.ON, Offload.GRO_HW, Offload.State.FIXED_ON))));
        assertEquals(
                List.of(
                        "n1 receive-offload-on: receive offload (GRO, LRO) of port x-p2 is on: rx-gro",
                        "n1 receive-offload-fixed: receive offload (GRO, LRO) of port x-p2 is on, and the driver cannot"
                                + " turn it off: rx-gro-hw"),
                found());
    }

    @Test
    void zonesSharedWithAnotherBridgeAreReported() {
        zoneConflicts.add("bridge br-int uses zone 1");
        assertEquals(List.of("n1 conntrack-zones-shared: bridge br-int uses zone 1"), found());
    }

    @Test
    void everyPortWithoutAGuardIsNamed() {
        guarded.remove("x-p2");
        assertEquals(List.of("n1 guard-missing: port x-p2 has no nftables ingress chain with policy drop"), found());
    }

    @Test
    void forwardingByTheKernelIsNamedWithItsSetting() {
        forwarding.put("net.ipv6.conf.all.forwarding", new HostReading.Known<>("1"));
        assertEquals(List.of("n1 ip-forward-on: net.ipv6.conf.all.forwarding is 1, must be 0"), found());
    }

    @ParameterizedTest
    @CsvSource({"255, 1000, true", "256, 1000, false", "409, 4100, true", "411, 4100, false"})
    void aDiskIsNearlyFullBelowTenPercentOr256Mib(long usable, long total, boolean full) {
        space = new HostReading.Known<>(new DiskSpace("/data", usable * MIB, total * MIB));
        assertEquals(
                full
                        ? List.of(
                                "n1 disk-nearly-full: the file system of /data has %d of %d MiB free; at least 10 %% and 256 MiB are required"
                                        .formatted(usable, total))
                        : List.of(),
                found());
    }

    @Test
    void aSwitchThatTheKernelDoesNotKnowIsNamed() {
        unheard = new HostReading.Known<>(true);
        assertEquals(
                List.of("n1 switch-unheard: the kernel datapath has no upcall handler, so the switch forwards nothing"),
                found());
    }

    @Test
    void aSilentBirdIsNamed() {
        bird = Optional.of("BIRD cannot be reached at /run/bird/bird.ctl");
        assertEquals(List.of("n1 bird-down: BIRD cannot be reached at /run/bird/bird.ctl"), found());
        bird = Optional.empty();
        watchdog = Optional.of("no watchdog is monitoring /run/quorumlb/announce-lease");
        assertEquals(List.of("n1 watchdog-missing: no watchdog is monitoring /run/quorumlb/announce-lease"), found());
    }

    @Test
    void misconfiguredBridgeIsReported() {
        differences = new HostReading.Known<>(List.of("datapath is system, configured is netdev"));
        assertEquals(List.of("n1 dataplane-differs: datapath is system, configured is netdev"), found());
    }

    @Test
    void aCertificateThatEndsWithinFourteenDaysIsNamed() {
        certificates = CertificateReport.NONE.withClients(NOW.plus(Duration.ofDays(14)));
        assertEquals(List.of(), found());
        certificates =
                CertificateReport.NONE.withClients(NOW.plus(Duration.ofDays(14)).minusSeconds(1));
        assertEquals(
                List.of("n1 certificate-ends: the API certificate expires at 2030-01-16T03:04:04Z, in 13 days"),
                found());
        certificates = CertificateReport.NONE.withClients(NOW);
        assertEquals(List.of("n1 certificate-ended: the API certificate expired at 2030-01-02T03:04:05Z"), found());
    }

    @Test
    void worldReadableSecretIsReported() {
        secrets.add(Path.of("/etc/quorumlb/access/node.key"));
        assertEquals(
                List.of("n1 secrets-readable: /etc/quorumlb/access/node.key contains secrets and is world-readable"),
                found());
    }

    @Test
    void expiringPeerCertificateIsReported() {
        certificates = CertificateReport.NONE.withPeers(NOW.plus(Duration.ofDays(3)), PeerTls.REQUIRE);
        assertEquals(
                List.of("n1 certificate-ends: the peer certificate expires at 2030-01-05T03:04:05Z, in 3 days"),
                found());
    }

    private static AuditRecord rejectedCall(String address, Duration ago) {
        return AuditRecord.newBuilder()
                .setAddress(address)
                .setMethod("raft")
                .setCount(4)
                .setTimeMillis(NOW.minus(ago).toEpochMilli())
                .setMessage("it speaks plain text")
                .build();
    }

    @Test
    void rejectedPeersOfTheLastHourAreListedNewestFirst() {
        rejectedCalls = List.of(
                rejectedCall("10.0.0.7:1", Duration.ofMinutes(61)),
                rejectedCall("10.0.0.8:1", Duration.ofMinutes(59)),
                rejectedCall("10.0.0.9:1", Duration.ofMinutes(1)));
        assertEquals(
                List.of(
                        "n1 peer-refused: rejected 10.0.0.9:1 on port raft (count 4, last at 2030-01-02T03:03:05Z): it speaks plain text",
                        "n1 peer-refused: rejected 10.0.0.8:1 on port raft (count 4, last at 2030-01-02T02:05:05Z): it speaks plain text"),
                found());
        rejectedCalls = Collections.nCopies(6, rejectedCall("10.0.0.9:1", Duration.ZERO));
        assertEquals(5, found().size());
    }

    @ParameterizedTest
    @CsvSource({"7300, forward by 7.3 s", "-1200, back by 1.2 s"})
    void aStepOfTheClockIsNamedForAnHour(long millis, String text) {
        Instant seen = NOW.minus(Duration.ofMinutes(59));
        step = Optional.of(new ClockStep(seen, Duration.ofMillis(millis)));
        assertEquals(
                List.of("n1 clock-step: the wall clock stepped %s at 2030-01-02T02:05:05Z".formatted(text)), found());
        step = Optional.of(new ClockStep(NOW.minus(Duration.ofMinutes(61)), Duration.ofMillis(millis)));
        assertEquals(List.of(), found());
    }

    @Test
    void unreadableSettingIsReportedAsUnknown() {
        offloads.put("uplink", new HostReading.Unknown<>("no such interface"));
        forwarding.put("net.ipv4.ip_forward", new HostReading.Unknown<>("denied"));
        space = new HostReading.Unknown<>("gone");
        // The node's own state tells that the switch does not answer.
        differences = new HostReading.Unknown<>("no answer");
        assertEquals(
                List.of(
                        "n1 not-examined: could not check whether TX checksum offload of interface uplink is on: no such"
                                + " interface",
                        "n1 not-examined: could not check the nftables ingress guard: not permitted",
                        "n1 not-examined: could not check net.ipv4.ip_forward: denied",
                        "n1 not-examined: could not check the free space of the data directory: gone"),
                found(new HostReading.Unknown<>("not permitted")));
    }
}
