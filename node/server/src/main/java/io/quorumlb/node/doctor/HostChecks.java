package io.quorumlb.node.doctor;

import io.quorumlb.linux.network.Offload;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.proto.v1.AuditRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** Derives findings from the readings of a node's host. */
final class HostChecks {
    static final long USABLE_MIN = 256L << 20;
    static final int USABLE_PERCENT_MIN = 10;
    private static final int REJECTED_PEERS_MAX = 5;
    /** Older events are no longer reported. */
    static final Duration RECENT = Duration.ofHours(1);

    private final String node;
    private final List<Condition> found = new ArrayList<>();

    private HostChecks(String node) {
        this.node = node;
    }

    /** Returns the findings for the node's host. */
    static List<Condition> of(String node, HostEnvironment host) {
        var checks = new HostChecks(node);
        host.offloads()
                .forEach((name, on) ->
                        checks.offload(FindingCode.OFFLOAD_ON, "TX checksum offload of interface " + name, on));
        host.receiveOffloads().forEach(checks::receiveOffloads);
        checks.guards(host);
        host.forwarding().forEach(checks::forwarding);
        checks.space(host.space());
        host.bird().ifPresent(problem -> checks.add(FindingCode.BIRD_DOWN, problem));
        host.watchdog().ifPresent(problem -> checks.add(FindingCode.WATCHDOG_MISSING, problem));
        checks.upcallHandler(host.missingUpcallHandler());
        if (host.differences() instanceof HostReading.Known<List<String>>(var differences)) {
            // An unreachable switch has its own finding.
            differences.forEach(message -> checks.add(FindingCode.DATAPLANE_DIFFERS, message));
        }
        if (host.zoneConflicts() instanceof HostReading.Known<List<String>>(var conflicts)) {
            // An unreachable database has its own finding.
            conflicts.forEach(message -> checks.add(FindingCode.CONNTRACK_ZONES_SHARED, message));
        }
        CertificateReport certificates = host.certificates();
        certificates.clients().ifPresent(expiry -> checks.certificate("API", expiry, host.now()));
        certificates.peers().ifPresent(expiry -> checks.certificate("peer", expiry, host.now()));
        checks.rejectedPeers(host.rejectedPeers(), host.now());
        host.readableSecrets()
                .forEach(file -> checks.add(
                        FindingCode.SECRETS_READABLE, "%s contains secrets and is world-readable".formatted(file)));
        host.step()
                .filter(step -> Duration.between(step.seen(), host.now()).compareTo(RECENT) <= 0)
                .ifPresent(checks::step);
        return Collections.unmodifiableList(checks.found);
    }

    /**
     * Returns the findings for the offloads of shared interfaces. GRO and checksum offloads stay on there.
     *
     * @param largeReceive by interface: true if LRO is on
     */
    static List<Condition> ofSharedLinks(String node, SortedMap<String, HostReading<Boolean>> largeReceive) {
        var checks = new HostChecks(node);
        largeReceive.forEach(
                (name, on) -> checks.offload(FindingCode.SHARED_LINK_LRO, "LRO of shared interface " + name, on));
        return Collections.unmodifiableList(checks.found);
    }

    private void add(FindingCode code, String problem) {
        found.add(Condition.ofNode(node, code, problem));
    }

    private void unknown(String subject, String reason) {
        add(FindingCode.NOT_EXAMINED, "could not check %s: %s".formatted(subject, reason));
    }

    private void offload(FindingCode code, String subject, HostReading<Boolean> offload) {
        switch (offload) {
            case HostReading.Known<Boolean>(var on) -> {
                if (on) {
                    add(code, subject + " is on");
                }
            }
            case HostReading.Unknown<Boolean>(String reason) -> unknown("whether %s is on".formatted(subject), reason);
        }
    }

    private void receiveOffloads(String port, HostReading<SortedMap<Offload, Offload.State>> offloads) {
        String subject = "receive offload (GRO, LRO) of port " + port;
        switch (offloads) {
            case HostReading.Known<SortedMap<Offload, Offload.State>>(var active) -> {
                names(active, Offload.State.ON)
                        .ifPresent(names -> add(FindingCode.RECEIVE_OFFLOAD_ON, subject + " is on: " + names));
                names(active, Offload.State.FIXED_ON)
                        .ifPresent(names -> add(
                                FindingCode.RECEIVE_OFFLOAD_FIXED,
                                subject + " is on, and the driver cannot turn it off: " + names));
            }
            case HostReading.Unknown<SortedMap<Offload, Offload.State>>(String reason) ->
                unknown("whether %s is on".formatted(subject), reason);
        }
    }

