package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.VotingRole;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The responses to the status polls, in the order of their calls. */
final class Reports {
    /** A poll shows the state for this time before and after it. */
    static final long POLL_REACH = 2 * SECOND;

    private final List<Cluster> clusters = new ArrayList<>();
    private final List<Services> services = new ArrayList<>();
    private final List<Call> failed = new ArrayList<>();
    private final NavigableMap<Long, Map<String, VotingRole>> memberships = new TreeMap<>();
    private final List<Span> elections = new ArrayList<>();
    private final Set<String> witnesses = new TreeSet<>();

    record Cluster(Call call, GetClusterStatusResponse status) {
        /** Returns the responding node's report of itself, which unlike the others is current. */
        Optional<NodeReport> own() {
            return status.getNodesList().stream()
                    .filter(node -> node.getNode().equals(call.node()))
                    .map(NodeStatus::getReport)
                    .findFirst();
        }

        Step step() {
            return new Step(call.end(), call.node() + " reports " + status.getVerdict());
        }
    }

    record Services(Call call, ListServicesResponse status) {
        Optional<ServiceStatus> of(String listener) {
            return status.getServicesList().stream()
                    .filter(service -> service.getListener().getName().equals(listener))
                    .findFirst();
        }

        Step step(String listener) {
            ServiceStatus service = of(listener).orElse(ServiceStatus.getDefaultInstance());
            return new Step(
                    call.end(),
                    "%s reports %s as %s with %d of %d members%s"
                            .formatted(
                                    call.node(),
                                    listener,
                                    service.getState()
                                            .name()
                                            .replace("SERVICE_STATE_", "")
                                            .toLowerCase(Locale.ROOT),
                                    service.getServing(),
                                    service.getWanted(),
                                    service.getReasonsCount() == 0
                                            ? ""
                                            : ": " + String.join("; ", service.getReasonsList())));
        }
    }

    Reports(List<Call> calls) {
        for (Call call : calls) {
            Message response = call.response().orElse(call.request());
            if (response instanceof GetClusterStatusResponse status) {
                clusters.add(new Cluster(call, status));
                status.getNodesList().stream()
                        .filter(NodeStatus::getWitness)
                        .forEach(node -> witnesses.add(node.getNode()));
            } else if (response instanceof ListServicesResponse status) {
                services.add(new Services(call, status));
            } else if (response instanceof GetClusterStatusRequest) {
                failed.add(call);
            }
        }
        long term = 0;
        long termSeen = 0;
        for (Cluster sample : clusters.stream()
                .sorted(Comparator.comparingLong(it -> it.call().end()))
                .toList()) {
            NodeReport own = sample.own().orElse(NodeReport.getDefaultInstance());
            if (own.getLeader().isEmpty() || own.getTerm() < term) {
                continue;
            }
            if (term > 0 && own.getTerm() > term) {
                elections.add(new Span(termSeen, sample.call().end()));
            }
            term = own.getTerm();
            termSeen = sample.call().at();
            Map<String, VotingRole> nodes = new TreeMap<>();
            sample.status().getNodesList().forEach(node -> nodes.put(node.getNode(), node.getVoting()));
            if (!nodes.equals(nodesAt(Span.NEVER))) {
                memberships.put(sample.call().end(), nodes);
            }
        }
    }

    /** Returns the times between the last report of one leader and the first of a later term's. */
    List<Span> elections() {
        return elections;
    }

    boolean isWitness(String node) {
        return witnesses.contains(node);
    }

    /** Returns the times at which the reported nodes or their roles changed. */
    Set<Long> membershipChanges() {
        return memberships.keySet();
    }

    List<Cluster> clusters() {
        return clusters;
    }

    List<Services> services() {
        return services;
    }

    /** Returns the polls of the cluster status that got no response. */
    List<Call> failed() {
        return failed;
    }

    /** Returns the polls that started in a time or close to it. */
    Stream<Cluster> around(Span time) {
        Span wide = time.widen(POLL_REACH, POLL_REACH);
        return clusters.stream().filter(sample -> wide.contains(sample.call().at()));
    }

    /** Returns the members of the cluster as last reported before a time, or else as first reported. */
    Map<String, VotingRole> nodesAt(long time) {
        return Optional.ofNullable(memberships.floorEntry(time))
                .or(() -> Optional.ofNullable(memberships.firstEntry()))
                .map(Map.Entry::getValue)
                .orElse(Map.of());
    }

    /** Returns the times at which a fresh report of a pool matched. */
    List<Span> timesOf(Set<String> pools, Predicate<PoolReport> matches) {
        return Span.union(clusters.stream()
                .filter(sample -> sample.status().getPoolsList().stream()
                        .filter(pool -> pools.contains(pool.getName()))
                        .anyMatch(pool -> sample.status().getNodesList().stream()
                                .filter(NodeStatus::getReachable)
                                .flatMap(node -> node.getReport().getPoolsList().stream())
                                .anyMatch(report -> report.getPoolId() == pool.getId() && matches.test(report))))
                .map(sample -> new Span(sample.call().at(), sample.call().end()).widen(POLL_REACH, POLL_REACH)));
    }
}
