package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Waits until the switches' counters show that members receive no more packets. */
final class DrainWait {
    private static final Duration QUIET = Duration.ofSeconds(30);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int PERIODS_PER_REPORT = 5;

    private final ClusterClient client;
    private final TimeBudget budget;
    private final Console console;

    /** Creates a wait that ends when the budget expires. */
    DrainWait(ClusterClient client, TimeBudget budget, Console console) {
        this.client = client;
        this.budget = budget;
        this.console = console;
    }

    /**
     * Checks, before the write, that the timeout is long enough to observe the quiet period.
     *
     * @throws CommandFailure if it is too short
     */
    static void requireTimeout(Duration timeout) {
        if (timeout.compareTo(QUIET.plus(PERIOD)) <= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--wait gone needs %d s without packets, but --timeout is %d s: raise it, for example --timeout 1h"
                            .formatted(QUIET.toSeconds(), timeout.toSeconds()));
        }
    }

    /** Succeeds once the members are idle in their pools and in all linked pools; fails if the budget expires first. */
    ExitCode await(List<MemberPath> members) {
        Set<MemberPath> watched = withLinkedPools(members);
        List<String> pools = watched.stream().map(MemberPath::pool).distinct().toList();
        String subject = members.size() == 1 ? members.getFirst().toString() : "the selection";
        long last = -1;
        TimeBudget silence = new TimeBudget(QUIET);
        for (int period = 0; ; period++) {
            List<NodeCounters> nodes = pools.stream()
                    .map(one -> GetCountersRequest.newBuilder().setPool(one).build())
                    .flatMap(request -> client.poll(stub -> stub.getCounters(request)).getNodesList().stream())
                    .filter(node -> !node.getNode().isEmpty())
                    .toList();
            List<Count> sent = forwardedCounts(nodes, watched);
            long packets = sent.stream().mapToLong(Count::getPackets).sum();
            if (packets != last) {
                silence = new TimeBudget(QUIET);
                last = packets;
            } else if (!silence.remaining().isPositive()) {
                console.printMessage("%s has received no packets for %d s%s"
                        .formatted(subject, QUIET.toSeconds(), unreachableNote(nodes)));
                return ExitCode.SUCCESS;
            }
            if (budget.remaining().compareTo(PERIOD) < 0) {
                console.printMessage(
                        "%s received packets in the last %d s and remains drained; raise --timeout, or see 'lbctl member stats %s'"
                                .formatted(subject, QUIET.toSeconds(), pools.getFirst()));
                return ExitCode.FAILURE;
            }
            if (period % PERIODS_PER_REPORT == 1) {
                console.printMessage("%s has %s, %s"
                        .formatted(
                                subject,
                                describeConnections(nodes, watched),
                                describeTraffic(sent, QUIET.minus(silence.remaining()))));
            }
            LockSupport.parkNanos(PERIOD.toNanos());
        }
    }

    private Set<MemberPath> withLinkedPools(List<MemberPath> members) {
        var all = PagedList.of(
                        (stub, token) -> stub.listPools(ListPoolsRequest.newBuilder()
                                .setPageToken(token)
                                .build()),
                        ListPoolsResponse::getNextPageToken)
                .all(client::poll);
        Set<MemberPath> watched = new LinkedHashSet<>(members);
        for (Pool linked : all.getPoolsList()) {
            members.stream()
                    .filter(member -> member.pool().equals(linked.getFollow()))
                    .forEach(member -> watched.add(new MemberPath(linked.getName(), member.member())));
        }
        return watched;
    }

    /** Describes the open connections on which the switches have seen packets since the drain. */
    private static String describeConnections(List<NodeCounters> nodes, Set<MemberPath> watched) {
        SortedMap<String, Long> byNode = new TreeMap<>();
        nodes.forEach(node -> node.getLeavingList().stream()
                .filter(of -> watched.contains(new MemberPath(of.getPool(), of.getMember())) && of.getConnections() > 0)
                .forEach(of -> byNode.merge(node.getNode(), of.getConnections(), Long::sum)));
        long connections = byNode.values().stream().mapToLong(Long::longValue).sum();
        return connections == 0
                ? "no connections active since the drain"
                : "%d connection%s on %d node%s"
                        .formatted(
                                connections, connections == 1 ? "" : "s", byNode.size(), byNode.size() == 1 ? "" : "s");
    }

    private static String describeTraffic(List<Count> sent, Duration silence) {
        return silence.compareTo(PERIOD) > 0
                ? "idle for %d s".formatted(silence.toSeconds())
                : "%.0f packets/s"
                        .formatted(sent.stream()
                                .mapToDouble(Count::getPacketsPerSecond)
                                .sum());
    }

    private static List<Count> forwardedCounts(List<NodeCounters> nodes, Set<MemberPath> watched) {
        return nodes.stream()
                .flatMap(node -> node.getMembersList().stream())
                .filter(of -> watched.contains(new MemberPath(of.getPool(), of.getMember())))
                .map(MemberCounters::getForwarded)
                .toList();
    }

    /** Names the nodes that did not respond; they may still be forwarding to the member. */
    private static String unreachableNote(List<NodeCounters> nodes) {
        String unreachable = nodes.stream()
                .filter(node -> !node.getAnswered())
                .map(NodeCounters::getNode)
                .distinct()
                .collect(Collectors.joining(", "));
        return unreachable.isEmpty() ? "" : " on the nodes that responded; no response from %s".formatted(unreachable);
    }
}
