package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes the connections of drained members, also in linked pools. Source NAT pools have exact counts, which include
 * idle connections. In other pools, and while a node does not report, a member is free after a time without packets in either direction.
 */
public final class RemainingConnections {
    /** The time without packets after which connections that are not counted are taken to have ended. */
    public static final Duration QUIET = Duration.ofSeconds(30);

    /** Multiplies that time while a connection is known to be open. The count includes clients that have vanished. */
    private static final int OPEN_QUIET_FACTOR = 4;

    /**
     * An earlier count may lack connections that began just before the drain. A distant client's handshake takes 2 s, and a
     * count can be 2.5 s old.
     */
    private static final Duration COUNT_AGE_MAX = Duration.ofMillis(4500);

    /** The longest interval between two reads of a switch's counters. */
    private static final Duration COUNTER_AGE_MAX = Duration.ofSeconds(30);

    private static final Duration COUNT_PERIOD = Duration.ofMillis(500);
    private static final Duration COUNTER_PERIOD = Duration.ofSeconds(2);

    private final ClusterReader cluster;
    private final String subject;
    private final Set<MemberPath> watched;
    private final Set<String> countedPools;

    /** The copies in port pools, whose connections the count of their configured member includes. */
    private final Set<MemberPath> countedWithOriginal;

    private final Duration quiet;
    private final LongSupplier nanoTime;
    private long startNanos;
    private long lastPacketNanos;
    private long packets = -1;

    /**
     * One observation.
     *
     * @param ended true if no connection remains
     * @param exact true if all connections are counted
     * @param text the message for the user
     */
    public record Sample(boolean ended, boolean exact, String text) {
        /** Returns the time to wait before the next sample. */
        public Duration period() {
            return exact ? COUNT_PERIOD : COUNTER_PERIOD;
        }
    }

    /**
     * Starts to observe members whose drain has taken effect.
     *
     * @param quiet the time without packets after which connections that are not counted are taken to have ended
     */
    public RemainingConnections(
            ClusterReader cluster, List<MemberPath> members, String subject, Duration quiet, LongSupplier nanoTime) {
        this.quiet = quiet;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.cluster = cluster;
        this.subject = subject;
        this.watched = new LinkedHashSet<>(members);
        List<Pool> pools = cluster.readAll(PagedList.withPortPools()).getPoolsList();
        for (Pool linked : pools) {
            members.stream()
                    .filter(member -> member.pool().equals(linked.getFollow()) && !member.isAddress())
                    .forEach(member -> watched.add(new MemberPath(linked.getName(), member.member())));
        }
        Map<String, String> sources =
                pools.stream().filter(Pool::getPortPool).collect(Collectors.toMap(Pool::getName, Pool::getFollow));
        Set<MemberPath> servers =
                members.stream().map(member -> server(member.pool(), member)).collect(Collectors.toSet());
        this.countedWithOriginal = watched.stream()
                .filter(member -> servers.contains(server(sources.getOrDefault(member.pool(), ""), member)))
                .collect(Collectors.toSet());
        this.countedPools = pools.stream()
                .filter(pool -> pool.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT)
                .map(Pool::getName)
                .collect(Collectors.toSet());
    }

    /** Identifies a member in a pool whatever its port. */
    private static MemberPath server(String pool, MemberPath member) {
        return new MemberPath(pool, member.member().replaceFirst(":[0-9]+$", ""));
    }

    /** Returns true once a count can no longer predate the drain. */
    public boolean isSettled() {
        return since(startNanos).compareTo(COUNT_AGE_MAX) >= 0;
    }

    /** Distrusts the counts from before this moment, because the members could get new connections until now. */
    public void restart() {
        startNanos = nanoTime.getAsLong();
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(nanoTime.getAsLong() - nanos);
    }

    /** Reads the current state. */
    public Sample sample() {
        boolean settled = isSettled();
        long open = 0;
        List<String> uncounted = new ArrayList<>();
        for (String pool : watched.stream().map(MemberPath::pool).distinct().toList()) {
            OpenCount count = countedPools.contains(pool) ? count(pool) : new OpenCount(0, false);
            open += count.connections();
            if (!count.complete()) {
                uncounted.add(pool);
            }
        }
        String counted = "%s open connection%s".formatted(open == 0 ? "no" : open, open == 1 ? "" : "s");
        if (uncounted.isEmpty()) {
            // A quiet period must not span exact samples.
            packets = -1;
            return new Sample(open == 0 && settled, true, "%s has %s".formatted(subject, counted));
        }
        Sample other = sampleCounters(uncounted);
        return open == 0 ? other : new Sample(false, false, "%s has at least %s".formatted(subject, counted));
    }

    /** The open connections that the nodes have reported. Each node reports only its share. */
    private record OpenCount(long connections, boolean complete) {}

