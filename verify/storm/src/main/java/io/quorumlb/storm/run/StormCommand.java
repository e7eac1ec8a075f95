package io.quorumlb.storm.run;

import io.quorumlb.storm.check.Verdict;
import io.quorumlb.storm.report.CheckCommand;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.lab.Shell;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.record.Progress;
import io.quorumlb.storm.run.record.Signal;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The program behind {@code chaos/storm}, which passes the checkout and the lab's layout as system properties. */
public final class StormCommand {
    private static final int USAGE = 64;
    private static final int API_PORT = 7400;
    private static final InetAddress LAB_HOST = InetAddress.ofLiteral("172.30.0.254");
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private StormCommand() {}

    public static void main(String[] arguments) {
        StormOptions options;
        try {
            options = StormOptions.parse(
                    List.of(arguments),
                    Layout.valueOf(System.getProperty("quorumlb.layout", "bgp").toUpperCase(Locale.ROOT)),
                    ThreadLocalRandom.current().nextInt(1_000_000));
        } catch (IllegalArgumentException e) {
            System.err.println("storm: " + e.getMessage() + "; see chaos/storm --help");
            System.exit(USAGE);
            return;
        }
        if (options.planOnly()) {
            System.out.print(options.plan().describe());
            return;
        }
        // On SIGINT, SIGTERM and SIGHUP the JVM runs this hook. It lets the main thread finish, and keeps its exit
        // code.
        var stop = new Signal();
        var exitCode = new CompletableFuture<Integer>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!exitCode.isDone()) {
                System.out.println("stopping: healing the faults and restoring the lab, which takes about a minute");
                stop.raise();
            }
            Runtime.getRuntime().halt(exitCode.join());
        }));
        try {
            exitCode.complete(runInLab(options, stop));
        } catch (IOException | RuntimeException e) {
            System.err.println("storm: " + (e instanceof IllegalStateException ? e.getMessage() : e));
        } finally {
            exitCode.complete(Verdict.INCONCLUSIVE.exitCode());
        }
        System.exit(exitCode.join());
    }

    private static int runInLab(StormOptions options, Signal stop) throws IOException {
        Path checkout = Path.of(System.getProperty("quorumlb.root", "")).toAbsolutePath();
        Plan plan = options.plan();
        Path history = options.history()
                .orElse(checkout.resolve("chaos/history/storm-%s-%s-%s.jsonl"
                        .formatted(
                                FILE_TIME.format(Instant.now()), plan.layout().label(), plan.seed())))
                .toAbsolutePath();
        Files.createDirectories(history.resolveSibling(""));
        List<InetSocketAddress> nodes = Layout.NODES.stream()
                .map(plan.layout()::address)
                .map(address -> InetSocketAddress.createUnresolved(address, API_PORT))
                .toList();
        try (var cluster = new Cluster(nodes, Optional.of(checkout.resolve("cluster-compose/.state/access")))) {
            return run(new Storm.Lab(Shell.in(checkout), cluster, checkout, LAB_HOST), plan, history, System.out, stop);
        }
    }

    /** Runs and checks a storm, and returns the exit code. A lab that stays damaged makes a valid run inconclusive. */
    static int run(Storm.Lab lab, Plan plan, Path history, PrintStream out, Signal stop) throws IOException {
        boolean restored = Storm.run(lab, plan, history, new Progress(out), stop);
        int verdict = CheckCommand.run(List.of(history), out);
        return restored || verdict != Verdict.VALID.exitCode() ? verdict : Verdict.INCONCLUSIVE.exitCode();
    }
}
