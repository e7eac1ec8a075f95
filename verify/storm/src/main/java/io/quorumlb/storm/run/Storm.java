package io.quorumlb.storm.run;

import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.HistoryWriter;
import io.quorumlb.storm.history.RunEnded;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.api.Observers;
import io.quorumlb.storm.run.api.Reads;
import io.quorumlb.storm.run.api.Workload;
import io.quorumlb.storm.run.external.NameServer;
import io.quorumlb.storm.run.external.WebhookReceiver;
import io.quorumlb.storm.run.lab.DistantHosts;
import io.quorumlb.storm.run.lab.LabSetup;
import io.quorumlb.storm.run.lab.Shell;
import io.quorumlb.storm.run.lab.StepResult;
import io.quorumlb.storm.run.lab.StepRunner;
import io.quorumlb.storm.run.lab.Traffic;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Round;
import io.quorumlb.storm.run.plan.Step;
import io.quorumlb.storm.run.record.ControllerLoadSampler;
import io.quorumlb.storm.run.record.HostLoadSampler;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Progress;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import io.quorumlb.storm.run.record.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Carries out a plan in a prepared lab and records its history. */
final class Storm {
    /** Until a new pool is this old, its connections move with their slots. */
    private static final Duration POOL_START = Duration.ofSeconds(7);

    /** The part of a calm period that follows the convergence, so that the history shows a settled cluster. */
    private static final Duration SETTLED = Duration.ofSeconds(5);

    /** One round with overlapping steps, and one with a single step. */
    private static final int ROUNDS_MIN = 2;

    private static final Duration CATCH_UP = Duration.ofMinutes(1);

    /** The lab, the checkout that has its scripts, and the address at which its nodes reach this process. */
    record Lab(Shell shell, Cluster cluster, Path checkout, InetAddress host) {}

    private final Lab lab;
    private final Plan plan;
    private final LabSetup setup;
    private final Recorder recorder;
    private final Progress progress;
    private final Signal stop;
    private final Workload workload;
    private final Observers observers;
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<StepResult> results = new CopyOnWriteArrayList<>();
    private final AtomicInteger steps = new AtomicInteger();

    private Storm(Lab lab, Plan plan, LabSetup setup, Recorder recorder, Progress progress, Signal stop) {
        this.lab = lab;
        this.plan = plan;
        this.setup = setup;
        this.recorder = recorder;
        this.progress = progress;
        this.stop = stop;
        this.workload = new Workload(lab.cluster(), recorder, plan);
        this.observers = new Observers(lab.cluster(), recorder, plan.seed());
    }

    /**
     * Prepares the lab, runs the storm and restores the lab. An error during the storm ends it early, and is part of
     * the history.
     *
     * @param stop ends the storm early, with a complete history
     * @return true if the lab is as it was found
     * @throws IllegalStateException if the lab cannot be prepared; there is no history then
     */
    static boolean run(Lab lab, Plan plan, Path file, Progress progress, Signal stop) throws IOException {
        progress.print(plan.summary());
        var setup = new LabSetup(lab.shell(), lab.cluster(), plan);
        boolean restored;
        try {
            plan.services().forEach(service -> progress.print("creating pool " + service));
            setup.prepare();
            Signal.pause(POOL_START);
            try (HistoryWriter history = HistoryWriter.create(
                    file, plan.seed(), plan.layout().label(), plan.layout().hosts())) {
                Recorder recorder = Recorder.to(history);
                progress.useClockOf(recorder);
                progress.print("recording " + file);
                new Storm(lab, plan, setup, recorder, progress, stop).record();
            }
        } finally {
            restored = restore(setup, progress);
        }
        return restored;
    }

    private static boolean restore(LabSetup setup, Progress progress) {
        progress.print("restoring the lab");
        try {
            setup.restore();
            return true;
        } catch (RuntimeException e) {
            progress.print("cannot restore the lab: %s; recreate it: make down up".formatted(e.getMessage()));
            return false;
        }
    }