    private static Optional<String> names(SortedMap<Offload, Offload.State> active, Offload.State state) {
        List<Offload> matching = active.keySet().stream()
                .filter(offload -> active.get(offload) == state)
                .toList();
        return matching.isEmpty() ? Optional.empty() : Optional.of(Offload.names(matching));
    }

    private void upcallHandler(HostReading<Boolean> upcallHandler) {
        switch (upcallHandler) {
            case HostReading.Known<Boolean>(var missing) -> {
                if (missing) {
                    add(
                            FindingCode.SWITCH_UNHEARD,
                            "the kernel datapath has no upcall handler, so the switch forwards nothing");
                }
            }
            case HostReading.Unknown<Boolean>(String reason) -> unknown("the kernel datapath's upcall handler", reason);
        }
    }

    private void guards(HostEnvironment host) {
        switch (host.guarded()) {
            case HostReading.Known<SortedSet<String>>(var guarded) ->
                host.ports().stream()
                        .filter(port -> !guarded.contains(port))
                        .forEach(port -> add(
                                FindingCode.GUARD_MISSING,
                                "port %s has no nftables ingress chain with policy drop".formatted(port)));
            case HostReading.Unknown<SortedSet<String>>(String reason) -> unknown("the nftables ingress guard", reason);
        }
    }

    private void forwarding(String name, HostReading<String> setting) {
        switch (setting) {
            case HostReading.Known<String>(String value) -> {
                if (!value.equals("0")) {
                    add(FindingCode.IP_FORWARD_ON, "%s is %s, must be 0".formatted(name, value));
                }
            }
            case HostReading.Unknown<String>(String reason) -> unknown(name, reason);
        }
    }

    private void space(HostReading<HostEnvironment.DiskSpace> space) {
        switch (space) {
            case HostReading.Known<HostEnvironment.DiskSpace>(var usage) -> {
                if (nearlyFull(usage)) {
                    add(
                            FindingCode.DISK_NEARLY_FULL,
                            "the file system of %s has %d of %d MiB free; at least %d %% and %d MiB are required"
                                    .formatted(
                                            usage.directory(),
                                            usage.usable() >> 20,
                                            usage.total() >> 20,
                                            USABLE_PERCENT_MIN,
                                            USABLE_MIN >> 20));
                }
            }
            case HostReading.Unknown<HostEnvironment.DiskSpace>(String reason) ->
                unknown("the free space of the data directory", reason);
        }
    }

    private static boolean nearlyFull(HostEnvironment.DiskSpace usage) {
        return usage.usable() < USABLE_MIN || usage.usable() < usage.total() / 100 * USABLE_PERCENT_MIN;
    }

    private void certificate(String kind, Instant expiry, Instant now) {
        if (!expiry.isAfter(now)) {
            add(FindingCode.CERTIFICATE_ENDED, "the %s certificate expired at %s".formatted(kind, expiry));
        } else if (expiry.isBefore(now.plus(CertificateReport.EXPIRY_WARNING))) {
            add(
                    FindingCode.CERTIFICATE_ENDS,
                    "the %s certificate expires at %s, in %d days"
                            .formatted(
                                    kind, expiry, Duration.between(now, expiry).toDays()));
        }
    }

    /** Lists the most recent first and limits their number, so that a port scan cannot flood the output. */
    private void rejectedPeers(List<AuditRecord> rejectedPeers, Instant now) {
        rejectedPeers.stream()
                .filter(rejection ->
                        rejection.getTimeMillis() >= now.minus(RECENT).toEpochMilli())
                .sorted(Comparator.comparingLong(AuditRecord::getTimeMillis).reversed())
                .limit(REJECTED_PEERS_MAX)
                .forEach(rejection -> add(
                        FindingCode.PEER_REFUSED,
                        "rejected %s on port %s (count %d, last at %s): %s"
                                .formatted(
                                        rejection.getAddress(),
                                        rejection.getMethod(),
                                        rejection.getCount(),
                                        Instant.ofEpochMilli(rejection.getTimeMillis()),
                                        rejection.getMessage())));
    }

    private void step(HostEnvironment.ClockStep step) {
        add(
                FindingCode.CLOCK_STEP,
                String.format(
                        Locale.ROOT,
                        "the wall clock stepped %s by %.1f s at %s",
                        step.by().isNegative() ? "back" : "forward",
                        step.by().abs().toMillis() / 1000.0,
                        step.seen()));
    }
}
