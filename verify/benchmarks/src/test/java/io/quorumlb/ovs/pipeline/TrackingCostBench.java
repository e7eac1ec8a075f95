package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures the CPU time that three switches spend on a connection: untracked, with the handover flows of feature level
 * 1, and with the replicated connection table. Node 1 carries all connections. The controllers' sweep is not included.
 */
public final class TrackingCostBench {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int SLOTS = 1024;
    private static final int CONNECTIONS = 3000;
    private static final int REQUESTS = 3;
    private static final int ROUNDS = 3;
    private static final IpFamily FAMILY = IpFamily.IPV4;

    /** Until then the switch revalidates, and at last deletes, the megaflows of a connection. */
    private static final Duration MEGAFLOW_LIFETIME = Duration.ofSeconds(12);

    private enum Variant {
        UNTRACKED,

        CONNECTION_TABLE
    }

    private final FlatNetwork network;
    private int runs;

    private TrackingCostBench(FlatNetwork network) {
        this.network = network;
    }

    /** Prints a Markdown table of medians. Needs root. */
    public static void main(String[] arguments) throws IOException, DatapathException {
        Path directory = Files.createTempDirectory("quorumlb-tracking");
        try (var network = new FlatNetwork(directory, 3)) {
            for (int member = 1; member <= 2; member++) {
                DirectFixture.addVip(network.member(member).namespace(), FlatFixture.vip(FAMILY));
                network.member(member).serve(PORT);
            }
            new TrackingCostBench(network).report();
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void report() throws DatapathException {
        System.out.println(
                "| Slot function | Flows | Carrying switch, µs per connection | Each other switch, µs |\n|---|---|---|---|");
        for (SlotFunction function : List.of(SlotFunction.MULTIPATH, SlotFunction.DP_HASH)) {
            for (Variant variant : Variant.values()) {
                List<long[]> rounds = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    rounds.add(measure(function, variant));
                }
                System.out.printf("| %s | %s | %d | %d |%n", function, variant, median(rounds, 0), median(rounds, 1));
            }
        }
    }

    private static long median(List<long[]> rounds, int index) {
        return rounds.stream().mapToLong(round -> round[index]).sorted().toArray()[ROUNDS / 2];
    }

    /** Returns the microseconds per connection of nodes 1 and 2. */
    private long[] measure(SlotFunction function, Variant variant) throws DatapathException {
        runs++;
        for (FlatNode node : network.nodes()) {
            node.install(intent(node.number(), variant).withSlotFunction(function));
            node.ovs().appctl("dpctl/flush-conntrack");
        }
        network.node(1).announce(FlatFixture.vip(FAMILY));
        long[] before = cpuMicros();
        for (int i = 0; i < CONNECTIONS; i++) {
            Greeting connection = network.client().connect(FlatFixture.vip(FAMILY), PORT);
            for (int request = 0; request < REQUESTS; request++) {
                if (!network.client().echo(connection, 100).equals(FlatHost.OK)) {
                    throw new IllegalStateException("a connection broke: " + connection);
                }
            }
            network.client().finish(connection);
            network.client().reset(connection);
        }
        LockSupport.parkNanos(MEGAFLOW_LIFETIME.toNanos());
        long[] after = cpuMicros();
        return new long[] {(after[0] - before[0]) / CONNECTIONS, (after[1] - before[1]) / CONNECTIONS};
    }

    private long[] cpuMicros() {
        return network.nodes().stream()
                .mapToLong(node -> node.ovs().cpuTime().toNanos() / 1000)
                .toArray();
    }

    private SwitchIntent intent(int node, Variant variant) {
        ServedPool before =
                TrackingFixture.reweighted(FlatFixture.pool(POOL, Forwarding.DIRECT, FAMILY, PORT, 1, 2), SLOTS, 10, 0);
        ServedPool after = TrackingFixture.reweighted(before, SLOTS, 0, 10);
        ServedPool pool = switch (variant) {
            case UNTRACKED -> after;

            case CONNECTION_TABLE -> TrackingFixture.handingOver(runs, before, after);
        };
        SwitchIntent intent = FlatFixture.intent(
                node,
                List.of(TestIntents.listener(1, POOL, FlatFixture.vip(FAMILY), Traffic.port(Protocol.TCP, PORT))),
                List.of(pool));
        return variant == Variant.CONNECTION_TABLE ? intent.with(TrackingFixture.replication(node)) : intent;
    }
}
