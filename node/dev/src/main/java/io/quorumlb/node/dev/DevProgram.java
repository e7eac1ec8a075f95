package io.quorumlb.node.dev;

import io.quorumlb.node.core.state.NodeState;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Implements {@code lbnode dev}, which runs a cluster until Ctrl-C. */
public final class DevProgram {
    /** How to call it, and what for. */
    public static final String USAGE = """
            usage: lbnode dev [--log] [--port N] [--empty]
            Runs a cluster of three nodes in one process, on simulated switches and on loopback only, to write clients against.
              --port N   use the ports from N on (default 7400), so that several run side by side
              --empty    begin without the example site
              --log      show what the nodes log
            'lbctl dev' has its parts fail and heal. Nothing is kept when it ends: 'lbctl export' saves a site.""";

    private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(10);

    private DevProgram() {}

    /**
     * Runs a cluster until the thread is interrupted.
     *
     * @param arguments those after {@code dev}
     * @throws IOException if it cannot start; the message is one sentence for people
     * @throws IllegalArgumentException if the arguments are wrong
     */
    public static void run(List<String> arguments, PrintStream out) throws IOException, InterruptedException {
        DevOptions options;
        try {
            options = DevOptions.parse(arguments);
        } catch (DevOptions.WrongUsage e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        requireFree(options.ports());
        out.println("starting three nodes ...");
        try (DevCluster cluster = DevCluster.start(options.ports())) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "dev-end"));
            var wait = new StartupWait(out, NOTICE_INTERVAL);
            wait.until("the nodes", () -> cluster.await(NodeState::ready, Duration.ofSeconds(1)));
            if (options.start() == DevOptions.Start.EXAMPLE) {
                ExampleManifest.apply(options.ports().api(1), wait);
            }
            out.println(welcome(options));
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

    private static String welcome(DevOptions options) {
        DevPorts ports = options.ports();
        String endpoints = IntStream.rangeClosed(1, DevPorts.NODES)
                .mapToObj(node -> "http://127.0.0.1:" + ports.json(node))
                .collect(Collectors.joining(","));
        String example = options.start() == DevOptions.Start.EXAMPLE ? """

                lbctl status                     whose clients are served
                lbctl dev fail member web/be1    then 'lbctl dev heal'; nodes fail as well: 'lbctl help dev fail'
            """ : "";
        return """

            Three nodes run. For lbctl, in another terminal:

                export LBCTL_ENDPOINTS=%s
            %s
            gRPC 127.0.0.1:%d, JSON and page http://127.0.0.1:%d, metrics http://127.0.0.1:%d/metrics; of n2 and n3 10 and 20 higher.
            Ctrl-C ends it, and nothing is kept.""".formatted(endpoints, example, ports.api(1), ports.json(1), ports.http(1));
    }
}
