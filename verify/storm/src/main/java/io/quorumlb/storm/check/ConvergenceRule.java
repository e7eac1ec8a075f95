package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.Reports.Cluster;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * While nothing disrupts it, the cluster is never unconverged for longer than the bound: every node reports
 * convergence, and every listener whose members are healthy is reported as serving.
 */
final class ConvergenceRule {
    /** A time without polls for longer than this shows nothing. */
    private static final long UNPOLLED_MAX = 10 * SECOND;

    private ConvergenceRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Span quiet : quietTimes(run)) {
            List<Cluster> samples = run.reports.clusters().stream()
                    .filter(sample -> quiet.contains(sample.call().at()))
                    .toList();
            Optional<Finding> cluster = run.reports.nodesAt(quiet.to()).keySet().stream()
                    .flatMap(node -> checkNode(node, quiet, samples, run).stream())
                    .findFirst();
            cluster.ifPresentOrElse(
                    findings::add,
                    () -> run.listeners.forEach(
                            causes -> checkService(causes, quiet, run).ifPresent(findings::add)));
        }
        return findings;
    }

    /** Returns a message if the run ended before it showed whether the cluster converges. */
    static Optional<String> unobservedEnd(Run run) {
        long healed = disruptions(run).mapToLong(Episode::healed).max().orElse(0);
        List<String> missing = run.reports.nodesAt(Span.NEVER).keySet().stream()
                .filter(node -> run.reports.clusters().stream()
                        .noneMatch(sample -> sample.call().at() >= healed && showsConvergence(sample, node)))
                .toList();
        if (run.reports.nodesAt(Span.NEVER).isEmpty()) {
            return Optional.of("no node with a leader reported the status of the cluster");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(", ", missing) + " did not report convergence after the last disruption");
    }

    private static Stream<Episode> disruptions(Run run) {
        return run.episodes.stream().filter(episode -> episode.kind() != Kind.BACKUP);
    }

    private static List<Span> quietTimes(Run run) {
        return new Span(0, run.history.duration()).without(disruptions(run).map(Episode::span));
    }

    private static boolean showsConvergence(Cluster sample, String node) {
        return sample.call().node().equals(node) && sample.status().getConverged();
    }

    private static Optional<Finding> checkNode(String node, Span quiet, List<Cluster> samples, Run run) {
        List<Step> polls = Stream.concat(
                        samples.stream()
                                .filter(sample -> sample.call().node().equals(node))
                                .map(Cluster::step),
                        run.reports.failed().stream()
                                .filter(call -> call.node().equals(node) && quiet.contains(call.at()))
                                .map(call -> new Step(call.end(), node + " does not respond: " + call.code())))
                .sorted(Comparator.comparingLong(Step::at))
                .toList();
        Stream<Span> converged = samples.stream()
                .filter(sample -> showsConvergence(sample, node))
                .map(sample -> new Span(sample.call().at(), sample.call().end()));
        return overdue(node + " did not report convergence", quiet, converged, polls, run);
    }

    private static Optional<Finding> checkService(Causes causes, Span quiet, Run run) {
        Service service = causes.service();
        if (quiet.length() <= Bounds.CONVERGENCE) {
            return Optional.empty();
        }
        List<Reports.Services> samples = run.reports.services().stream()
                .filter(sample -> quiet.contains(sample.call().at()))
                .toList();
        Stream<Span> settled = samples.stream()
                .filter(sample -> sample.of(service.name)
                                .filter(status -> status.getState() != ServiceState.SERVICE_STATE_SERVING)
                                .isEmpty()
                        || !mustServe(causes, sample.call().at()))
                .map(sample -> new Span(sample.call().at(), sample.call().end()));
        List<Step> polls =
                samples.stream().map(sample -> sample.step(service.name)).toList();
        return overdue(service.name + " was not reported as serving", quiet, settled, polls, run);
    }

    /** Returns true if all desired members of a listener are healthy at a time, and it has some. */
    private static boolean mustServe(Causes causes, long time) {
        Service service = causes.service();
        return !causes.members().mayBeEmpty(time)
                && !causes.members().isDamped(Span.at(time))
                && service.during(Span.at(time)).stream()
                        .allMatch(settings -> settings.isServed()
                                && settings.accepting().values().stream()
                                        .allMatch(hosts -> !hosts.isEmpty()
                                                && hosts.stream()
                                                        .allMatch(host -> service.exists(host)
                                                                && !Span.at(time)
                                                                        .overlapsAny(causes.members()
                                                                                .ineligible(host)))));
    }

    /** Finds a time longer than the bound with polls throughout, none of which was good. */
    private static Optional<Finding> overdue(String message, Span quiet, Stream<Span> good, List<Step> polls, Run run) {
        for (Span bad : quiet.without(good)) {
            Span allowed = new Span(bad.from(), bad.from() + Bounds.CONVERGENCE);
            Optional<Step> late = polls.stream()
                    .filter(poll -> poll.at() > allowed.to() && poll.at() < bad.to())
                    .findFirst();
            boolean polled = late.isPresent()
                    && allowed.without(polls.stream().map(poll -> Span.at(poll.at()))).stream()
                            .allMatch(gap -> gap.length() <= UNPOLLED_MAX);
            if (polled) {
                Step start = disruptions(run)
                        .filter(episode -> episode.healed() == bad.from())
                        .map(Episode::ended)
                        .findFirst()
                        .orElse(new Step(bad.from(), "nothing disrupts the cluster"));
                return Optional.of(new Finding(
                        Rule.CONVERGENCE,
                        message + " within " + Span.seconds(Bounds.CONVERGENCE),
                        List.of(start, late.get()),
                        Optional.of(allowed)));
            }
        }
        return Optional.empty();
    }
}
