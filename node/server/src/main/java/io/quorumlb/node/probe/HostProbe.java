package io.quorumlb.node.probe;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tests whether a member's host responds at all, by TCP connections to its own address. The service port responds when
 * only the health check port is filtered, and a closed port when the server's listen backlog is full.
 */
final class HostProbe {
    /** The discard port, normally closed. */
    private static final int CLOSED_PORT = 9;

    private static final Executor THREADS =
            task -> Thread.ofVirtual().name("host-probe").start(task);

    private HostProbe() {}

    /** Runs a probe and the test within the same timeout. A silent failure becomes a plain one if the host responds. */
    static ProbeAttempt<ProbeResult> alongside(ProbeTarget target, Supplier<ProbeAttempt<ProbeResult>> probe) {
        Deadline deadline = Deadline.startingNow(target.timeout());
        List<CompletableFuture<Boolean>> tests = IntStream.of(target.key().port(), CLOSED_PORT)
                .mapToObj(port -> CompletableFuture.supplyAsync(() -> mayBeAlive(target, port, deadline), THREADS))
                .toList();
        ProbeAttempt<ProbeResult> attempt = probe.get();
        if (attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result)
                && !result.hostResponded()
                && tests.stream().anyMatch(CompletableFuture::join)) {
            return new ProbeAttempt.Sent<>(ProbeResult.timeout(result.text(), true));
        }
        return attempt;
    }

    /** Returns true if the host accepts or refuses a connection, or if a local error prevents the test. */
    private static boolean mayBeAlive(ProbeTarget target, int port, Deadline deadline) {
        try {
            TcpConnector.probeHalfOpen(
                    target.source(), new MemberKey(target.key().address(), port), deadline);
            return true;
        } catch (IOException e) {
            return e instanceof LocalSendException || TcpConnector.isRefusal(e);
        }
    }
}
