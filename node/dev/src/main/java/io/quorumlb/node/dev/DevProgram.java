package io.quorumlb.node.dev;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.cli.DevMode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Implements {@code lbnode dev}, which runs a cluster until Ctrl-C. */
public final class DevProgram implements DevMode {

    private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(10);

    @Override
    public void run(Options options, PrintStream out) throws IOException, InterruptedException {
        var ports = new DevPorts(options.port());
        requireFree(ports);
        SortedSet<NodeId> witnesses = new TreeSet<>(options.witness() ? List.of(new NodeId("n3")) : List.of());
        out.println("starting three nodes ...");
        try (DevCluster cluster = DevCluster.start(ports, witnesses, options.traffic())) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "dev-end"));
            var wait = new StartupWait(out, NOTICE_INTERVAL);
            wait.until("the nodes", () -> cluster.await(DevCluster::isReady, Duration.ofSeconds(1)));
            if (options.example()) {
                ExampleManifest.apply(ports.api(1), witnesses, wait);
                for (int node = 2; node <= DevPorts.NODES; node++) {
                    ExampleManifest.awaitServed(ports.api(node), wait);
                }
                // A node is not ready again until it announces the example's VIPs.
                wait.until("the nodes", () -> cluster.await(DevCluster::isReady, Duration.ofSeconds(1)));
            }
            cluster.markStarted();
            out.println(welcome(ports, options));
            Thread.currentThread().join();
        }
    }

    private static void requireFree(DevPorts ports) throws IOException {
        OptionalInt taken = ports.firstInUse();
        if (taken.isPresent()) {
            OptionalInt free = ports.nextFreeRange();
            throw new IOException(
                    "port %d on 127.0.0.1 is in use, perhaps by another cluster: stop that process, or use other ports%s"
                            .formatted(
                                    taken.getAsInt(),
                                    free.isPresent() ? ": lbnode dev --port " + free.getAsInt() : " with --port"));
        }
    }

    private static String welcome(DevPorts ports, Options options) {
        String endpoints = IntStream.rangeClosed(1, DevPorts.NODES)
                .mapToObj(node -> "http://127.0.0.1:" + ports.json(node))
                .collect(Collectors.joining(","));
        String example = options.example() ? """

                lbctl status                     show the services and nodes
                lbctl top                        watch their simulated traffic
                lbctl dev fail member web/be1    inject a fault; 'lbctl dev heal' ends it
            """ : "";
        return """

            Three nodes are running. To use lbctl, run in another terminal:

                export LBCTL_ENDPOINTS=%s
            %s
            n1: gRPC 127.0.0.1:%d, JSON API and web UI http://127.0.0.1:%d, metrics http://127.0.0.1:%d/metrics
            The ports of n2 and n3 are 10 and 20 higher.
            Ctrl-C stops the cluster. Nothing is kept.""".formatted(endpoints, example, ports.api(1), ports.json(1), ports.http(1));
    }
}
