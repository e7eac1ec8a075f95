package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.Reports.Services;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A service status that a node keeps reporting agrees with the clients: a serving listener does not keep failing, one
 * that is down does not serve everyone, and no more members answer than are reported to serve.
 */
final class StatusRule {
    /** A status may lag by the slowest detection, that of a lost router, and by the age of a gossiped report. */
    private static final long LAG = Bounds.LEAVING + 2 * SECOND;

    /** Polls and connections must be this dense to show that a state lasted. */
    private static final long GAP_MAX = 5 * SECOND / 2;

    private final Run run;
    private final Causes causes;
    private final Service service;
    private final List<Finding> findings = new ArrayList<>();

    private StatusRule(Run run, Causes causes) {
        this.run = run;
        this.causes = causes;
        this.service = causes.service();
    }

    static List<Finding> check(Run run) {
        Map<String, List<Services>> byNode = run.reports.services().stream()
                .collect(Collectors.groupingBy(sample -> sample.call().node(), TreeMap::new, Collectors.toList()));
        List<Finding> findings = new ArrayList<>();
        for (Causes causes : run.listeners) {
            var rule = new StatusRule(run, causes);
            var share = new FailedShare(run, causes);
            for (List<Services> samples : byNode.values()) {
                rule.checkShare(samples, share);
                rule.stretches(samples, ServiceStatus::getState).forEach(rule::checkState);
                rule.stretches(samples, ServiceStatus::getServing).forEach(rule::checkMembers);
            }
            findings.addAll(rule.findings);
        }
        return findings;
    }

    /** Consecutive polls of one node that agree in some respect. */
    private record Stretch(List<Services> samples, ServiceStatus status) {
        Span span() {
            return new Span(
                    samples.getFirst().call().end(), samples.getLast().call().at());
        }
    }

    private List<Stretch> stretches(List<Services> samples, Function<ServiceStatus, Object> aspect) {
        List<Stretch> stretches = new ArrayList<>();
        Optional<Object> last = Optional.empty();
        long lastAt = 0;
        for (Services sample : samples) {
            Optional<ServiceStatus> status = sample.of(service.name);
            if (status.isPresent()
                    && (!status.map(aspect).equals(last) || sample.call().at() - lastAt > GAP_MAX)) {
                stretches.add(new Stretch(new ArrayList<>(), status.get()));
            }
            status.ifPresent(_ -> stretches.getLast().samples().add(sample));
            last = status.map(aspect);
            lastAt = sample.call().at();
        }
        return stretches.stream()
                .filter(stretch -> stretch.span().length() > LAG)
                .toList();
    }

    private void checkShare(List<Services> samples, FailedShare share) {
        for (Services sample : samples) {
            Optional<ServiceStatus> serving =
                    sample.of(service.name).filter(status -> status.getState() == ServiceState.SERVICE_STATE_SERVING);
            List<Connection> failed =
                    serving.isPresent() ? share.evidentAt(sample.call().at()) : List.of();
            if (!failed.isEmpty()) {
                report(
                        "%s was reported as serving while at least %d %% of its handshakes failed"
                                .formatted(service.name, FailedShare.PERCENT),
                        new Stretch(List.of(sample), serving.orElseThrow()),
                        List.of(failed.getFirst(), failed.getLast()));
                return;
            }
        }
    }

