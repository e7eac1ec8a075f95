package io.quorumlb.node.core.install;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.node.core.forwarding.LeaseIntent;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.install.state.LeaseState.Phase;
import io.quorumlb.node.core.install.state.LeaseState.Settling;
import io.quorumlb.node.core.install.state.LeaseTerms;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Renews the lease under which the kernel forwards to the primaries of single-primary pools. A renewal starts its clocks,
 * then passes a read barrier, and then grants those clocks to the committed primaries. A fence that this node has not
 * applied by then was committed after the clocks started, which bounds the leader's wait.
 */
public final class PrimaryLease {
    /** Leaves at least 2 s of the default lease for a leader election. */
    private static final Duration RENEWAL = Duration.ofMillis(750);

    private static final Duration RETRY = Duration.ofMillis(100);

    /** The additional time for a node's first lease, which waits for the veth pair and the first flows. */
    private static final Duration GATE_SETUP = Duration.ofSeconds(7);

    /** Three of the switch's revalidation periods. */
    private static final Duration REVALIDATION = Duration.ofMillis(1500);

    private PrimaryLease() {}

    public static void tick(StepContext step) {
        if (!LeaseIntent.isNeeded(step.log().cluster(), step.datapath())) {
            if (lease(step).validFrom().isPresent()) {
                step.setLease(lease(step)
                        .with()
                        .phase(Phase.IDLE)
                        .granted(LeaseTerms.NONE)
                        .validFrom(Optional.empty())
                        .lapsed(new TreeSet<>())
                        .build());
                step.markDirty();
            }
            return;
        }
        if (lease(step).validFrom().isEmpty()) {
            boolean createsGate = step.datapath().snapshot().isPresent() && !LeaseIntent.hasPort(step.datapath());
            step.setLease(lease(step)
                    .with()
                    .validFrom(Optional.of(createsGate ? step.now.plus(GATE_SETUP) : step.now))
                    .nextAt(step.now)
                    .build());
        }
        if (lease(step).settling() instanceof Settling.Until(MonotonicTime time) && step.now.reached(time)) {
            step.setLease(lease(step).withSettling(new Settling.Done()));
            step.markDirty();
        }
        checkExpiry(step);
        if (!step.log().isLeaderless() && hasGate(step) && isRenewalDue(step)) {
            LeaseTerms terms = LeaseIntent.terms(step);
            step.setLease(lease(step)
                    .with()
                    .phase(Phase.STARTING_CLOCK)
                    .number(lease(step).number() + 1)
                    .startedAt(step.now)
                    .requested(terms)
                    .build());
            step.emit(new NodeEffect.WriteLease(
                    lease(step).number(),
                    new LeaseUpdate.Clocks(
                            nonce(step), new TreeSet<>(terms.lengths().values()))));
        }
    }

    /** Reports the times of the next renewal, of the expiry, and at which the switch has settled. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        LeaseState lease = lease(step);
        lease.validFrom().ifPresent(start -> {
            lease.granted().lengths().values().forEach(length -> timer.accept(start.plus(length)));
            if (lease.phase() == Phase.IDLE) {
                timer.accept(lease.nextAt());
            }
            if (lease.settling() instanceof Settling.Until(MonotonicTime time)) {
                timer.accept(time);
            }
        });
    }

    /** A switch that is too busy to respond still forwards, so only the first renewal waits for a flow dump. */
    private static boolean hasGate(StepContext step) {
        return LeaseIntent.hasPort(step.datapath())
                || (step.datapath().snapshot().isEmpty()
                        && !lease(step).granted().equals(LeaseTerms.NONE));
    }

    private static boolean isRenewalDue(StepContext step) {
        LeaseState lease = lease(step);
        return switch (lease.phase()) {
            case IDLE ->
                step.now.reached(lease.nextAt())
                        || (step.dirty() && !lease.requested().equals(LeaseIntent.terms(step)));
            // A barrier may wait in vain for the former leader.
            case CONFIRMING -> !lease.startedAt().reached(step.log().leadershipSince()) || isOverdue(step);
            case STARTING_CLOCK, GRANTING -> isOverdue(step);
        };
    }

