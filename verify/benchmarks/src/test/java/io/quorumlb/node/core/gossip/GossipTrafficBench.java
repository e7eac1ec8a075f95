package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.SlotHashing;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import io.quorumlb.node.core.FakeSwitch;
import io.quorumlb.node.core.NodeDriver;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.GossipCodec;
import io.quorumlb.node.wire.GossipParts;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GossipRequest;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures the gossip traffic and step time of three nodes with many members, both idle and while half of the members
 * fail within three seconds. Time is virtual, and every message passes through the wire codec. Arguments: the member
 * count, the pool count, and {@code lead} to make one node the leader.
 */
final class GossipTrafficBench {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration DYING = Duration.ofSeconds(3);
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    /** CPU time, so that other load on the host does not count. */
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final FakeLog log = new FakeLog();
    private final SortedMap<NodeId, NodeDriver> nodes = new TreeMap<>();
    private final List<Integer> members = new ArrayList<>();
    private MonotonicTime now = new MonotonicTime(5_000_000_000L);

    private final SortedMap<Long, Long> bytesBySecond = new TreeMap<>();
    private long bytes;
    private long messages;
    private int largest;
    private final List<Long> stepNanos = new ArrayList<>();

    private GossipTrafficBench(int memberCount, int poolCount) {
        log.load(cluster(memberCount, poolCount));
        for (NodeId id : ClusterFixture.NODES) {
            var node = new NodeDriver(id, 1_790_000_000_000L, new FakeSwitch(ClusterFixture.PORTS), log, now);
            node.answering.addAll(members);
            node.gossip = (to, message) -> send(id, to, message);
            nodes.put(id, node);
        }
    }

    private ClusterState cluster(int memberCount, int poolCount) {
        SortedMap<Integer, Segment> segments = new TreeMap<>();
        segments.put(1, new Segment(1, "p2", new IpPrefix(Ipv4Address.parse("10.20.0.0"), 16), new TreeMap<>()));
        SortedMap<Integer, Pool> pools = new TreeMap<>();
        for (int pool = 1; pool <= poolCount; pool++) {
            pools.put(pool, TestObjects.pool(pool, "pool-" + pool, HashAlgoVersion.V2, 256, MONITOR));
        }
        SortedMap<Integer, Member> all = new TreeMap<>();
        for (int i = 0; i < memberCount; i++) {
            int id = i + 1;
            members.add(id);
            MemberKey key = MemberKey.parse("10.20.%d.%d:8080".formatted(i / 250, i % 250 + 1));
            all.put(id, new Member(id, i % poolCount + 1, 1, "m" + id, key, 1, AdminState.ENABLED));
        }
        return new ClusterState(
                1,
                new Model(segments, pools, all, new TreeMap<>()),
                new ClusterState.LastIds(1, poolCount, memberCount, 0),
                IdMap.empty(),
                ClusterNodes.none(),
                new TreeMap<>(),
                IdMap.empty(),
                IdMap.empty(),
                SlotHashing.INITIAL,
                RequestCache.none(),
                Timers.none(),
                0,
                RevisionHistory.none(),
                Webhooks.NONE,
                Ownership.NONE,
                Handovers.NONE,
                List.of(),
                List.of(),
                IdMap.empty(),
                false,
                0,
                FailoverTime.DEFAULT);
    }

    private void send(NodeId from, NodeId to, GossipMessage message) {
        Caller caller =
                Caller.newBuilder().setClusterId("site").setNode(from.value()).build();
        for (GossipParts.Part part : GossipParts.of(message)) {
            GossipRequest request = part.toWire(caller, Duration.ZERO);
            messages++;
            bytes += request.getSerializedSize();
            bytesBySecond.merge(now.nanos() / 1_000_000_000L, (long) request.getSerializedSize(), Long::sum);
            largest = Math.max(largest, request.getSerializedSize());
            NodeDriver peer = nodes.get(to);
            if (peer != null) {
                peer.deliver(new NodeEvent.GossipReceived(from, GossipCodec.fromWire(request)));
            }
        }
    }

    private void tick() {
        now = now.plus(TICK);
        for (NodeDriver node : nodes.values()) {
            node.prepare(now);
            long start = THREADS.getCurrentThreadCpuTime();
            Step step = node.compute(now);
            stepNanos.add(THREADS.getCurrentThreadCpuTime() - start);
            node.finish(step, now);
            node.forget();
        }
    }

    private void run(Duration time) {
        for (MonotonicTime end = now.plus(time); !now.reached(end); ) {
            tick();
        }
    }

    private void resetCounters() {
        bytes = 0;
        bytesBySecond.clear();
        messages = 0;
        largest = 0;
        stepNanos.clear();
    }

    private void print(String what, Duration time) {
        double seconds = time.toMillis() / 1000.0 * nodes.size();
        List<Long> sorted = stepNanos.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%-40s %7.0f bytes/s (busiest second %7.0f) %5.1f messages/s, largest %6d bytes;"
                        + " step p50 %5.2f ms p99 %5.2f ms%n",
                what,
                bytes / seconds,
                bytesBySecond.values().stream().mapToLong(Long::longValue).max().orElse(0) / (double) nodes.size(),
                messages / seconds,
                largest,
                sorted.get(sorted.size() / 2) / 1e6,
                sorted.get(sorted.size() * 99 / 100) / 1e6);
    }

    /** Runs it. */
    public static void main(String[] arguments) {
        int memberCount = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10_000;
        int poolCount = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 200;
        var measurement = new GossipTrafficBench(memberCount, poolCount);
        // Nodes wait until there is a leader. A leader outside the measured nodes costs no time.
        measurement.log.elect(List.of(arguments).contains("lead") ? ClusterFixture.N1 : new NodeId("elsewhere"));
        System.out.printf(
                "%d nodes, %d members in %d pools; per node%n", ClusterFixture.NODES.size(), memberCount, poolCount);
        Duration start = Duration.ofSeconds(10);
        measurement.run(start);
        measurement.print("first 10 s", start);
        measurement.resetCounters();
        Duration rest = Duration.ofSeconds(20);
        measurement.run(rest);
        measurement.print("idle", rest);
        measurement.resetCounters();
        measurement.halfDies(new Random(1));
    }

    private void halfDies(Random random) {
        List<Integer> dying = new ArrayList<>(members);
        Collections.shuffle(dying, random);
        int ticks = (int) (DYING.toMillis() / TICK.toMillis());
        int half = dying.size() / 2;
        for (int i = 0; i < ticks; i++) {
            List<Integer> now = dying.subList(half * i / ticks, half * (i + 1) / ticks);
            nodes.values().forEach(node -> now.forEach(node.answering::remove));
            tick();
        }
        Duration rest = Duration.ofSeconds(4);
        run(rest);
        print("half of the members die within 3 s, 7 s", DYING.plus(rest));
    }
}
