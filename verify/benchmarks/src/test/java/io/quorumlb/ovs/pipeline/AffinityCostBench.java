package io.quorumlb.ovs.pipeline;

import static io.quorumlb.ovs.testbed.AffinityFixture.PORT;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.install.ClientSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.AffinityFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures what a new client with one short connection costs three nodes with source NAT. Node 1 carries all connections.
 * The controllers run in this process and call each other directly, so gRPC is not included.
 */
public final class AffinityCostBench {
    private static final IpFamily FAMILY = IpFamily.IPV4;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Long enough for a lease, and for the datapath's flows to reach their steady number. */
    private static final int WARM_UP_SECONDS = 10;

    private static final int SECONDS = 20;
    private static final int DNS = 53;

    private enum Variant {
        NO_AFFINITY,
        /** A UDP listener on port 53 rules out the lease. */
        SWITCH_LEARNS,
        CONTROLLER_RECORDS
    }

    private final FlatNetwork network;
    private int runs;

    private AffinityCostBench(FlatNetwork network) {
        this.network = network;
    }

    /** Prints a Markdown table. The arguments are the offered rates of new clients per second, at most 2,000. Needs root. */
    public static void main(String[] rates) throws IOException, DatapathException {
        Path directory = Files.createTempDirectory("quorumlb-affinity");
        try (var network = new FlatNetwork(directory, 3)) {
            AffinityFixture.prepare(network);
            var bench = new AffinityCostBench(network);
            System.out.println(
                    "| Clients | Per second | Carrying switch, µs | Each other switch, µs | All controllers, µs"
                            + " | Upcalls, all nodes | Megaflows, all nodes | Recorded |\n|---|---|---|---|---|---|---|---|");
            for (String rate : rates) {
                for (Variant variant : Variant.values()) {
                    bench.measure(variant, Integer.parseInt(rate));
                }
            }
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void measure(Variant variant, int rate) throws DatapathException {
        int pool = ++runs;
        IpAddress vip = FlatFixture.vip(FAMILY, pool);
        List<Thread> sweepers = new ArrayList<>();
        for (FlatNode node : network.nodes()) {
            SwitchIntent intent = AffinityFixture.intent(
                    node.number(), vip, variant == Variant.SWITCH_LEARNS ? DNS : PORT, pool(pool, variant));
            node.install(intent);
            node.ovs().appctl("dpctl/flush-conntrack");
            node.ovs().appctl("revalidator/purge");
            ConnectionTable table = node.datapath().connections();
            sweepers.add(Thread.ofPlatform().daemon().start(() -> sweep(table, intent)));
        }
        network.router().steer(vip, 1);
        int early = visit(vip, 1, rate, WARM_UP_SECONDS);
        long[] before = counters();
        long start = System.nanoTime();
        int clients = visit(vip, 1 + early, rate, SECONDS);
        double seconds = (System.nanoTime() - start) / 1e9;
        long[] after = counters();
        long megaflows =
                network.nodes().stream().mapToLong(AffinityFixture::megaflows).sum();
        LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
        sweepers.forEach(Thread::interrupt);
        System.out.printf(
                "| %s | %.0f | %d | %d | %d | %.2f | %d | %d of %d |%n",
                variant,
                clients / seconds,
                (after[0] - before[0]) / clients,
                (after[1] - before[1]) / clients,
                (after[2] - before[2]) / clients,
                (double) (after[3] - before[3]) / clients,
                megaflows,
                network.node(3).datapath().connections().clients(pool).size(),
                early + clients);
    }

    /** Connects from new addresses, one after the other, and returns their number. */
    private int visit(IpAddress vip, int first, int rate, int seconds) {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        int clients = 0;
        while (System.nanoTime() - end < 0) {
            clients += network.farClient()
                    .visit(AffinityFixture.client(FAMILY, first + clients), rate, rate, vip, PORT)
                    .size();
        }
        return clients;
    }

    private static ServedPool pool(int id, Variant variant) {
        ServedPool pool = FlatFixture.pool(id, Forwarding.SOURCE_NAT, FAMILY, PORT, 1, 2);
        var members = new TreeSet<Integer>();
        pool.members().forEach(member -> members.add(member.id()));
        return variant == Variant.NO_AFFINITY
                ? pool
                : pool.with(PoolTracking.IDLE.with(new ClientAffinity(TIMEOUT, members)));
    }

    private static void sweep(ConnectionTable table, SwitchIntent intent) {
        var sweeper = new ClientSweeper(table, System::nanoTime);
        try {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(sweeper.step(intent).toNanos());
            }
        } catch (DatapathException _) {
            // The run has ended.
        }
    }

    /** Returns the CPU microseconds of two switches and of this process, and the upcalls of all nodes. */
    private long[] counters() {
        return new long[] {
            network.node(1).ovs().cpuTime().toNanos() / 1000,
            network.node(2).ovs().cpuTime().toNanos() / 1000,
            ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1000,
            network.nodes().stream().mapToLong(AffinityFixture::upcalls).sum()
        };
    }
}