    private void record() {
        try (var observing = new Workers(this::fail)) {
            observing.start("host-load", signal -> HostLoadSampler.run(recorder, signal));
            observing.start(
                    "controller-load", new ControllerLoadSampler(Path.of("/proc"), Layout.NODES, recorder)::run);
            observers.start(observing);
            try {
                awaitWatchers(0);
                var _ = readConfiguration(Layout.NODES.getFirst());
                try (var _ = DistantHosts.start(lab.shell(), lab.checkout(), plan.seed());
                        var sending = new Workers(this::fail)) {
                    var traffic = new Traffic(lab.shell(), lab.checkout(), recorder);
                    sending.start("traffic", signal -> traffic.run(plan.seed(), setup.listeners(), signal));
                    startServers(sending);
                    runRounds();
                    progress.print("checking and closing the open connections");
                }
                awaitWatchers(Layout.NODES.stream()
                        .mapToLong(this::readConfiguration)
                        .max()
                        .orElseThrow());
            } catch (RuntimeException e) {
                fail(e);
            }
        }
        long skipped =
                results.stream().filter(StepResult.Skipped.class::isInstance).count();
        if (2 * skipped > results.size() && !stop.isRaised()) {
            errors.add("%s of %s steps were skipped".formatted(skipped, results.size()));
        }
        recorder.write(new RunEnded(recorder.now(), String.join("; ", errors)));
        progress.print("%s steps (%s skipped); %s".formatted(results.size(), skipped, recorder.counts()));
    }

    private void startServers(Workers workers) {
        workers.start(
                "dns", signal -> new NameServer(recorder, plan).run(lab.host(), api("dns"), workload::isCalm, signal));
        workers.start(
                "webhook",
                signal -> new WebhookReceiver(recorder, plan.seed()).run(lab.host(), api("webhook"), signal));
    }

    private ApiClient api(String name) {
        return new ApiClient(lab.cluster(), recorder, plan.seed(), name);
    }

    private void runRounds() {
        try (var clients = new Workers(this::fail)) {
            workload.start(clients, setup.slotFunction());
            // Slow recoveries cost the last rounds, not more time.
            long end = recorder.now() + plan.length().minus(Round.CALM).toNanos() / 1_000;
            for (int i = 0;
                    i < plan.rounds().size() && !stop.isRaised() && (i < ROUNDS_MIN || recorder.now() < end);
                    i++) {
                progress.print("round %s of %s".formatted(i + 1, plan.rounds().size()));
                runBurst(plan.rounds().get(i));
                awaitCalm();
            }
        }
        // The clients may have restored a change after the last check.
        setup.awaitConvergence();
        Signal.pause(SETTLED);
    }

    private void runBurst(Round round) {
        workload.beginBurst();
        try (var running = new Workers(this::fail)) {
            for (Step step : round.steps()) {
                running.start(step.toString(), _ -> {
                    if (!stop.await(Round.LEAD_IN.plus(step.offset()))) {
                        run(step);
                    }
                });
            }
        } finally {
            workload.beginCalm();
        }
    }

    private void run(Step step) {
        progress.print("  begin  " + step);
        ApiClient api = api("step" + steps.incrementAndGet());
        StepResult result = new StepRunner(plan.layout(), lab.shell(), lab.cluster(), recorder, api, step, stop).run();
        results.add(result);
        progress.print(
                switch (result) {
                    case StepResult.Done _ -> "  end    " + step;
                    case StepResult.Skipped(String reason) -> "  skip   %s: %s".formatted(step, reason);
                    case StepResult.Warning(String message) -> "  end    %s; warning: %s".formatted(step, message);
                });
    }

    private void awaitCalm() {
        long healed = System.nanoTime();
        setup.awaitConvergence();
        Duration took = Duration.ofNanos(System.nanoTime() - healed);
        progress.print("  converged after %s s; %s".formatted(took.toSeconds(), recorder.counts()));
        Duration rest = Round.CALM.minus(took);
        var _ = stop.await(rest.compareTo(SETTLED) > 0 ? rest : SETTLED);
    }

    /** Reads the configuration from a node, linearizably, and returns its revision. */
    private long readConfiguration(String node) {
        ApiClient api = api("runner");
        List<Call> attempts = new ArrayList<>();
        Poll.require(node + " has not exported the configuration", CATCH_UP, () -> {
            attempts.add(api.call(node, Reads.LINEARIZABLE_EXPORT));
            return Optional.of(attempts.getLast())
                    .filter(call -> call.response().isEmpty())
                    .map(ApiClient::failure);
        });
        return Reads.revision(attempts.getLast());
    }

    private void awaitWatchers(long revision) {
        Poll.require(
                "a watcher is behind",
                CATCH_UP,
                () -> observers.haveReached(revision)
                        ? Optional.empty()
                        : Optional.of("it has not received revision " + revision));
    }

    /** Notes an error of any thread and ends the storm. */
    private void fail(RuntimeException error) {
        String message = error instanceof IllegalStateException ? String.valueOf(error.getMessage()) : error.toString();
        errors.add(message);
        progress.print("error: " + message);
        stop.raise();
    }
}
