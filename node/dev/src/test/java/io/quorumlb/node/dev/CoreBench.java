package io.quorumlb.node.dev;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.core.install.RebuildAudit;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.simulated.log.EventQueue;
import io.quorumlb.simulated.log.LogSettings;
import io.quorumlb.simulated.log.SimulatedLog;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import jdk.jfr.Recording;

/**
 * Measures the CPU time and allocation of three cores, their state machines and their state digests, as the mean per
 * node. All run on one thread in virtual time, in which computing takes no time. Run by {@code bench-core}.
 */
public final class CoreBench {
    private static final int POOL_SIZE = 20;
    private static final int NODES = 3;
    private static final int INTERVAL_MILLIS = Integer.getInteger("interval", 120_000);
    private static final int WRITES = Integer.getInteger("writes", 60);
    private static final int IDLE_SECONDS = Integer.getInteger("idle", 20);
    private static final boolean SOURCE_NAT = Boolean.getBoolean("sourceNat");
    private static final int HOSTS = Integer.getInteger("hosts", 2);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private record Cost(double seconds, double cpuMillis, double kilobytes, double steps, long generations) {}

    private final EventQueue time = new EventQueue();
    private final BenchNode.Usage usage = new BenchNode.Usage();
    private final SortedMap<NodeId, BenchNode> nodes = new TreeMap<>();
    private final int members;
    private final int pools;
    private int writes;

    private CoreBench(int members) {
        this.members = members;
        pools = Math.ceilDiv(members, POOL_SIZE);
        SortedSet<NodeId> ids = new TreeSet<>();
        IntStream.rangeClosed(1, NODES).forEach(number -> ids.add(new NodeId("n" + number)));
        var logs = new SimulatedLog(
                ids,
                1,
                time,
                (_, _) -> Optional.of(Duration.ofNanos(200_000)),
                LogSettings.defaults()
                        .withApplier((state, command) -> usage.measure(() -> StateMachine.apply(state, command))));
        ids.forEach(id -> nodes.put(
                id,
                new BenchNode(
                        id,
                        ids,
                        logs,
                        time,
                        usage,
                        (to, event) -> Objects.requireNonNull(nodes.get(to)).deliver(event))));
        time.run(Duration.ofSeconds(10));
    }

    /** Measures each of the given numbers of members. */
    public static void main(String[] sizes) throws IOException {
        var warmUp = new CoreBench(200);
        warmUp.apply(warmUp.manifest());
        warmUp.writeSingly(Integer.getInteger("warm", 150));
        for (String size : sizes) {
            new CoreBench(Integer.parseInt(size)).run();
        }
    }

    private void run() throws IOException {
        Command manifest = manifest();
        Cost apply = measure("apply", () -> apply(manifest));
        System.out.printf(
                "%d members%n  apply to verified %8.0f ms CPU %8.0f kB, %.1f virtual s, %d generations%n",
                members, apply.cpuMillis(), apply.kilobytes(), apply.seconds(), apply.generations());
        System.out.printf(
                "                    %.0f steps, %d bundles, %d flow changes, %d gossip messages, %d log lines%n",
                apply.steps(),
                usage.bundles / NODES,
                usage.flowChanges / NODES,
                usage.gossipMessages / NODES,
                usage.logLines / NODES);
        time.run(Duration.ofSeconds(15));
        Cost idle = measure("idle", () -> time.run(Duration.ofSeconds(IDLE_SECONDS)));
        System.out.printf(
                "  idle, per second  %8.2f ms CPU %8.0f kB, %.0f steps%n",
                idle.cpuMillis() / idle.seconds(), idle.kilobytes() / idle.seconds(), idle.steps() / idle.seconds());
        List<Duration> latencies = new ArrayList<>();
        Cost single = measure("write", () -> latencies.addAll(writeSingly(WRITES)));
        System.out.printf(
                "  single write      %s, verified after %d virtual ms (median)%n",
                perWrite(single, idle, WRITES), latencies.get(WRITES / 2).toMillis());
        Cost steady = measure("load", () -> writeSteadily(4 * WRITES));
        System.out.printf(
                "  write at 50/s     %s, %d generations for %d writes%n",
                perWrite(steady, idle, 4 * WRITES), steady.generations(), 4 * WRITES);
        Cost rebuild = measure("rebuild", () -> nodes.values().forEach(this::rebuild));
        System.out.printf(
                "  full rebuild      %8.2f ms CPU %8.0f kB outside the loop, %d flows%n",
                rebuild.cpuMillis(),
                rebuild.kilobytes(),
                leader().state.datapath().snapshot().orElseThrow().own().size());
        ManagementFactory.getMemoryMXBean().gc();
        System.out.printf(
                "  live heap         %8d MB for all nodes and their simulated switches%n",
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1_000_000);
        if (!leader().state.defectsInEffect().isEmpty()) {
            throw new IllegalStateException(leader().state.defectsInEffect().toString());
        }
    }

