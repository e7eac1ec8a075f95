package io.quorumlb.verify.cluster;

import io.quorumlb.ovs.testbed.LabScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.ObjectMapper;

/** Measures how long a failed member still receives new connections, as seen by the client. */
final class DetectionBench implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String MEMBER = "be1";
    private static final String FAULT_SECONDS = "5";
    private static final int USAGE = 64;

    /** Each fault starts at a random point of the one-second probe interval. */
    private static final int PHASE_MILLIS = 1000;

    private final Lab lab = Lab.running();
    private final Random random = new Random(1);

    /** The failure modes of a member. */
    private enum Fault {
        KILLED("kill-member"),
        FROZEN("pause-member"),
        UNPLUGGED("unplug-member");

        private final String script;

        Fault(String script) {
            this.script = script;
        }
    }

    /**
     * Runs {@code verify/benchmarks/bench-detection}.
     *
     * @param arguments {@code --times N --json}
     */
    public static void main(String[] arguments) {
        int times = 20;
        boolean json = false;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].equals("--json")) {
                json = true;
            } else if (arguments[i].equals("--times")
                    && i + 1 < arguments.length
                    && arguments[i + 1].matches("[1-9][0-9]{0,3}")) {
                times = Integer.parseInt(arguments[++i]);
            } else {
                System.err.println("bench-detection: invalid argument '" + arguments[i]
                        + "'; usage: bench-detection [--times 1..9999] [--json]");
                System.exit(USAGE);
            }
        }
        List<Samples> all = new ArrayList<>();
        try (var detections = new DetectionBench()) {
            for (Fault fault : Fault.values()) {
                all.add(detections.measure(fault, times));
            }
        }
        print(all, json);
    }

    private Samples measure(Fault fault, int times) {
        List<Duration> spans = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            lab.awaitConverged(Lab.ALL, LIMIT);
            var traffic = lab.startTraffic("--rate", "500", "--seconds", "6.5", "--timeout", "1");
            LockSupport.parkNanos(
                    Duration.ofMillis(500 + random.nextInt(PHASE_MILLIS)).toNanos());
            LabScript.run("chaos/" + fault.script, MEMBER, FAULT_SECONDS);
            Traffic seen = traffic.join();
            spans.add(seen.lostFor());
            System.err.printf(
                    "%s %d of %d: lost for %d ms; %s%n",
                    name(fault), i + 1, times, seen.lostFor().toMillis(), seen);
        }
        lab.awaitConverged(Lab.ALL, LIMIT);
        return new Samples(name(fault), spans);
    }

    private static String name(Fault fault) {
        return fault.name().toLowerCase(Locale.ROOT);
    }

    private static void print(List<Samples> all, boolean json) {
        if (json) {
            System.out.println(new ObjectMapper()
                    .writeValueAsString(all.stream()
                            .map(samples -> new TreeMap<>(Map.of(
                                    "name", samples.name(),
                                    "count", samples.times().size(),
                                    "medianMillis", samples.millis(0.5),
                                    "leastMillis", samples.millis(0),
                                    "mostMillis", samples.worst())))
                            .toList()));
            return;
        }
        System.out.println("milliseconds from the first to the last new connection sent to a failed member");
        System.out.printf("%-12s %5s %9s %9s %9s%n", "member", "n", "median", "min", "max");
        for (Samples samples : all) {
            System.out.printf(
                    Locale.ROOT,
                    "%-12s %5d %9.0f %9.0f %9.0f%n",
                    samples.name(),
                    samples.times().size(),
                    samples.millis(0.5),
                    samples.millis(0),
                    samples.worst());
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
