package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static io.quorumlb.kube.reconcile.Specs.tcp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Measures one change, from the inventory's update to the fixed point. The controller's thread indexes, plans, writes to
 * quorumlb and reads its watch. Requests to Kubernetes are counted, not sent. The rest of the process is the dev cluster.
 */
public final class ReconcileBench {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int WARM_UP = 100;
    private static final int ROUNDS = 15;

    private record Sample(long cpuNanos, long bytes, int steps, long processNanos) {}

    private final Scenario scenario;
    private final Map<String, List<Sample>> samples = new LinkedHashMap<>();
    private int services;

    private ReconcileBench(QuorumlbClient client) {
        scenario = new Scenario(client, Scenario.settings("routed=10.99.0.0/16", "lan=10.60.0.100"));
    }

    /** Takes the numbers of Services, in ascending order. */
    public static void main(String[] sizes) throws IOException, InterruptedException {
        var cluster = new TestCluster(25_690);
        try (QuorumlbClient client = cluster.only(1).build()) {
            var bench = new ReconcileBench(client);
            bench.scenario.apply("first", spec());
            bench.run(WARM_UP);
            System.out.println("services  change          CPU ms  allocated kB  steps  with the dev cluster, CPU ms");
            for (String size : sizes) {
                bench.growTo(Integer.parseInt(size));
                bench.run(ROUNDS);
                bench.samples.forEach(bench::print);
            }
        } finally {
            cluster.stop();
        }
    }

    /** Commits the planned objects of all new Services as one write, which keeps the setup short. */
    private void growTo(int size) {
        Site.Builder site = Site.newBuilder();
        while (services < size) {
            services++;
            ServiceId id = Scenario.id("s" + services);
            ServiceSpec spec = spec().addresses("10.99.%d.%d".formatted(services / 256, services % 256))
                    .build();
            scenario.store(new KubeService(id, id.name(), "", false, true, Optional.of(spec), PublishedStatus.NONE));
            site.mergeFrom(
                    ((Step.Upsert) Reconciler.next(scenario.inventory, new Key.OfService(id), scenario.now)).objects());
        }
        scenario.operatorApplies(site.build());
        assertTrue(scenario.run(10 * size));
    }

    private void run(int rounds) {
        samples.clear();
        for (int round = 0; round < rounds; round++) {
            measure("create Service", () -> scenario.put("web", spec()));
            measure("add port", () -> scenario.put("web", spec().ports(tcp(80), tcp(443))));
            measure("delete Service", () -> scenario.delete("web"));
            measure("add Node", () -> scenario.node("c", "10.60.1.3"));
            scenario.removeNode("c");
            scenario.settle();
            scenario.advance(Scenario.DRAIN);
        }
        assertEquals(List.of(), scenario.rejections);
    }

    private void measure(String name, Runnable change) {
        scenario.steps.clear();
        long process = processNanos();
        long bytes = THREADS.getCurrentThreadAllocatedBytes();
        long cpu = THREADS.getCurrentThreadCpuTime();
        change.run();
        scenario.settle();
        var sample = new Sample(
                THREADS.getCurrentThreadCpuTime() - cpu,
                THREADS.getCurrentThreadAllocatedBytes() - bytes,
                scenario.steps.size(),
                processNanos() - process);
        samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(sample);
    }

    private void print(String name, List<Sample> all) {
        System.out.printf(
                Locale.ROOT,
                "%8d  %-14s  %6.2f  %12d  %5d  %5d%n",
                services,
                name,
                median(all.stream().mapToLong(Sample::cpuNanos)) / 1e6,
                median(all.stream().mapToLong(Sample::bytes)) / 1000,
                median(all.stream().mapToLong(Sample::steps)),
                median(all.stream().mapToLong(Sample::processNanos)) / 1_000_000);
    }

    private static long median(LongStream values) {
        return values.sorted().toArray()[ROUNDS / 2];
    }

    private static long processNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
