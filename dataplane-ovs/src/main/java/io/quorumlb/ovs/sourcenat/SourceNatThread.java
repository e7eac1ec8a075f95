package io.quorumlb.ovs.sourcenat;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link NatReplicator} in real time. */
public final class SourceNatThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceNatThread.class);

    /** A few failures are normal when the switch restarts, which the node's loop reports. */
    private static final int FAILURES_BEFORE_WARNING = 10;

    /** The shortest time between two steps. It collects packet-ins and responses, each of which wakes the thread. */
    private static final Duration PAUSE_MIN = Duration.ofMillis(2);

    /** Rules appear when the flows are verified, and connections wait for the first step. */
    private static final Duration RULES_POLL = Duration.ofMillis(100);

    private final Supplier<Optional<SourceNatRules>> rules;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("source-nat").unstarted(this::run);
    private final NatReplicator replicator;

    private SourceNatThread(
            NatSwitch bridge,
            ConntrackSockets sockets,
            NatPeers peers,
            ConnectionLog log,
            Supplier<Optional<SourceNatRules>> rules,
            LongSupplier nanoTime,
            InstantSource wallClock) {
        this.rules = rules;
        replicator = new NatReplicator(bridge, sockets, peers, log, nanoTime, wallClock, this::wakeUp);
    }

    /**
     * Starts the thread.
     *
     * @param rules supplies the current rules before each step; empty while the node has none
     */
    public static SourceNatThread start(
            NatSwitch bridge,
            ConntrackSockets sockets,
            NatPeers peers,
            ConnectionLog log,
            Supplier<Optional<SourceNatRules>> rules) {
        return start(bridge, sockets, peers, log, rules, BootTime::nanos, InstantSource.system());
    }

    /** Starts the thread with other clocks than the host's. */
    public static SourceNatThread start(
            NatSwitch bridge,
            ConntrackSockets sockets,
            NatPeers peers,
            ConnectionLog log,
            Supplier<Optional<SourceNatRules>> rules,
            LongSupplier nanoTime,
            InstantSource wallClock) {
        var started = new SourceNatThread(bridge, sockets, peers, log, rules, nanoTime, wallClock);
        started.thread.start();
        return started;
    }

    public NatReplicator replicator() {
        return replicator;
    }

    /** Makes the next step come early, for example because the rules have changed. */
    public void wakeUp() {
        LockSupport.unpark(thread);
    }

    private void run() {
        int failures = 0;
        try (replicator) {
            while (true) {
                Optional<SourceNatRules> current = rules.get();
                try {
                    Duration delay = current.isPresent() ? replicator.step(current.get()) : RULES_POLL;
                    failures = 0;
                    pause(delay);
                } catch (DatapathException | RuntimeException failed) {
                    logFailure(failed, ++failures);
                    pauseAfterFailure(current);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the delay or a wake-up, and at least for the shortest pause. An undisturbed wait wakes the thread once. */
    private static void pause(Duration delay) throws InterruptedException {
        long earliest = System.nanoTime() + PAUSE_MIN.toNanos();
        LockSupport.parkNanos(delay.toNanos());
        TimeUnit.NANOSECONDS.sleep(earliest - System.nanoTime());
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private static void logFailure(Exception failed, int failures) {
        if (failures == FAILURES_BEFORE_WARNING || (failures == 1 && failed instanceof RuntimeException)) {
            LOG.warn(
                    "event=source-nat-failed new source NAT connections are not copied: {}",
                    failed.getMessage(),
                    failed);
        } else {
            LOG.debug("a source NAT step failed: {}", failed.getMessage());
        }
    }

    /** New rules end the pause: a restarted switch has its flows again, and its transfer is waiting. */
    private void pauseAfterFailure(Optional<SourceNatRules> failed) throws InterruptedException {
        for (long poll = NatReplicator.IDLE_DELAY.dividedBy(RULES_POLL); poll > 0; poll--) {
            Thread.sleep(RULES_POLL);
            if (rules.get()
                    .filter(now -> failed.filter(now::isSameAs).isEmpty())
                    .isPresent()) {
                return;
            }
        }
    }

    /** Stops the thread. The entries stay in the switch. */
    @Override
    public void close() {
        replicator.endLeases(_ -> true);
        thread.interrupt();
    }
}
