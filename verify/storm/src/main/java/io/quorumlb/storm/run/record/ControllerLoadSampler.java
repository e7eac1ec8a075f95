package io.quorumlb.storm.run.record;

import io.quorumlb.storm.history.ControllerLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records once a second how long each controller on this host waited for a CPU, from the kernel's scheduler statistics. */
public final class ControllerLoadSampler {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final String MAIN_CLASS = "io.quorumlb.node.cli.Main";

    /** Until its code is compiled, a controller's own threads compete for the CPUs. That must excuse no violation. */
    private static final long START_MICROS = 30_000_000;

    /** These threads run beside the controller's work, which does not wait for them. */
    private static final Pattern BACKGROUND = Pattern.compile("C[12] Compiler|G1 (Conc|Refine)");

    private final Path proc;
    private final List<String> nodes;
    private final Recorder recorder;
    private Map<Path, Controller> controllers = Map.of();

    /** A process, with the microseconds that each of its threads had waited at the last sample. */
    private record Controller(String node, long firstSeen, long sampled, Map<Path, Long> waited) {}

    /**
     * Creates a sampler.
     *
     * @param proc the mount point of the proc file system
     * @param nodes the host names of the nodes' containers
     */
    public ControllerLoadSampler(Path proc, List<String> nodes, Recorder recorder) {
        this.proc = proc;
        this.nodes = nodes;
        this.recorder = recorder;
    }

    /** Samples until the signal. The controllers that run now count as started. */
    public void run(Signal stop) {
        var _ = sample(recorder.now() - START_MICROS, recorder.now());
        while (!stop.await(INTERVAL)) {
            sample(recorder.now(), recorder.now()).forEach(recorder::write);
        }
    }

    /** Returns the load since the last sample. A process that was not in it counts as started at the given time. */
    List<ControllerLoad> sample(long started, long now) {
        Map<Path, Controller> before = controllers;
        controllers = new HashMap<>();
        Stream.Builder<ControllerLoad> loads = Stream.builder();
        for (Path process : list(proc)) {
            Optional<Controller> last = Optional.ofNullable(before.get(process));
            last.map(Controller::node).or(() -> nodeOf(process)).ifPresent(node -> {
                var next = new Controller(node, last.map(Controller::firstSeen).orElse(started), now, waits(process));
                controllers.put(process, next);
                last.filter(it -> it.sampled() - it.firstSeen() >= START_MICROS)
                        .ifPresent(it -> loads.add(new ControllerLoad(it.sampled(), now, node, longestWait(it, next))));
            });
        }
        return loads.build().toList();
    }

    private static long longestWait(Controller before, Controller now) {
        return now.waited().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - before.waited().getOrDefault(thread.getKey(), 0L))
                .max()
                .orElse(0);
    }

    private Optional<String> nodeOf(Path process) {
        return read(process.resolve("comm"))
                .filter("java"::equals)
                .flatMap(_ -> read(process.resolve("cmdline")))
                .filter(command -> command.contains(MAIN_CLASS))
                .flatMap(_ -> read(process.resolve("root/etc/hostname")))
                .filter(nodes::contains);
    }

    private static Map<Path, Long> waits(Path process) {
        Map<Path, Long> waits = new HashMap<>();
        for (Path thread : list(process.resolve("task"))) {
            read(thread.resolve("comm"))
                    .filter(name -> !BACKGROUND.matcher(name).lookingAt())
                    .flatMap(_ -> read(thread.resolve("schedstat")))
                    .ifPresent(times -> waits.put(thread, Long.parseLong(times.split(" ", -1)[1]) / 1_000));
        }
        return waits;
    }

    /** Returns the numbered entries of a directory; none if its process has ended. */
    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry ->
                            Character.isDigit(entry.getFileName().toString().charAt(0)))
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
