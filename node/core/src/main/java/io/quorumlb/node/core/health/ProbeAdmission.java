package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeBacklog;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Limits the probes that one step starts. The others wait in arrival order and start as soon as there is room. */
final class ProbeAdmission {
    /** Below the shell's limit of 2,000, because a probe keeps its permit there for a moment after its result. */
    private static final int IN_FLIGHT_MAX = 1900;

    /**
     * First and early probes are all due at once, so each batch waits for the previous one. Thousands of them would overflow the
     * accept queue of a shared host, and make the probes of serving members time out.
     */
    private static final int BATCH = 32;

    /** After this time without a successful first probe, the pending ones wait for their timeout and cause no load. */
    private static final Duration BATCH_WAIT_MAX = Duration.ofMillis(200);

    private static final int BATCH_AFTER_WAIT = 128;

    private static final IdSummary<MemberProbe, Integer> IN_FLIGHT =
            new IdSummary<>(probe -> probe.queue().pending().size(), Integer::sum);

    private final StepContext step;
    private Deadlines probed;
    private Deadlines unprobed;
    private Optional<MonotonicTime> nextBatch;
    private int room;
    private int batchRoom;

    ProbeAdmission(StepContext step) {
        this.step = step;
        ProbeBacklog backlog = step.probeSchedule().backlog();
        probed = backlog.probed();
        unprobed = backlog.unprobed();
        nextBatch = backlog.nextBatch();
        int inFlight = IN_FLIGHT.of(step.probes()).orElse(0);
        room = IN_FLIGHT_MAX - inFlight;
        if (inFlight <= BATCH / 2 || nextBatch.map(step.now::reached).orElse(true)) {
            batchRoom = inFlight <= BATCH / 2 ? BATCH : BATCH_AFTER_WAIT;
            nextBatch = Optional.empty();
        }
    }

    /** Restarts the wait for the current batch, which is making progress. */
    static void onFirstProbeSucceeded(StepContext step) {
        ProbeBacklog backlog = step.probeSchedule().backlog();
        if (backlog.nextBatch().isPresent()) {
            step.setProbeSchedule(step.probeSchedule()
                    .withBacklog(new ProbeBacklog(
                            backlog.probed(), backlog.unprobed(), Optional.of(step.now.plus(BATCH_WAIT_MAX)))));
        }
    }

    /** Removes and returns a waiting member for which there is room now. */
    OptionalInt poll() {
        if (room > 0 && batchRoom > 0 && !unprobed.isEmpty()) {
            int member = unprobed.first();
            unprobed = unprobed.without(member);
            return OptionalInt.of(member);
        }
        if (room > 0 && !probed.isEmpty()) {
            int member = probed.first();
            reportIfLate(member);
            probed = probed.without(member);
            return OptionalInt.of(member);
        }
        return OptionalInt.empty();
    }

    private void reportIfLate(int member) {
        Duration waited = step.now.since(probed.byId().getOrDefault(member, step.now));
        if (step.monitor(member)
                .filter(monitor -> waited.compareTo(monitor.interval()) > 0)
                .isPresent()) {
            NetworkPolling.onSendFailure(
                    step,
                    "%d probes are in flight, which is the limit: shorten the monitors' timeouts or lengthen their intervals"
                            .formatted(IN_FLIGHT_MAX));
        }
    }

    /** Returns true if the member's probe may start now. Otherwise the member waits. */
    boolean admit(int member, HealthMonitor monitor) {
        if (step.probes()
                .find(member)
                .filter(probe -> !probe.probesEarly(monitor))
                .isPresent()) {
            if (room <= 0) {
                probed = probed.noLaterThan(member, step.now);
                return false;
            }
        } else if (room <= 0 || batchRoom == 0) {
            unprobed = unprobed.noLaterThan(member, step.now);
            return false;
        } else {
            batchRoom--;
        }
        room--;
        return true;
    }

    boolean isWaiting(int member) {
        return probed.byId().containsKey(member) || unprobed.byId().containsKey(member);
    }

    ProbeBacklog backlog() {
        return new ProbeBacklog(
                probed,
                unprobed,
                unprobed.isEmpty() ? Optional.empty() : nextBatch.or(() -> Optional.of(step.now.plus(BATCH_WAIT_MAX))));
    }
}
