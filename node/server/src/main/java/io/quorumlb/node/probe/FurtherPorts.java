package io.quorumlb.node.probe;

import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Connects to the further ports of a service while its monitor runs. The member passes if all of them accept. */
final class FurtherPorts {
    private static final Executor THREADS = new Workers("port-probe-");

    private FurtherPorts() {}

    /**
     * Returns the monitor's result, unless it has passed and a port has not.
     *
     * @param probe runs a target's monitor, within its timeout
     */
    static ProbeAttempt<ProbeResult> probe(ProbeTarget target, Function<ProbeTarget, ProbeAttempt<ProbeResult>> probe) {
        List<CompletableFuture<ProbeAttempt<ProbeResult>>> ports = target.furtherPorts().stream()
                .map(port -> CompletableFuture.supplyAsync(
                        () -> named(port, probe.apply(target.connectingTo(port))), THREADS))
                .toList();
        ProbeAttempt<ProbeResult> monitor = probe.apply(target);
        List<ProbeAttempt<ProbeResult>> results =
                ports.stream().map(CompletableFuture::join).toList();
        return passed(monitor)
                ? results.stream().filter(result -> !passed(result)).findFirst().orElse(monitor)
                : monitor;
    }

    private static boolean passed(ProbeAttempt<ProbeResult> attempt) {
        return attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result) && result.success();
    }

    /** The host has passed the monitor, so a silent port does not make it unreachable. */
    private static ProbeAttempt<ProbeResult> named(int port, ProbeAttempt<ProbeResult> attempt) {
        return attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result) && !result.success()
                ? new ProbeAttempt.Sent<>(Prober.failed("port %d: %s".formatted(port, result.text())))
                : attempt;
    }
}
