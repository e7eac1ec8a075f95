package io.quorumlb.node.doctor;

import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.Offload;
import io.quorumlb.node.core.query.Symptom;
import io.quorumlb.node.core.state.record.CertificateReport;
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
final class LocalJudge {
    static final long USABLE_MIN = 256L << 20;
    static final int USABLE_PERCENT_MIN = 10;
    private static final int STRANGERS_MAX = 5;
    /** Older events are no longer reported. */
    static final Duration RECENT = Duration.ofHours(1);

    private final String node;
    private final List<Judgement> found = new ArrayList<>();

    private LocalJudge(String node) {
        this.node = node;
    }

    /** Returns the findings for the node's host. */
    static List<Judgement> of(String node, Surroundings surroundings) {
        var judge = new LocalJudge(node);
        surroundings
                .offloads()
                .forEach((name, on) ->
                        judge.offload(FindingCode.OFFLOAD_ON, "TX checksum offload of interface " + name, on));
        surroundings.merging().forEach(judge::receiveOffloads);
        judge.guards(surroundings);
        surroundings.forwarding().forEach(judge::forwarding);
        surroundings.conntrackSysctls().forEach(judge::conntrackSysctl);
        judge.space(surroundings.space());
        surroundings.bird().ifPresent(trouble -> judge.add(FindingCode.BIRD_DOWN, trouble));
        surroundings.watchdog().ifPresent(trouble -> judge.add(FindingCode.WATCHDOG_MISSING, trouble));
        judge.unheard(surroundings.unheard());
        if (surroundings.differences() instanceof Read.Known<List<String>>(var differences)) {
            // An unreachable switch has its own finding.
            differences.forEach(sentence -> judge.add(FindingCode.DATAPLANE_DIFFERS, sentence));
        }
        if (surroundings.zoneConflicts() instanceof Read.Known<List<String>>(var conflicts)) {
            // An unreachable database has its own finding.
            conflicts.forEach(message -> judge.add(FindingCode.CONNTRACK_ZONES_SHARED, message));
        }
        CertificateReport certificates = surroundings.certificates();
        certificates.clients().ifPresent(end -> judge.certificate("API", end, surroundings.now()));
        certificates.peers().ifPresent(end -> judge.certificate("peer", end, surroundings.now()));
        judge.strangers(surroundings.strangers(), surroundings.now());
        surroundings
                .readableSecrets()
                .forEach(file -> judge.add(
                        FindingCode.SECRETS_READABLE, "%s contains secrets and is world-readable".formatted(file)));
        surroundings
                .step()
                .filter(step ->
                        Duration.between(step.seen(), surroundings.now()).compareTo(RECENT) <= 0)
                .ifPresent(judge::step);
        return Collections.unmodifiableList(judge.found);
    }

    /** Returns what is wrong by the node's own state. */
    static List<Judgement> of(List<Symptom> symptoms) {
        return symptoms.stream()
                .map(symptom -> new Judgement(symptom.node().value(), code(symptom.kind()), symptom.sentence()))
                .toList();
    }

    /** Returns what is wrong with the service of the whole cluster, which every node finds in the same words. */
    static List<Judgement> ofService(List<String> unservedListeners) {
        return unservedListeners.stream()
                .map(sentence -> new Judgement("", FindingCode.POOL_EMPTY, sentence))
                .toList();
    }

    private static FindingCode code(Symptom.Kind kind) {
        return switch (kind) {
            case SWITCH_UNREACHABLE -> FindingCode.SWITCH_UNREACHABLE;
            case DATABASE_UNREACHABLE -> FindingCode.DATABASE_UNREACHABLE;
            case BRIDGE_MISSING -> FindingCode.BRIDGE_MISSING;
            case OPENFLOW_VERSION -> FindingCode.OPENFLOW_VERSION;
            case IN_BAND -> FindingCode.IN_BAND;
            case FAIL_MODE -> FindingCode.FAIL_MODE;
            case SECOND_CONTROLLER -> FindingCode.SECOND_CONTROLLER;
            case PORT_FAILED -> FindingCode.PORT_FAILED;
            case PORT_MISSING -> FindingCode.PORT_MISSING;
            case SWITCH_SETTING -> FindingCode.SWITCH_SETTING;
            case ANNOUNCER -> FindingCode.ANNOUNCER;
            case FOREIGN_FLOWS -> FindingCode.FOREIGN_FLOWS;
            case FLOWS_ALTERED -> FindingCode.FLOWS_ALTERED;
            case FLOWS_CONTESTED -> FindingCode.FLOWS_CONTESTED;
            case SLOT_FUNCTION -> FindingCode.SLOT_FUNCTION;
            case COMMITTED_STATE -> FindingCode.STATE_DIFFERS;
            case SLOW_DISK -> FindingCode.DISK_SLOW;
            case BLIND -> FindingCode.BLIND_NODE;
            case CANNOT_ASK -> FindingCode.CANNOT_ASK;
            case DEAF_LEADER -> FindingCode.DEAF_LEADER;
        };
    }

    private void add(FindingCode code, String problem) {
        found.add(new Judgement(node, code, problem));
    }

    private void unknown(String what, String reason) {
        add(FindingCode.NOT_EXAMINED, "could not check %s: %s".formatted(what, reason));
    }

