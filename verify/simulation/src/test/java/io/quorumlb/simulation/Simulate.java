package io.quorumlb.simulation;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * The simulation's command line. {@code SEED [--nodes N] [--planted FAULT]} prints the transcript of one run, and
 * {@code --seeds COUNT [--from SEED] [--nodes N]} runs many seeds and reports the failures. {@code --minutes M} runs
 * fresh seeds for a time, and {@code --load N,...} measures the gossip and probes of clusters of these sizes.
 */
final class Simulate {
    private static final long REPORT_EVERY_NANOS = 2_000_000_000L;
    private static final int TRANSCRIPTS_MAX = 3;
    private static final int NODES_MAX = 100;

    private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    private final SortedMap<String, String> options = new TreeMap<>();

    private final SortedMap<String, Integer> seedsByEvent = new TreeMap<>();
    private final SortedMap<String, Integer> connections = new TreeMap<>();
    private long generations;
    private long acknowledged;
    private long longestConvergence;

    private Simulate() {}

    public static void main(String[] args) {
        System.exit(new Simulate().run(args));
    }

    private int run(String[] args) {
        try {
            for (int i = 0; i < args.length; i++) {
                if (args[i].startsWith("--")) {
                    options.put(args[i], args[++i]);
                } else {
                    options.put("seed", args[i]);
                }
            }
            if (options.containsKey("--load")) {
                return load();
            }
            if (options.containsKey("--minutes")) {
                return timed();
            }
            if (options.containsKey("--seeds")) {
                return many();
            }
            if (options.containsKey("seed")) {
                return one();
            }
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            System.err.println("invalid arguments: " + e.getMessage());
        }
        System.err.println(
                "usage: simulate (SEED [--clients api|dns|load|webhooks] [--transcript brief] | (--seeds COUNT | --minutes M) [--from SEED] [--reports N]) [--nodes N] [--profile any|connections|tunnels|power-loss|weights|checks|primary|witness|large] [--planted FAULT]");
        System.err.println("       simulate --load NODES,... [--voters N]");
        return 64;
    }

    private long number(String name, long otherwise) {
        return options.containsKey(name) ? Long.parseLong(options.getOrDefault(name, "")) : otherwise;
    }

    private PlantedBug planted() {
        return PlantedBug.valueOf(options.getOrDefault("--planted", PlantedBug.NOTHING.name()));
    }

    private Clients clients() {
        return switch (options.getOrDefault("--clients", "none")) {
            case "none" -> Clients.NONE;
            case "webhooks" -> WebhookReceivers::subscribe;
            case "api" -> ApiClients.random(_ -> {});
            case "load" -> LoadScenario.clients();
            case "dns" -> DnsScenario.clients();
            default -> throw new IllegalArgumentException("--clients must be none, api, dns, load or webhooks");
        };
    }

    private WorldSettings settings(long seed, int nodes) {
        return switch (options.getOrDefault("--profile", "any")) {
            case "any" -> WorldSettings.drawn(seed, nodes);
            case "connections" -> WorldSettings.withConnections(seed, nodes);
            case "tunnels" -> WorldSettings.withTunnels(seed, nodes);
            case "power-loss" -> WorldSettings.withPowerLosses(seed, nodes);
            case "weights" -> WorldSettings.withReportedWeights(seed, nodes);
            case "checks" -> WorldSettings.withOtherChecks(seed, nodes);
            case "primary" -> WorldSettings.withSinglePrimary(seed, nodes);
            case "witness" -> WorldSettings.withWitness(seed, nodes);
            case "large" -> WorldSettings.withNonVoters(seed, nodes);
            default ->
                throw new IllegalArgumentException(
                        "--profile must be any, connections, tunnels, power-loss, weights, checks, primary, witness or large");
        };
    }

