package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.install.state.LeaseState.Phase;
import io.quorumlb.node.core.install.state.LeaseState.Settling;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.lease.LeaseFlows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renews the lease under which the switch forwards to the primaries of single-primary pools. A renewal starts a clock
 * in the switch, then passes a read barrier, and then grants that clock to the committed primaries. A fence that this
 * node has not applied by then was committed after the clock started, which bounds the leader's wait.
 */
public final class PrimaryLease {
    /** Leaves at least 2 s of the lease for a leader election. */
    private static final Duration RENEWAL = Duration.ofMillis(750);

    private static final Duration RETRY = Duration.ofMillis(100);

    /** Three of the switch's revalidation periods. */
    private static final Duration REVALIDATION = Duration.ofMillis(1500);

    private static final IdFilter<ServedPool> LEASED = new IdFilter<>(ServedPool::singlePrimary);

    private PrimaryLease() {}

    public static void tick(StepContext step) {
        if (!isNeeded(step)) {
            if (lease(step).validUntil().isPresent()) {
                step.setLease(lease(step)
                        .with()
                        .phase(Phase.IDLE)
                        .validUntil(Optional.empty())
                        .expired(false)
                        .build());
                step.markDirty();
            }
            return;
        }
        if (lease(step).validUntil().isEmpty()) {
            step.setLease(lease(step)
                    .with()
                    .validUntil(Optional.of(step.now.plus(LeaseFlows.DURATION)))
                    .nextAt(step.now)
                    .build());
        }
        if (lease(step).settling() instanceof Settling.Until(MonotonicTime time) && step.now.reached(time)) {
            step.setLease(lease(step).withSettling(new Settling.Done()));
            step.markDirty();
        }
        checkExpiry(step);
        if (isRenewalDue(step)
                && !step.log().isLeaderless()
                && step.datapath().snapshot().isPresent()) {
            step.setLease(lease(step)
                    .with()
                    .phase(Phase.STARTING_CLOCK)
                    .number(lease(step).number() + 1)
                    .startedAt(step.now)
                    .build());
            step.emit(new NodeEffect.WriteLease(lease(step).number(), List.of(LeaseFlows.clock(nonce(step)))));
        }
    }

    /** Reports the times of the next renewal, of the expiry, and at which the switch has settled. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        LeaseState lease = lease(step);
        lease.validUntil().ifPresent(expiry -> {
            timer.accept(expiry);
            if (lease.phase() == Phase.IDLE) {
                timer.accept(lease.nextAt());
            }
            if (lease.settling() instanceof Settling.Until(MonotonicTime time)) {
                timer.accept(time);
            }
        });
    }

    private static boolean isNeeded(StepContext step) {
        return Pool.SINGLE_PRIMARY.anyIn(step.log().cluster().model().pools())
                || LEASED.anyIn(step.datapath().serving());
    }

    private static boolean isRenewalDue(StepContext step) {
        LeaseState lease = lease(step);
        if (lease.phase() == Phase.IDLE) {
            return step.now.reached(lease.nextAt())
                    || (step.dirty() && !lease.granted().containsAll(primaries(step)));
        }
        // A barrier may wait in vain for the former leader.
        boolean leaderChanged = lease.phase() == Phase.CONFIRMING
                && !lease.startedAt().reached(step.log().leadershipSince());
        return leaderChanged || step.now.reached(lease.startedAt().plus(LeaseFlows.DURATION));
    }

    private static void checkExpiry(StepContext step) {
        boolean expired = lease(step).validUntil().filter(step.now::reached).isPresent();
        if (expired == lease(step).expired()) {
            return;
        }
        step.setLease(lease(step).withExpired(expired));
        step.markDirty();
        if (expired) {
            step.logEvent(
                    Severity.WARNING, "lease-lost", "no lease; this node forwards nothing to single-primary pools");
        } else {
            step.logEvent(Severity.INFO, "lease-regained", "lease renewed; this node forwards to single-primary pools");
        }
    }

    /** Continues a renewal after the switch has received its clock or its grants. */
    public static void onWritten(StepContext step, long number, boolean written) {
        LeaseState lease = lease(step);
        if (number != lease.number() || lease.phase() == Phase.IDLE) {
            return;
        }
        if (!written) {
            retry(step);
        } else if (lease.phase() == Phase.STARTING_CLOCK) {
            step.setLease(lease.withPhase(Phase.CONFIRMING));
            step.emit(new NodeEffect.ConfirmLease(number));
        } else if (lease.phase() == Phase.GRANTING) {
            step.setLease(lease.with()
                    .phase(Phase.IDLE)
                    .nextAt(
                            lease.granted().containsAll(primaries(step))
                                    ? lease.startedAt().plus(RENEWAL)
                                    : step.now)
                    .validUntil(Optional.of(lease.startedAt().plus(LeaseFlows.DURATION)))
                    .build());
            checkExpiry(step);
        }
    }

    /** Writes the grants once the applied state is at least as new as the clock. */
    public static void onConfirmed(StepContext step, long number, boolean passed) {
        if (number != lease(step).number() || lease(step).phase() != Phase.CONFIRMING) {
            return;
        }
        // No leader waits for a node that was removed.
        if (!passed || !step.settings().forwarders().contains(step.settings().self())) {
            retry(step);
            return;
        }
        SortedSet<Integer> primaries = primaries(step);
        LeaseFlows.Nonce nonce = nonce(step);
        step.setLease(
                lease(step).with().phase(Phase.GRANTING).granted(primaries).build());
        step.emit(new NodeEffect.WriteLease(
                number,
                primaries.stream()
                        .map(member -> LeaseFlows.grant(nonce, member))
                        .toList()));
    }

    /** Records that the switch may apply a change without this controller seeing its revalidation. */
    public static void onSwitchUnknown(StepContext step) {
        step.setLease(lease(step)
                .with()
                .settling(new Settling.Unread())
                .nextAt(step.now)
                .build());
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

    /** Includes the only member of a pool that is being converted, so that it keeps its traffic. */
    private static SortedSet<Integer> primaries(StepContext step) {
        ClusterState cluster = step.log().cluster();
        return Stream.concat(
                        Pool.SINGLE_PRIMARY.ids(cluster.model().pools()).stream(),
                        LEASED.ids(step.datapath().serving()).stream())
                .flatMap(pool -> cluster.generation(pool).stream())
                .map(PoolGeneration::eligible)
                .filter(eligible -> eligible.size() == 1)
                .map(eligible -> eligible.getFirst().id())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static LeaseFlows.Nonce nonce(StepContext step) {
        return new LeaseFlows.Nonce(step.settings().incarnation(), lease(step).number());
    }

    private static LeaseState lease(StepContext step) {
        return step.datapath().lease();
    }
}