    private void rebuild(BenchNode node) {
        usage.measure(() -> RebuildAudit.compare(node.state)).ifPresent(found -> {
            throw new IllegalStateException(found.difference());
        });
    }

    /** Subtracts what an idle node uses in the same time. */
    private static String perWrite(Cost cost, Cost idle, int count) {
        double share = cost.seconds() / idle.seconds();
        return "%8.2f ms CPU %8.0f kB"
                .formatted(
                        (cost.cpuMillis() - share * idle.cpuMillis()) / count,
                        (cost.kilobytes() - share * idle.kilobytes()) / count);
    }

    private Cost measure(String phase, Runnable work) throws IOException {
        usage.cpuNanos = 0;
        usage.bytes = 0;
        usage.bundles = 0;
        usage.flowChanges = 0;
        usage.gossipMessages = 0;
        usage.logLines = 0;
        long start = time.nowNanos();
        long steps = leader().steps;
        long generations = generations();
        String profiles = System.getProperty("profiles");
        if (profiles == null) {
            work.run();
        } else {
            try (var recording = new Recording()) {
                recording.enable("jdk.CPUTimeSample").with("throttle", "1ms").withStackTrace();
                recording.start();
                work.run();
                recording.dump(Path.of(profiles, "%s-%d.jfr".formatted(phase, members)));
            }
        }
        return new Cost(
                (time.nowNanos() - start) / 1e9,
                usage.cpuNanos / 1e6 / NODES,
                usage.bytes / 1e3 / NODES,
                (double) (leader().steps - steps),
                generations() - generations);
    }

    private long generations() {
        ClusterState cluster = leader().state.cluster();
        return cluster.model().pools().keySet().stream()
                .mapToLong(cluster::generationNumber)
                .sum();
    }

    /** Returns the configuration of {@code bench-api}. */
    private Command manifest() throws IOException {
        List<Command> edits = new ArrayList<>();
        String gateways = IntStream.rangeClosed(1, SOURCE_NAT ? NODES : 0)
                .mapToObj(node -> "{node: 'n%d', address: '10.20.255.%d'}".formatted(node, node))
                .collect(Collectors.joining(", "));
        String segment = "{segment: {name: 's', prefix: '10.20.0.0/16', gateways: [%s]}}".formatted(gateways);
        edits.add(Commands.of(parse(CreateSegmentRequest.newBuilder(), segment).build()));
        for (int pool = 0; pool < pools; pool++) {
            String monitor = "{type: 'MONITOR_TYPE_TCP', intervalMillis: %d, timeoutMillis: %d, rise: 1, fall: 3}"
                    .formatted(INTERVAL_MILLIS, Math.min(5000, INTERVAL_MILLIS / 2));
            String json = "{pool: {name: 'p%d', slots: 256, monitor: %s%s}}"
                    .formatted(pool, monitor, SOURCE_NAT ? ", forwarding: 'FORWARDING_SOURCE_NAT'" : "");
            edits.add(Commands.of(parse(CreatePoolRequest.newBuilder(), json).build(), ClusterState.empty()));
        }
        for (int member = 0; member < members; member++) {
            int host = member % HOSTS;
            String address = "10.20.%d.%d:%d".formatted(host / 200, 2 + host % 200, 10_000 + member / HOSTS);
            String json =
                    "{member: {name: 'm%d', pool: 'p%d', segment: 's', address: '%s', admin: 'ADMIN_STATE_ENABLED'}}"
                            .formatted(member % POOL_SIZE, member / POOL_SIZE, address);
            edits.add(Commands.of(parse(CreateMemberRequest.newBuilder(), json).build()));
        }
        for (int pool = 0; Boolean.getBoolean("listeners") && pool < pools; pool++) {
            String json =
                    "{listener: {name: 'l%d', vip: '10.99.0.10', protocol: 'PROTOCOL_TCP', port: %d, pool: 'p%d'}}"
                            .formatted(pool, 1000 + pool, pool);
            edits.add(
                    Commands.of(parse(CreateListenerRequest.newBuilder(), json).build(), leader().state));
        }
        return new Command.Batch(edits.stream().map(Command.Edit.class::cast).toList());
    }

