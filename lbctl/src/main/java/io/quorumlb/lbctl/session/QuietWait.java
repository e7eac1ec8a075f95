package io.quorumlb.lbctl.session;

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
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Waits until a member gets nothing any more, by what the switches have counted. */
final class QuietWait {
    private static final Duration QUIET = Duration.ofSeconds(30);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int PERIODS_BETWEEN_WORDS = 5;

    private final ClusterClient control;
    private final TimeBudget budget;
    private final Console console;

    /** Creates the wait; it ends with the budget. */
    QuietWait(ClusterClient control, TimeBudget budget, Console console) {
        this.control = control;
        this.budget = budget;
        this.console = console;
    }

    /**
     * Checks, before anything is written, that there is time to see it.
     *
     * @throws CommandFailure if there is not
     */
    static void require(Duration timeout) {
        if (timeout.compareTo(QUIET.plus(PERIOD)) <= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--wait gone: a member is gone when it has got nothing for %d s, and --timeout is %d s: give it time, for example --timeout 1h"
                            .formatted(QUIET.toSeconds(), timeout.toSeconds()));
        }
    }

    /** Returns yes once it is quiet, also in the pools that follow its own, no if the budget has passed before. */
    ExitCode await(String pool, String member) {
        List<String> pools = withFollowers(pool);
        long last = -1;
        TimeBudget silence = new TimeBudget(QUIET);
        for (int period = 0; ; period++) {
            List<NodeCounters> nodes = pools.stream()
                    .map(one -> GetCountersRequest.newBuilder().setPool(one).build())
                    .flatMap(request -> control.poll(stub -> stub.getCounters(request)).getNodesList().stream())
                    .filter(node -> !node.getNode().isEmpty())
                    .toList();
            List<Count> sent = sent(nodes, member);
            long packets = sent.stream().mapToLong(Count::getPackets).sum();
            if (packets != last) {
                silence = new TimeBudget(QUIET);
                last = packets;
            } else if (!silence.remaining().isPositive()) {
                console.say(
                        "%s/%s has got nothing for %d s%s".formatted(pool, member, QUIET.toSeconds(), unknown(nodes)));
                return ExitCode.YES;
            }
            if (budget.remaining().compareTo(PERIOD) < 0) {
                console.say(
                        "%s/%s has got packets within the last %d s: it stays drained; wait longer with --timeout, or look at 'lbctl member stats %s'"
                                .formatted(pool, member, QUIET.toSeconds(), pool));
                return ExitCode.NO;
            }
            if (period % PERIODS_BETWEEN_WORDS == 1) {
                console.say("%s/%s has %s, %s"
                        .formatted(pool, member, left(nodes, member), talk(sent, QUIET.minus(silence.remaining()))));
            }
            LockSupport.parkNanos(PERIOD.toNanos());
        }
    }

    private List<String> withFollowers(String pool) {
        var all = PagedList.of(
                        (stub, token) -> stub.listPools(ListPoolsRequest.newBuilder()
                                .setPageToken(token)
                                .build()),
                        ListPoolsResponse::getNextPageToken)
                .all(control::poll);
        return Stream.concat(
                        Stream.of(pool),
                        all.getPoolsList().stream()
                                .filter(other -> other.getFollow().equals(pool))
                                .map(Pool::getName))
                .toList();
    }

    /** Returns how many connections the switches have heard since the drain that have not ended. */
    private static String left(List<NodeCounters> nodes, String member) {
        SortedMap<String, Long> byNode = new TreeMap<>();
        nodes.forEach(node -> node.getLeavingList().stream()
                .filter(of -> of.getMember().equals(member) && of.getConnections() > 0)
                .forEach(of -> byNode.merge(node.getNode(), of.getConnections(), Long::sum)));
        long connections = byNode.values().stream().mapToLong(Long::longValue).sum();
        return connections == 0
                ? "no connection that has talked since"
                : "%d connection%s on %d node%s"
                        .formatted(
                                connections, connections == 1 ? "" : "s", byNode.size(), byNode.size() == 1 ? "" : "s");
    }

    private static String talk(List<Count> sent, Duration silence) {
        return silence.compareTo(PERIOD) > 0
                ? "quiet for %d s".formatted(silence.toSeconds())
                : "%.0f packets/s"
                        .formatted(sent.stream()
                                .mapToDouble(Count::getPacketsPerSecond)
                                .sum());
    }

    private static List<Count> sent(List<NodeCounters> nodes, String member) {
        return nodes.stream()
                .flatMap(node -> node.getMembersList().stream())
                .filter(of -> of.getMember().equals(member))
                .map(MemberCounters::getForwarded)
                .toList();
    }

    /** A node that does not answer may still send. */
    private static String unknown(List<NodeCounters> nodes) {
        String silent = nodes.stream()
                .filter(node -> !node.getAnswered())
                .map(NodeCounters::getNode)
                .distinct()
                .collect(Collectors.joining(", "));
        return silent.isEmpty() ? "" : ", as far as is known: %s did not answer".formatted(silent);
    }
}
