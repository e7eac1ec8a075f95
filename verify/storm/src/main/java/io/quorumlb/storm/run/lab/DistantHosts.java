package io.quorumlb.storm.run.lab;

import io.quorumlb.storm.run.plan.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs {@code chaos/storm_distance.py} in the lab's client and members, which delays the packets of distant connections. */
public final class DistantHosts implements AutoCloseable {
    /** The first DSCP values with which {@code chaos/storm_traffic.py} selects the distant end. */
    private static final int CLIENT_DSCP = 1;

    private static final int MEMBER_DSCP = 21;

    private final List<Process> processes = new ArrayList<>();

    private DistantHosts() {}

    /**
     * Returns once all hosts delay their packets.
     *
     * @throws IllegalStateException with the program's output, if it fails on a host
     */
    public static DistantHosts start(Shell shell, Path checkout, long seed) {
        var hosts = new DistantHosts();
        try {
            String program = Files.readString(checkout.resolve("chaos/storm_distance.py"));
            hosts.start(shell, program, "client", seed, CLIENT_DSCP);
            for (String member : Layout.MEMBERS) {
                hosts.start(shell, program, member, seed, MEMBER_DSCP);
            }
            return hosts;
        } catch (IOException e) {
            hosts.close();
            throw new UncheckedIOException("cannot delay the packets of distant connections", e);
        }
    }

    private void start(Shell shell, String program, String host, long seed, int dscp) throws IOException {
        Process process = shell.start(List.of(
                "docker",
                "exec",
                "-i",
                "quorumlb-" + host,
                "python3",
                "-c",
                program,
                host + seed,
                Integer.toString(dscp)));
        processes.add(process);
        var output = process.inputReader(StandardCharsets.UTF_8);
        String first = output.readLine();
        if (!"started".equals(first)) {
            close();
            throw new IllegalStateException("%s cannot delay its packets: %s%n%s"
                    .formatted(host, first, output.lines().collect(Collectors.joining("\n"))));
        }
    }

    /** Ends the programs, which restore their hosts. */
    @Override
    public void close() {
        processes.forEach(Traffic::closeInput);
        processes.forEach(process -> process.onExit().join());
    }
}
