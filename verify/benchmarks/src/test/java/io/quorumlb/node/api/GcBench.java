package io.quorumlb.node.api;

import com.sun.management.OperatingSystemMXBean;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.Site;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Runs a node with 500 pools of 20 members under writes and long lists. {@code bench-gc} starts it once per collector.
 */
final class GcBench {
    private static final int POOLS = 500;
    private static final int MEMBERS = 20;
    private static final int SLOTS = 256;
    private static final Duration BUILT = Duration.ofMinutes(15);
    private static final int WRITES_PER_LIST = 10;

    private GcBench() {}

    /** Takes the number of writes and prints the CPU time and memory used. */
    public static void main(String[] arguments) throws Exception {
        int writes = Integer.parseInt(arguments[0]);
        try (StandaloneNode node = StandaloneNode.leading()) {
            node.hear(new Leadership.Leading(1));
            var _ = node.api()
                    .withDeadlineAfter(BUILT.toSeconds(), TimeUnit.SECONDS)
                    .apply(ApplyRequest.newBuilder().setSite(manifest()).build());
            boolean built = node.watch.await(GcBench::isBuilt, BUILT);
            printUsage(built ? "built" : "not built");
            for (int i = 0; i < writes; i++) {
                long revision = node.api()
                        .withDeadlineAfter(10, TimeUnit.MINUTES)
                        .setMemberWeight(SetMemberWeightRequest.newBuilder()
                                .setPool("p" + i % POOLS)
                                .setMember("m" + i % MEMBERS)
                                .setWeight(50)
                                .build())
                        .getRevision();
                if (i % WRITES_PER_LIST == 0) {
                    boolean _ = node.watch.await(state -> state.cluster().revision() >= revision, BUILT);
                    var _ = node.api()
                            .withDeadlineAfter(10, TimeUnit.MINUTES)
                            .listMembers(ListMembersRequest.getDefaultInstance());
                }
            }
            printUsage("written");
        }
        System.exit(0);
    }

    private static boolean isBuilt(NodeState state) {
        var pools = state.cluster().model().pools().keySet();
        return pools.size() == POOLS
                && pools.stream()
                        .allMatch(pool -> state.cluster().generation(pool).stream()
                                .anyMatch(generation -> generation.members().size() == MEMBERS));
    }

    private static Site manifest() {
        var manifest =
                Site.newBuilder().addSegments(Segment.newBuilder().setName("p2").setPrefix("10.20.0.0/16"));
        for (int pool = 0; pool < POOLS; pool++) {
            manifest.addPools(Pool.newBuilder()
                    .setName("p" + pool)
                    .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V2)
                    .setSlots(SLOTS)
                    .setMonitor(HealthMonitor.newBuilder()
                            .setType(MonitorType.MONITOR_TYPE_TCP)
                            .setIntervalMillis(60_000)
                            .setTimeoutMillis(1_000)
                            .setRise(1)
                            .setFall(3)));
            manifest.addListeners(Listener.newBuilder()
                    .setName("l" + pool)
                    .setPool("p" + pool)
                    .setVip("10.99.%d.%d".formatted(pool / 250, pool % 250 + 1))
                    .setProtocol(Protocol.PROTOCOL_TCP)
                    .setPort(80));
            for (int member = 0; member < MEMBERS; member++) {
                int host = 1000 + pool * MEMBERS + member;
                manifest.addMembers(Member.newBuilder()
                        .setName("m" + member)
                        .setPool("p" + pool)
                        .setSegment("p2")
                        .setAddress("10.20.%d.%d:8080".formatted(host >> 8, host & 255))
                        .setStaticMac("02:00:00:00:%02x:%02x".formatted(host >> 8, host & 255))
                        .setWeight(100));
            }
        }
        return manifest.build();
    }

    private static void printUsage(String phase) throws Exception {
        var process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        String memory = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("VmRSS") || line.startsWith("VmHWM"))
                .map(line -> line.replaceAll("\\s+", " "))
                .toList()
                .toString();
        System.out.printf(
                "%s: %.1f s, CPU %.1f s, %s%n",
                phase,
                ManagementFactory.getRuntimeMXBean().getUptime() / 1e3,
                process.getProcessCpuTime() / 1e9,
                memory);
    }
}
