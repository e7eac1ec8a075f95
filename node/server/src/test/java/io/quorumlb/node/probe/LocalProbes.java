package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.time.Duration;

/** Runs probes against ports on this host. */
final class LocalProbes {
    private static final IpAddress HERE = IpAddress.parse("127.0.0.1");
    private static final Prober PROBER = new Prober();

    private LocalProbes() {}

    static ProbeTarget target(MonitorCheck check, int port, Duration timeout) {
        var monitor = TestObjects.monitor(check, Duration.ofMinutes(1), timeout, 2, 3);
        return new ProbeTarget(1, 1, new MemberKey(HERE, port), monitor, HERE);
    }

    /** Returns what a patient probe found. */
    static ProbeResult probe(MonitorCheck check, int port) {
        ProbeTarget target = target(check, port, Duration.ofSeconds(20));
        if (PROBER.probe(target) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
            return result;
        }
        throw new AssertionError("not made: " + target);
    }

    /** Asserts the start of a probe's result, written as {@code up: DETAIL} or {@code down: DETAIL}. */
    static void assertResult(String start, MonitorCheck check, int port) {
        ProbeResult result = probe(check, port);
        String found = (result.success() ? "up: " : "down: ") + result.detail();
        assertTrue(found.startsWith(start), found);
    }
}
