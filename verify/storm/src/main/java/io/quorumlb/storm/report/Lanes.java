package io.quorumlb.storm.report;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.ServiceEvent;
import io.quorumlb.storm.check.Commit;
import io.quorumlb.storm.check.Episode;
import io.quorumlb.storm.check.Finding;
import io.quorumlb.storm.check.Result;
import io.quorumlb.storm.check.Span;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The rows of a timeline. */
final class Lanes {
    private Lanes() {}

    /**
     * A bar in a row.
     *
     * @param style its CSS class
     * @param label the text on the bar
     * @param title the text of its tooltip
     */
    record Mark(Span span, String style, String label, String title) {}

    /** Returns the marks by section and row. */
    static Map<String, Map<String, List<Mark>>> of(History history, Result result) {
        Map<String, Map<String, List<Mark>>> sections = new LinkedHashMap<>();
        Map<String, List<Mark>> run = new LinkedHashMap<>();
        result.violations().forEach(finding -> add(run, "violations", mark(finding, "bad")));
        result.doubtful().forEach(finding -> add(run, "doubtful", mark(finding, "slow")));
        result.overload().forEach(span -> add(run, "overload", new Mark(span, "muted", "", "the host is overloaded")));
        sections.put("Run", run);
        sections.put("Faults and operations", disruptions(history));
        sections.put("Leader, as each node sees it", leaders(history));
        sections.put("Generations and moves", commits(history));
        sections.put("Client errors", errors(history));
        sections.values().removeIf(Map::isEmpty);
        return sections;
    }

    private static void add(Map<String, List<Mark>> rows, String row, Mark mark) {
        rows.computeIfAbsent(row, _ -> new ArrayList<>()).add(mark);
    }

    private static Mark mark(Finding finding, String style) {
        return new Mark(new Span(finding.at(), finding.at()), style, "", finding.message());
    }

    private static Map<String, List<Mark>> disruptions(History history) {
        Map<String, List<Mark>> rows = new TreeMap<>();
        for (Episode episode : Episode.of(history)) {
            var span = new Span(episode.begin(), Math.min(episode.healed(), history.duration()));
            var mark = new Mark(
                    span, episode.kind().isFault() ? "fault" : "operation", episode.name(), episode.toString());
            for (String target : episode.targets().isEmpty() ? List.of("cluster") : episode.targets()) {
                String row = target;
                for (int i = 2;
                        rows.containsKey(row) && rows.get(row).getLast().span().to() > span.from();
                        i++) {
                    row = target + " (" + i + ")";
                }
                add(rows, row, mark);
            }
        }
        return rows;
    }

    private static Map<String, List<Mark>> leaders(History history) {
        Map<String, List<Mark>> rows = new TreeMap<>();
        for (Call call : history.all(Call.class)) {
            if (call.request() instanceof GetClusterStatusRequest) {
                Mark mark = leader(call);
                List<Mark> row = rows.computeIfAbsent(call.node(), _ -> new ArrayList<>());
                if (!row.isEmpty()) {
                    Mark last = row.removeLast();
                    boolean same = last.title().equals(mark.title());
                    row.add(new Mark(
                            new Span(last.span().from(), same ? call.end() : call.at()),
                            last.style(),
                            last.label(),
                            last.title()));
                    if (same) {
                        continue;
                    }
                }
                row.add(mark);
            }
        }
        return rows;
    }

    private static Mark leader(Call call) {
        var span = new Span(call.at(), call.end());
        return call.response().stream()
                .flatMap(response -> response instanceof GetClusterStatusResponse status
                        ? status.getNodesList().stream()
                        : Stream.empty())
                .filter(node -> node.getNode().equals(call.node()))
                .map(NodeStatus::getReport)
                .map(report -> report.getLeader().isEmpty()
                        ? new Mark(span, "slow", "none", "no leader")
                        : new Mark(
                                span,
                                report.getLeader().equals(call.node()) ? "leader" : "follower",
                                report.getLeader(),
                                report.getLeader() + " leads term " + report.getTerm()))
                .findFirst()
                .orElse(new Mark(span, "muted", "", "no response"));
    }

    private static Map<String, List<Mark>> commits(History history) {
        Map<String, List<Mark>> rows = new TreeMap<>();
        for (Commit commit : Commit.of(history)) {
            var span = new Span(commit.time().to(), commit.time().to());
            for (ClusterEvent event : commit.events()) {
                if (event.hasGeneration()) {
                    GenerationEvent generation = event.getGeneration();
                    add(
                            rows,
                            "pool " + generation.getPool(),
                            new Mark(
                                    span,
                                    generation.getCause() == GenerationCause.GENERATION_CAUSE_CONFIGURATION
                                            ? "operation"
                                            : "fault",
                                    "",
                                    "generation %d, %d of %d members: %s"
                                            .formatted(
                                                    generation.getNumber(),
                                                    generation.getEligible(),
                                                    generation.getMembers(),
                                                    generation.getReason())));
                } else if (event.hasVip()) {
                    add(
                            rows,
                            "VIPs",
                            new Mark(
                                    span,
                                    "leader",
                                    "",
                                    event.getVip().getAddress() + " moves to "
                                            + event.getVip().getOwner()));
                } else if (event.hasGateway()) {
                    add(
                            rows,
                            "gateways",
                            new Mark(
                                    span,
                                    "leader",
                                    "",
                                    "the gateway of %s moves to %s"
                                            .formatted(
                                                    event.getGateway().getHome(),
                                                    event.getGateway().getOwner())));
                } else if (event.hasService()) {
                    ServiceEvent service = event.getService();
                    add(
                            rows,
                            "in service",
                            new Mark(
                                    span,
                                    "leader",
                                    "",
                                    service.getNode()
                                            + (service.getInService()
                                                    ? " returns"
                                                    : " leaves: " + service.getReason())));
                }
            }
        }
        return rows;
    }

    /** Counts the errors per listener, kind and second, which bounds the size of the page. */
    private static Map<String, List<Mark>> errors(History history) {
        record Bucket(String row, long second, String style) {}
        Map<Bucket, Map<String, Integer>> counts = new LinkedHashMap<>();
        for (Connection connection : history.all(Connection.class)) {
            boolean served = !connection.member().isEmpty();
            if (connection.outcome() != Outcome.OK) {
                var bucket = new Bucket(
                        connection.listener() + (served ? " broken" : " failed"),
                        (served ? connection.end() : connection.at()) / SECOND,
                        "bad");
                counts.computeIfAbsent(bucket, _ -> new TreeMap<>())
                        .merge((connection.outcome() + " " + connection.member()).strip(), 1, Integer::sum);
            }
            LongStream handshake = connection.established().stream()
                    .filter(at -> at - connection.at() >= SECOND)
                    .map(_ -> connection.at());
            LongStream.concat(handshake, connection.stalls().stream().mapToLong(Connection.Stall::from))
                    .distinct()
                    .forEach(at -> counts.computeIfAbsent(
                                    new Bucket(connection.listener() + " delayed", at / SECOND, "slow"),
                                    _ -> new TreeMap<>())
                            .merge("delayed " + connection.member(), 1, Integer::sum));
        }
        Map<String, List<Mark>> rows = new TreeMap<>();
        counts.forEach((bucket, outcomes) -> add(
                rows,
                bucket.row(),
                new Mark(
                        new Span(bucket.second() * SECOND, (bucket.second() + 1) * SECOND),
                        bucket.style(),
                        "",
                        outcomes.entrySet().stream()
                                .map(outcome -> outcome.getValue() + " " + outcome.getKey())
                                .collect(Collectors.joining(", ")))));
        return rows;
    }
}
