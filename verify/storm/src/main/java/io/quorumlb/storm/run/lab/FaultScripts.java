package io.quorumlb.storm.run.lab;

import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.run.plan.Step;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the scripts in {@code chaos/} and records the phases that they print. Thread-safe. */
final class FaultScripts {
    /** The line of {@code record} in {@code chaos/lib.sh}. */
    private static final Pattern PHASE = Pattern.compile("\\d{4}-\\S+Z \\S+ .+ (begin|active|healing|end|recovered)");

    /** Some scripts start only on a node that has verified its tables, which a write interrupts briefly. */
    private static final int ATTEMPTS = 6;

    private static final Duration ATTEMPT_PAUSE = Duration.ofSeconds(1);

    /** Exceeds the time for which any script waits for the cluster. */
    private static final Duration OVERTIME = Duration.ofMinutes(4);

    private final Shell shell;
    private final Recorder recorder;

    FaultScripts(Shell shell, Recorder recorder) {
        this.shell = shell;
        this.recorder = recorder;
    }

    /** Injects a step's fault and returns once it is healed. The signal heals it early. */
    StepResult run(Step step, String script, Signal stop) {
        StepResult result = runOnce(step, script, stop);
        for (int attempt = 1; attempt < ATTEMPTS && result instanceof StepResult.Skipped; attempt++) {
            if (stop.await(ATTEMPT_PAUSE)) {
                break;
            }
            result = runOnce(step, script, stop);
        }
        return result;
    }

    private StepResult runOnce(Step step, String script, Signal stop) {
        List<String> command = Stream.concat(Stream.of("chaos/" + script), step.arguments().stream())
                .toList();
        // The script acts as soon as it has printed "begin", so only its start is certainly earlier than its effect.
        long started = recorder.now();
        List<Disruption> begun = new ArrayList<>();
        String message = "";
        try {
            Process process = shell.start(command);
            process.getOutputStream().close();
            // A script undoes its fault on SIGTERM. Unlike Process.destroy, this leaves its output open.
            stop.whenRaisedOrAfter(step.length().plus(OVERTIME), process.toHandle()::destroy);
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    Matcher phase = PHASE.matcher(line);
                    if (!phase.matches()) {
                        message = line.startsWith("check: ") ? message : line;
                    } else if (phase.group(1).equals("begin")) {
                        step.disruptions()
                                .forEach((kind, hosts) -> begun.add(
                                        recorder.begin(started, kind, hosts, String.join(" ", step.options()))));
                    } else if (phase.group(1).equals("healing")) {
                        begun.forEach(disruption -> recorder.advance(disruption, Phase.HEALING));
                    } else if (phase.group(1).equals(step.length().isZero() ? "end" : "active")) {
                        begun.forEach(disruption -> recorder.advance(disruption, Phase.ACTIVE));
                    }
                }
            }
            int status = process.onExit().join().exitValue();
            if (begun.isEmpty()) {
                return new StepResult.Skipped(stop.isRaised() ? "the storm is ending" : message);
            }
            begun.forEach(disruption -> recorder.advance(disruption, Phase.HEALED));
            boolean failed = (status != 0 && !stop.isRaised()) || message.contains("cannot undo");
            return failed ? new StepResult.Warning(message) : new StepResult.Done();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + step, e);
        }
    }
}