    /** Returns the cluster size that the options ask for. */
    private int nodes(int otherwise) {
        long nodes = number("--nodes", "large".equals(options.get("--profile")) ? NODES_MAX : otherwise);
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException("--nodes must be 1..%d".formatted(NODES_MAX));
        }
        return (int) nodes;
    }

    private int load() {
        for (String size : options.getOrDefault("--load", "").split(",", -1)) {
            int nodes = Integer.parseInt(size);
            int voters = (int) Math.min(nodes, number("--voters", WorldSettings.VOTERS_MAX));
            World world = Simulation.converged(WorldSettings.measured(nodes, voters));
            world.run(Duration.ofSeconds(2));
            out.printf("%d nodes, %d voters, idle: %s%n", nodes, voters, world.load.measure());
            new FaultGenerator(world, new SeededRandom(1)).dead(1).on().run();
            out.printf("%d nodes, %d voters, a member fails: %s%n", nodes, voters, world.load.measure());
        }
        return 0;
    }

    /** Starts seeds until the time is up. The first one comes from the clock, so that every run covers new ones. */
    private int timed() {
        double minutes = Double.parseDouble(options.getOrDefault("--minutes", ""));
        if (!(minutes > 0)) {
            throw new IllegalArgumentException("--minutes must be positive");
        }
        options.putIfAbsent("--profile", "power-loss");
        long from = number("--from", System.currentTimeMillis());
        long end = System.nanoTime() + (long) (minutes * 60e9);
        out.printf("seeds from %d%n", from);
        var progress = new Progress(_ -> Math.max(0, end - System.nanoTime()) / 1e9);
        return report(SeedRunner.run(
                from,
                Integer.MAX_VALUE,
                seed -> settings(seed, nodes(seed % 5 == 0 ? 5 : 3)),
                planted(),
                progress::ended,
                _ -> System.nanoTime() - end >= 0));
    }

    private Transcript transcript() {
        return switch (options.getOrDefault("--transcript", "full")) {
            case "full" -> Transcript.to(out::println);
            case "brief" -> Transcript.brief(out::println);
            default -> throw new IllegalArgumentException("--transcript must be full or brief");
        };
    }

    private int one() {
        var settings = settings(number("seed", 1), nodes(3));
        var result = Simulation.run(settings, planted(), transcript(), clients());
        out.println(FailureReport.line(result));
        return result.violation().isPresent() ? 1 : 0;
    }

    /** Every fifth seed has five nodes unless a number is given. */
    private int many() {
        int count = (int) number("--seeds", 100);
        long from = number("--from", 1);
        List<Simulation.Result> results = new ArrayList<>(part(from, count - count / 5, nodes(3)));
        results.addAll(part(nodes(3) == nodes(5) ? from + count - count / 5 : from, count / 5, nodes(5)));
        return report(results);
    }

    private int report(List<Simulation.Result> results) {
        List<Simulation.Result> failed = results.stream()
                .filter(result -> result.violation().isPresent())
                .toList();
        failed.stream()
                .limit(number("--reports", TRANSCRIPTS_MAX))
                .forEach(result -> out.println(FailureReport.text(result, planted())));
        out.println("runs in which each event was logged: " + seedsByEvent);
        out.println("connections: " + connections);
        out.printf(
                Locale.ROOT,
                "%d generations, %d acknowledged writes, %d crashes lost unsynced writes, longest convergence %d ms%n",
                generations,
                acknowledged,
                results.stream().mapToLong(Simulation.Result::crashesWithLoss).sum(),
                longestConvergence);
        out.printf(Locale.ROOT, "%d seeds, %d failed%n", results.size(), failed.size());
        return failed.isEmpty() ? 0 : 1;
    }

    private List<Simulation.Result> part(long from, int count, int nodes) {
        var progress = new Progress(done -> done.seconds() / done.ended * (count - done.ended));
        return SeedRunner.run(from, count, seed -> settings(seed, nodes), planted(), progress::ended, _ -> false);
    }

    /** Counts and tells how far it is. */
    private final class Progress {
        private final ToDoubleFunction<Progress> secondsLeft;
        private final long start = System.nanoTime();
        private long reported = start;
        private int ended;
        private int failed;
        private long events;
        private double virtualSeconds;

        Progress(ToDoubleFunction<Progress> secondsLeft) {
            this.secondsLeft = secondsLeft;
        }

        double seconds() {
            return (System.nanoTime() - start) / 1e9;
        }

        synchronized void ended(Simulation.Result result) {
            ended++;
            events += result.events();
            virtualSeconds += result.time().toMillis() / 1000.0;
            result.logged().keySet().forEach(code -> seedsByEvent.merge(code, 1, Integer::sum));
            result.connections().forEach((outcome, number) -> connections.merge(outcome, number, Integer::sum));
            generations += result.generations();
            acknowledged += result.acknowledged();
            longestConvergence =
                    Math.max(longestConvergence, result.convergence().toMillis());
            if (result.violation().isPresent()) {
                failed++;
                out.println("FAILED " + FailureReport.line(result));
            }
            long now = System.nanoTime();
            if (now - reported > REPORT_EVERY_NANOS || secondsLeft.applyAsDouble(this) == 0) {
                reported = now;
                double seconds = seconds();
                out.printf(
                        Locale.ROOT,
                        "%d seeds, %d failed, %.0f s, %.0f s to go; %.1f M events, %.0f x real time%n",
                        ended,
                        failed,
                        seconds,
                        secondsLeft.applyAsDouble(this),
                        events / 1e6,
                        virtualSeconds / seconds);
            }
        }
    }
}