    /** Returns the open connections of the watched members of a pool. */
    private OpenCount count(String pool) {
        List<MemberPath> members =
                watched.stream().filter(member -> member.pool().equals(pool)).toList();
        // A deleted member leaves the list with its last connection, and a request for its name would then fail.
        boolean deleted = watched.stream().anyMatch(MemberPath::isAddress);
        var request = ListMembersRequest.newBuilder()
                .setPool(pool)
                .setName(members.size() == 1 && !deleted ? members.getFirst().member() : "")
                .setIncludeDeleted(deleted)
                .setIncludeTraffic(true);
        ListMembersResponse response = cluster.readAll(PagedList.members(request.build()));
        List<MemberStatus> found = Stream.concat(
                        response.getMembersList().stream().filter(status -> {
                            var path = new MemberPath(pool, status.getMember().getName());
                            return watched.contains(path) && !countedWithOriginal.contains(path);
                        }),
                        response.getDeletedMembersList().stream()
                                .filter(status -> status.getMember().getPool().equals(pool))
                                .filter(status -> {
                                    var path = new MemberPath(
                                            pool, status.getMember().getAddress());
                                    return watched.contains(path) && !countedWithOriginal.contains(path);
                                }))
                .toList();
        return new OpenCount(
                found.stream()
                        .mapToLong(status -> status.getTraffic().getOpenConnections())
                        .sum(),
                response.getTrafficSource().getMissingNodesCount() == 0
                        && found.stream().allMatch(status -> status.getTraffic().hasOpenConnections()));
    }

    private Sample sampleCounters(List<String> pools) {
        List<NodeCounters> nodes = pools.stream()
                .map(pool -> GetCountersRequest.newBuilder().setPool(pool).build())
                .flatMap(request -> cluster.read(stub -> stub.getCounters(request)).getNodesList().stream())
                .filter(node -> !node.getNode().isEmpty())
                .toList();
        List<MemberCounters> counters = memberCounters(nodes, watched);
        List<Count> sent = counters.stream().map(MemberCounters::getForwarded).toList();
        long now = counters.stream()
                .mapToLong(
                        of -> of.getForwarded().getPackets() + of.getReturned().getPackets())
                .sum();
        // Counters show nothing of the time since their switch was read. A switch that stays unreadable must not block.
        Duration age = Duration.ofMillis(Math.min(
                nodes.stream().mapToLong(NodeCounters::getAgeMillis).max().orElse(0), COUNTER_AGE_MAX.toMillis()));
        String open = describeConnections(nodes, watched);
        Duration needed = open.isEmpty() ? quiet : quiet.multipliedBy(OPEN_QUIET_FACTOR);
        if (now != packets) {
            lastPacketNanos = nanoTime.getAsLong();
            packets = now;
        } else if (since(lastPacketNanos).minus(age).compareTo(needed) >= 0
                && since(startNanos).compareTo(age) >= 0) {
            return new Sample(
                    true,
                    false,
                    "%s has received no packets for %d s%s"
                            .formatted(subject, needed.toSeconds(), unreachableNote(nodes)));
        }
        return new Sample(
                false, false, "%s %s%s".formatted(subject, open, describeTraffic(sent, since(lastPacketNanos))));
    }

    /** Returns the start of a message, with the connections that have had packets since the drain; empty if there are none. */
    private static String describeConnections(List<NodeCounters> nodes, Set<MemberPath> watched) {
        SortedMap<String, Long> byNode = new TreeMap<>();
        Set<List<Object>> seen = new HashSet<>();
        nodes.forEach(node -> node.getLeavingList().stream()
                .filter(of -> watched.contains(new MemberPath(of.getPool(), of.getMember()))
                        && of.getConnections() > 0
                        && seen.add(List.of(node.getNode(), of.getMemberId())))
                .forEach(of -> byNode.merge(node.getNode(), of.getConnections(), Long::sum)));
        long connections = byNode.values().stream().mapToLong(Long::longValue).sum();
        return connections == 0
                ? ""
                : "has %d connection%s on %d node%s and "
                        .formatted(
                                connections, connections == 1 ? "" : "s", byNode.size(), byNode.size() == 1 ? "" : "s");
    }

    private static String describeTraffic(List<Count> sent, Duration silence) {
        return silence.compareTo(COUNTER_PERIOD) > 0
                ? "has been idle for %d s".formatted(silence.toSeconds())
                : "receives %.0f packets/s"
                        .formatted(sent.stream()
                                .mapToDouble(Count::getPacketsPerSecond)
                                .sum());
    }

    private static List<MemberCounters> memberCounters(List<NodeCounters> nodes, Set<MemberPath> watched) {
        // The counters of a port pool come under its own name, and again under that of its service.
        Set<List<Object>> seen = new HashSet<>();
        return nodes.stream()
                .flatMap(node -> node.getMembersList().stream()
                        .filter(of -> watched.contains(new MemberPath(of.getPool(), of.getMember()))
                                && seen.add(List.of(node.getNode(), of.getListenerId(), of.getMemberId()))))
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