    private static boolean isOverdue(StepContext step) {
        LeaseState lease = lease(step);
        return Stream.concat(Stream.of(PoolTimeout.LEASE_DEFAULT), lease.requested().lengths().values().stream())
                .allMatch(length -> step.now.reached(lease.startedAt().plus(length)));
    }

    private static void checkExpiry(StepContext step) {
        LeaseState lease = lease(step);
        IdMap<Pool> pools = step.log().cluster().model().pools();
        Duration age = step.now.since(lease.validFrom().orElse(step.now));
        SortedSet<Integer> lapsed = new TreeSet<>(Pool.SINGLE_PRIMARY.ids(pools));
        lapsed.removeIf(id -> age.compareTo(lease.granted().lengths().getOrDefault(id, PoolTimeout.LEASE_DEFAULT)) < 0);
        if (lapsed.equals(lease.lapsed())) {
            return;
        }
        step.setLease(lease.withLapsed(lapsed));
        step.markDirty();
        if (lease.lapsed().isEmpty()) {
            step.logEvent(
                    Severity.WARNING, "lease-lost", "no lease; this node stops forwarding to single-primary pools");
        } else if (lapsed.isEmpty()) {
            step.logEvent(Severity.INFO, "lease-regained", "lease renewed; this node forwards to single-primary pools");
        }
    }

    /** Continues a renewal after the gate has received its clocks or its grants. */
    public static void onWritten(StepContext step, long number, String error) {
        LeaseState lease = lease(step);
        if (number != lease.number() || lease.phase() == Phase.IDLE) {
            return;
        }
        if (!error.isEmpty()) {
            if (lease.error().isEmpty()) {
                step.logEvent(Severity.WARNING, "lease-guard-failed", "cannot renew the lease: " + error);
            }
            step.setLease(lease.withError(error));
            retry(step);
        } else if (lease.phase() == Phase.STARTING_CLOCK) {
            step.setLease(lease.withPhase(Phase.CONFIRMING));
            step.emit(new NodeEffect.ConfirmLease(number));
        } else if (lease.phase() == Phase.GRANTING) {
            step.markDirtyIf(!lease.granted().equals(lease.requested()));
            step.setLease(lease.with()
                    .phase(Phase.IDLE)
                    .nextAt(
                            lease.requested().equals(LeaseIntent.terms(step))
                                    ? lease.startedAt().plus(RENEWAL)
                                    : step.now)
                    .granted(lease.requested())
                    .validFrom(Optional.of(lease.startedAt()))
                    .error("")
                    .build());
            checkExpiry(step);
        }
    }

    /** Writes the grants once the applied state is at least as new as the clock. */
    public static void onConfirmed(StepContext step, long number, boolean passed) {
        if (number != lease(step).number() || lease(step).phase() != Phase.CONFIRMING) {
            return;
        }
        LeaseTerms terms = LeaseIntent.terms(step);
        boolean hasClocks = lease(step)
                .requested()
                .lengths()
                .values()
                .containsAll(terms.lengths().values());
        // No leader waits for a node that was removed.
        if (!passed
                || !hasClocks
                || !step.settings().forwarders().contains(step.settings().self())) {
            retry(step);
            return;
        }
        step.setLease(lease(step).with().phase(Phase.GRANTING).requested(terms).build());
        step.emit(new NodeEffect.WriteLease(number, new LeaseUpdate.Grants(nonce(step), terms.grants())));
    }

    /** Records that the switch may apply a change without this controller seeing its revalidation. */
    public static void onSwitchUnknown(StepContext step) {
        step.setLease(lease(step).withSettling(new Settling.Unread()));
    }

    public static void onSwitchRead(StepContext step) {
        if (lease(step).settling() instanceof Settling.Unread) {
            step.setLease(lease(step).withSettling(new Settling.Until(step.now.plus(REVALIDATION))));
        }
    }

    private static void retry(StepContext step) {
        step.setLease(lease(step)
                .with()
                .phase(Phase.IDLE)
                .nextAt(step.now.plus(RETRY))
                .build());
    }

    private static long nonce(StepContext step) {
        return (step.settings().incarnation() << Integer.SIZE) + lease(step).number();
    }

    private static LeaseState lease(StepContext step) {
        return step.datapath().lease();
    }
}