    private static <B extends Message.Builder> B parse(B request, String json) throws IOException {
        JsonFormat.parser().merge(json, request);
        return request;
    }

    private void apply(Command manifest) {
        commit(manifest);
        Model model = leader().state.cluster().model();
        for (int pool : model.pools().keySet()) {
            await(
                    Duration.ofMillis(100),
                    () -> leader().state
                                    .cluster()
                                    .generation(pool)
                                    .filter(generation -> generation.eligible().size()
                                            == model.membersOf(pool).size())
                                    .isPresent()
                            && verified(pool));
        }
    }

    /** Returns the sorted latencies. The pauses keep each pool's generation interval from delaying a write. */
    private List<Duration> writeSingly(int count) {
        List<Duration> latencies = new ArrayList<>();
        List<Integer> ids = List.copyOf(leader().state.cluster().model().pools().keySet());
        for (int i = 0; i < count; i++) {
            time.run(Duration.ofMillis(Math.max(150, 1200 / pools) + i * 37L % 100));
            long start = time.nowNanos();
            commit(nextWrite());
            await(Duration.ofMillis(2), () -> verified(ids.get(writes % pools)));
            latencies.add(Duration.ofNanos(time.nowNanos() - start));
        }
        Collections.sort(latencies);
        return latencies;
    }

    private void writeSteadily(int count) {
        for (int i = 0; i < count; i++) {
            var _ = leader().log.propose(nextWrite());
            time.run(Duration.ofMillis(20));
        }
        time.run(Duration.ofMillis(1500));
    }

    private Command nextWrite() {
        writes++;
        int pool = writes % pools;
        int size = Math.min(POOL_SIZE, members - pool * POOL_SIZE);
        return MemberCommands.of(SetMemberWeightRequest.newBuilder()
                .setPool("p" + pool)
                .setMember("m" + writes / pools % size)
                .setWeight(30 + writes % 61)
                .build());
    }

    private void commit(Command command) {
        long before = leader().state.cluster().revision();
        var outcome = leader().log.propose(command);
        await(Duration.ofMillis(1), outcome::isDone);
        time.run(Duration.ofMillis(1));
        if (leader().state.cluster().revision() == before) {
            throw new IllegalStateException("the write changed nothing: " + outcome.join());
        }
    }

    private boolean verified(int pool) {
        NodeState state = leader().state;
        MonotonicTime now = leader().now();
        return GenerationVerifications.of(state, pool, state.cluster().generationNumber(pool), 0, now)
                        .complete()
                && GenerationVerifications.settled(state, pool, state.cluster().revision(), now);
    }

    private void await(Duration poll, BooleanSupplier condition) {
        long deadline = time.nowNanos() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (time.nowNanos() > deadline) {
                throw new IllegalStateException("the cluster did not settle within " + TIMEOUT);
            }
            time.run(poll);
        }
    }

    private BenchNode leader() {
        return nodes.values().stream()
                .filter(node -> node.state.leadership() instanceof Leadership.Leading)
                .findFirst()
                .orElseThrow();
    }
}