    private void offload(FindingCode code, String what, Read<Boolean> offload) {
        switch (offload) {
            case Read.Known<Boolean>(var on) -> {
                if (on) {
                    add(code, what + " is on");
                }
            }
            case Read.Unknown<Boolean>(String reason) -> unknown("whether %s is on".formatted(what), reason);
        }
    }

    private void receiveOffloads(String port, Read<SortedMap<Offload, Offload.State>> offloads) {
        String subject = "receive offload (GRO, LRO) of port " + port;
        switch (offloads) {
            case Read.Known<SortedMap<Offload, Offload.State>>(var active) -> {
                names(active, Offload.State.ON)
                        .ifPresent(names -> add(FindingCode.RECEIVE_OFFLOAD_ON, subject + " is on: " + names));
                names(active, Offload.State.FIXED_ON)
                        .ifPresent(names -> add(
                                FindingCode.RECEIVE_OFFLOAD_FIXED,
                                subject + " is on, and the driver cannot turn it off: " + names));
            }
            case Read.Unknown<SortedMap<Offload, Offload.State>>(String reason) ->
                unknown("whether %s is on".formatted(subject), reason);
        }
    }

    private static Optional<String> names(SortedMap<Offload, Offload.State> active, Offload.State state) {
        List<Offload> matching = active.keySet().stream()
                .filter(offload -> active.get(offload) == state)
                .toList();
        return matching.isEmpty() ? Optional.empty() : Optional.of(Offload.names(matching));
    }

    private void unheard(Read<Boolean> unheard) {
        switch (unheard) {
            case Read.Known<Boolean>(var so) -> {
                if (so) {
                    add(
                            FindingCode.SWITCH_UNHEARD,
                            "the kernel datapath has no upcall handler, so the switch forwards no new flows");
                }
            }
            case Read.Unknown<Boolean>(String reason) -> unknown("the kernel datapath's upcall handler", reason);
        }
    }

    private void guards(Surroundings surroundings) {
        switch (surroundings.guarded()) {
            case Read.Known<SortedSet<String>>(var guarded) ->
                surroundings.ports().stream()
                        .filter(port -> !guarded.contains(port))
                        .forEach(port -> add(
                                FindingCode.GUARD_MISSING,
                                "port %s has no nftables ingress chain with policy drop".formatted(port)));
            case Read.Unknown<SortedSet<String>>(String reason) -> unknown("the nftables ingress guard", reason);
        }
    }

    private void forwarding(String name, Read<String> setting) {
        switch (setting) {
            case Read.Known<String>(String value) -> {
                if (!value.equals("0")) {
                    add(FindingCode.IP_FORWARD_ON, "%s is %s, must be 0".formatted(name, value));
                }
            }
            case Read.Unknown<String>(String reason) -> unknown(name, reason);
        }
    }

    private void conntrackSysctl(ConntrackSysctl sysctl, Read<Long> setting) {
        switch (setting) {
            case Read.Known<Long>(Long value) -> {
                if (value < sysctl.minimum()) {
                    add(
                            FindingCode.CONNTRACK_SYSCTL,
                            "%s is %d, must be at least %d".formatted(sysctl.key(), value, sysctl.minimum()));
                }
            }
            case Read.Unknown<Long>(String reason) -> unknown(sysctl.key(), reason);
        }
    }

    private void space(Read<Surroundings.Space> space) {
        switch (space) {
            case Read.Known<Surroundings.Space>(var room) -> {
                if (nearlyFull(room)) {
                    add(
                            FindingCode.DISK_NEARLY_FULL,
                            "the file system of %s has %d of %d MiB free; at least %d %% and %d MiB are required"
                                    .formatted(
                                            room.directory(),
                                            room.usable() >> 20,
                                            room.total() >> 20,
                                            USABLE_PERCENT_MIN,
                                            USABLE_MIN >> 20));
                }
            }
            case Read.Unknown<Surroundings.Space>(String reason) ->
                unknown("the free space of the data directory", reason);
        }
    }

    private static boolean nearlyFull(Surroundings.Space room) {
        return room.usable() < USABLE_MIN || room.usable() < room.total() / 100 * USABLE_PERCENT_MIN;
    }

    private void certificate(String who, Instant end, Instant now) {
        if (!end.isAfter(now)) {
            add(FindingCode.CERTIFICATE_ENDED, "the %s certificate expired at %s".formatted(who, end));
        } else if (end.isBefore(now.plus(CertificateReport.SOON))) {
            add(
                    FindingCode.CERTIFICATE_ENDS,
                    "the %s certificate expires at %s, in %d days"
                            .formatted(who, end, Duration.between(now, end).toDays()));
        }
    }

    /** Lists the most recent first and limits their number, so that a port scan cannot flood the output. */
    private void strangers(List<AuditRecord> strangers, Instant now) {
        strangers.stream()
                .filter(stranger ->
                        stranger.getTimeMillis() >= now.minus(RECENT).toEpochMilli())
                .sorted(Comparator.comparingLong(AuditRecord::getTimeMillis).reversed())
                .limit(STRANGERS_MAX)
                .forEach(stranger -> add(
                        FindingCode.PEER_REFUSED,
                        "rejected %s on port %s (count %d, last at %s): %s"
                                .formatted(
                                        stranger.getAddress(),
                                        stranger.getMethod(),
                                        stranger.getCount(),
                                        Instant.ofEpochMilli(stranger.getTimeMillis()),
                                        stranger.getMessage())));
    }

    private void step(Surroundings.Step step) {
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