    private void checkState(Stretch stretch) {
        List<Connection> opened = opened(stretch.span());
        switch (stretch.status().getState()) {
            case SERVICE_STATE_SERVING -> {
                Stream<Span> unobservable = causes.members().all().stream()
                        .filter(fault -> fault.down().overlaps(stretch.span())
                                && service.has(fault.host(), fault.down().widen(Bounds.UDP_LEARNING, 0))
                                && causes.members().isUndetectable(fault))
                        .map(MemberFaults.Fault::down);
                List<Connection> failed = opened.stream()
                        .filter(connection -> connection.member().isEmpty() && connection.outcome() != Outcome.OK)
                        .filter(connection -> !service.mayExceedRate(Span.at(connection.at())))
                        .toList();
                // The failures of two faults in a row are not one lasting failure.
                Stream<Span> faults = run.episodes.stream()
                        .filter(episode -> episode.kind().isFault())
                        .map(episode -> Span.at(episode.begin()));
                lasting(
                        failed,
                        stretch.span().without(Stream.concat(unobservable, faults)),
                        stretch,
                        "serving while connections kept failing");
            }
            case SERVICE_STATE_DOWN, SERVICE_STATE_IDLE -> {
                // The switches of a disabled load balancer still forward, and a pool can serve with too few members.
                ServiceStatus status = stretch.status();
                boolean tooFew = status.getState() == ServiceState.SERVICE_STATE_DOWN && status.getServing() > 0;
                boolean serves = tooFew
                        ? service.poolsDuring(stretch.span()).anyMatch(pool -> pool.getMinEligible() > 1)
                        : service.during(stretch.span()).stream()
                                .anyMatch(settings -> settings.failsOpen() || settings.disabled());
                Stream<Span> failures = opened.stream()
                        .filter(connection -> connection.member().isEmpty())
                        .map(connection -> Span.at(connection.at()));
                if (!serves) {
                    lasting(
                            opened.stream().filter(StatusRule::isServedAtOnce).toList(),
                            stretch.span().without(Stream.concat(failures, unknowable(stretch))),
                            stretch,
                            "down while every connection was served");
                }
            }
            case SERVICE_STATE_DEGRADED, SERVICE_STATE_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    /** Returns the times at which the node could not know what the switches do, or they could differ. */
    private Stream<Span> unknowable(Stretch stretch) {
        String node = stretch.samples().getFirst().call().node();
        Stream<Span> own = run.nodes.withWitnesses().stream()
                .filter(fault -> fault.node().equals(node) && !fault.staysInStep())
                .map(NodeFaults.Impairment::span);
        Stream<Span> unseen = run.nodes.all().stream()
                .flatMap(fault ->
                        run
                                .nodes
                                .inTraffic(fault, fault.kind() == Kind.TAMPER_FLOW ? fault.span() : fault.stale())
                                .stream()
                                .filter(time -> causes.paths().getsRequests(fault.node(), time)));
        return Stream.of(run.nodes.commitStalls().stream(), own, unseen).flatMap(times -> times);
    }

    private void lasting(List<Connection> witnesses, List<Span> times, Stretch stretch, String claim) {
        for (Span time : times) {
            List<Connection> within = witnesses.stream()
                    .filter(connection -> time.contains(connection.at()))
                    .toList();
            for (Span span : Span.union(
                    within.stream().map(connection -> Span.at(connection.at()).widen(0, GAP_MAX)))) {
                List<Connection> series = within.stream()
                        .filter(connection -> span.contains(connection.at()))
                        .toList();
                Optional<Connection> late = series.stream()
                        .filter(connection -> connection.at() > span.from() + LAG)
                        .findFirst();
                if (late.isPresent()) {
                    report(
                            "%s was reported as %s, for over %s".formatted(service.name, claim, Span.seconds(LAG)),
                            stretch,
                            List.of(series.getFirst(), late.get()));
                    return;
                }
            }
        }
    }

    private void checkMembers(Stretch stretch) {
        for (Span time : stretch.span().without(unknowable(stretch))) {
            // A change of members need not change their number, so only connections between two generations count.
            for (Span steady : time.without(service.generations(_ -> true).stream()
                    .map(generation -> generation.widen(0, Bounds.INSTALL + Bounds.TOLERANCE)))) {
                if (steady.length() < LAG
                        || service.during(steady).stream().anyMatch(StatusRule::servesOthers)
                        || service.during(steady).stream()
                                        .map(Service.Settings::listener)
                                        .distinct()
                                        .count()
                                > 1) {
                    continue;
                }
                Map<String, Connection> byMember = new TreeMap<>();
                opened(steady.widen(0, -SECOND)).stream()
                        .filter(connection -> connection.transport() == Transport.TCP && isServedAtOnce(connection))
                        .forEach(connection -> byMember.putIfAbsent(connection.member(), connection));
                if (stretch.status().getServing() > 0
                        && byMember.size() > stretch.status().getServing()) {
                    report(
                            "%d members of %s answered new connections, but %d were reported to serve"
                                    .formatted(
                                            byMember.size(),
                                            service.name,
                                            stretch.status().getServing()),
                            stretch,
                            List.copyOf(byMember.values()));
                    return;
                }
            }
        }
    }

    /** Returns true if hosts other than the pool's serving members may get new connections. */
    private static boolean servesOthers(Service.Settings settings) {
        return settings.failsOpen()
                || settings.pools().size() > 1
                || settings.pools().stream().anyMatch(pool -> pool.getAffinityTimeoutMillis() > 0);
    }

    private static boolean isServedAtOnce(Connection connection) {
        return !connection.member().isEmpty() && connection.established().orElseThrow() - connection.at() < SECOND;
    }

    private List<Connection> opened(Span time) {
        return service.connections.stream()
                .filter(connection -> time.contains(connection.at()))
                .toList();
    }

    private void report(String message, Stretch stretch, List<Connection> witnesses) {
        Span time = new Span(
                witnesses.stream().mapToLong(Connection::at).min().orElseThrow(),
                witnesses.stream().mapToLong(Connection::at).max().orElseThrow());
        List<Step> story = new ArrayList<>();
        stretch.samples().reversed().stream()
                .filter(sample -> sample.call().end() <= time.from())
                .limit(1)
                .forEach(sample -> story.add(sample.step(service.name)));
        stretch.samples().stream()
                .filter(sample -> sample.call().at() >= time.to())
                .limit(1)
                .forEach(sample -> story.add(sample.step(service.name)));
        witnesses.forEach(connection -> story.add(new Step(
                connection.at(),
                Loss.describe(connection)
                        + (connection.member().isEmpty() ? " ends as " + connection.outcome() : " is served"))));
        findings.add(new Finding(Rule.STATUS, message, story, Optional.of(time)));
    }
}
