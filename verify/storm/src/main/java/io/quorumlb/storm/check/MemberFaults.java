package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.storm.check.Service.Settings;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How the faults of member hosts affect one listener. */
final class MemberFaults {
    static final Set<Kind> KINDS = EnumSet.range(Kind.KILL_MEMBER, Kind.SLOW_MEMBER_LINK);

    /** The disruptions of a node that also hit a server on it. Its replies need the router. */
    private static final Map<Kind, Kind> ON_NODE = Map.of(
            Kind.REBOOT_NODE, Kind.KILL_MEMBER,
            Kind.PAUSE_NODE, Kind.PAUSE_MEMBER,
            Kind.UNPLUG_NODE, Kind.UNPLUG_MEMBER,
            Kind.REMOVE_NODE, Kind.UNPLUG_MEMBER,
            Kind.PARTITION_CLIENT, Kind.UNPLUG_MEMBER);

    /** A released server has to start, and a reconnected host has to resolve its neighbours. */
    private static final long RESTART = 2 * SECOND;

    /** Linux trusts a neighbour entry for up to 45 s, and then probes it for 8 s. */
    private static final long ROUTER_NEIGHBOUR_TIMEOUT = 55 * SECOND;

    private final Run run;
    private final Service service;
    private final List<Fault> faults = new ArrayList<>();
    private final List<Span> falseVerdicts = new ArrayList<>();
    private final List<Span> damped;
    private final Map<String, List<Span>> ineligible = new HashMap<>();

    /**
     * One fault of one host.
     *
     * @param kind the member fault whose effects it has, also if the host is a node
     * @param routed the host is behind a router, so the router has to follow its MAC address and not the nodes
     */
    record Fault(Episode episode, Kind kind, String host, boolean routed) {
        /** Returns the time in which the host may not have served. */
        Span down() {
            if (kind() == Kind.CHANGE_MAC) {
                return episode.span().widen(0, routed ? ROUTER_NEIGHBOUR_TIMEOUT : Bounds.NEIGHBOUR + Bounds.TOLERANCE);
            }
            return episode.span().widen(0, RESTART);
        }
    }

    MemberFaults(Service service, Run run) {
        this.run = run;
        this.service = service;
        damped = run.reports.timesOf(
                service.pools,
                report -> report.getHoldsList().stream()
                        .anyMatch(hold -> hold.getCode().equals("held-down-flapping")));
        run.episodes.stream()
                .flatMap(episode ->
                        episode.kind() == Kind.REMOVE_NODE ? untilReadmission(episode).stream() : Stream.of(episode))
                .forEach(this::add);
        for (Span blind : run.nodes.majorityBlind()) {
            Span evidence = blind.widen(0, service.longest(blind, Bounds::detection));
            if (service.poolsDuring(blind)
                            .anyMatch(pool -> pool.getGuards().getMassFailurePercent() > 50
                                    || pool.getOverride().getGuardsCount() > 0)
                    || evidence.overlapsAny(run.nodes.allBlind())) {
                falseVerdicts.add(blind);
            }
        }
    }

    private void add(Episode episode) {
        Kind kind = ON_NODE.getOrDefault(episode.kind(), episode.kind());
        episode.targets().stream()
                .filter(host -> KINDS.contains(kind) && service.has(host, new Span(-Span.NEVER, Span.NEVER)))
                .forEach(host -> faults.add(new Fault(episode, kind, host, service.isRouted(host))));
    }

    /**
     * A removed node does not prepare its host for a server until it has been added again. Returns nothing for a rejected
     * removal, which no admission follows.
     */
    private Optional<Episode> untilReadmission(Episode episode) {
        return run.nodes.of(EnumSet.of(Kind.REMOVE_NODE, Kind.ADD_NODE)).stream()
                .filter(next ->
                        episode.targets().contains(next.node()) && next.span().from() >= episode.healed())
                .findFirst()
                .filter(next -> next.kind() == Kind.ADD_NODE)
                .map(added -> episode.withTimes(
                        episode.begin(), episode.healed(), added.span().to()));
    }

    List<Fault> all() {
        return faults;
    }

    /** Returns the times at which healthy members could fail their checks, and no guard had to keep them. */
    List<Span> falseVerdicts() {
        return falseVerdicts;
    }

    /** Returns true if the health checks need not remove the host during this fault. */
    boolean isUndetectable(Fault fault) {
        return fault.kind() == Kind.SLOW_MEMBER_LINK
                || fault.kind() == Kind.LIMIT_MEMBER
                || service.during(fault.down()).stream()
                        .anyMatch(settings -> settings.heldUp().contains(fault.host())
                                || settings.pools().stream()
                                        .anyMatch(pool -> pool.getMonitorUntried()
                                                || pool.getGuards().getPanicPercent() > 0
                                                || (fault.kind() == Kind.PAUSE_MEMBER
                                                        && pool.getMonitor().getType()
                                                                == MonitorType.MONITOR_TYPE_TCP)));
    }

    /** Returns the times at which a host may have been out of the listener's pools because of its health. */
    List<Span> ineligible(String host) {
        return ineligible.computeIfAbsent(host, _ -> {
            List<Span> failures = new ArrayList<>(falseVerdicts);
            faults.stream().filter(fault -> fault.host().equals(host)).forEach(fault -> failures.add(fault.down()));
            return Span.union(failures.stream()
                    .flatMap(
                            failure -> run
                                    .nodes
                                    .lag(failure, service.longest(failure, Bounds::rise), run.nodes.verdictStalls())
                                    .stream()));
        });
    }

    /** Returns the times at which some switches may have dropped a host because of its health, and others not yet. */
    List<Span> leaving(String host) {
        Stream<Span> onsets = faults.stream()
                .filter(fault -> fault.host().equals(host))
                .map(fault ->
                        fault.kind() == Kind.FLAP_MEMBER || fault.kind() == Kind.CHANGE_MAC || isUndetectable(fault)
                                ? fault.down()
                                : new Span(
                                        fault.episode().begin(), fault.episode().active()));
        return Span.union(Stream.concat(onsets, falseVerdicts.stream())
                .flatMap(
                        onset -> run
                                .nodes
                                .lag(onset, service.longest(onset, Bounds::detection), run.nodes.verdictStalls())
                                .stream()));
    }

    /** Returns true if a guard may have kept a member out for flapping. It never keeps out the last healthy one. */
    boolean isDamped(Span time) {
        // The report can only confirm a hold that a failure has caused.
        return time.overlapsAny(damped)
                && service.during(time).stream()
                        .flatMap(settings -> settings.present().stream())
                        .anyMatch(host -> time.widen(service.longest(time, Bounds::damping), 0)
                                .overlapsAny(ineligible(host)));
    }

    /** Returns true if the listener may have had too few healthy, enabled members at a time. */
    boolean mayBeEmpty(long time) {
        List<Settings> versions = service.during(Span.at(time));
        return versions.stream()
                .anyMatch(settings -> settings.pools().stream().allMatch(pool -> {
                    // A member that has just been enabled or created may not serve yet.
                    long serving = settings.accepting().getOrDefault(pool.getName(), Set.of()).stream()
                            .filter(host ->
                                    service.exists(host) && versions.stream().allMatch(other -> other.accepts(host)))
                            .filter(host -> !Span.at(time).overlapsAny(ineligible(host)))
                            .count();
                    return serving < Math.max(1, pool.getMinEligible())
                            || (pool.getMinEligible() > 1 && isDamped(Span.at(time)));
                }));
    }
}
