package io.quorumlb.node.core.network;

import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.network.state.NetworkState.SendFailure;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.PhasedSchedule;
import java.time.Duration;
import java.util.Optional;

/**
 * Requests the kernel's interfaces and neighbours once a second, and tracks local failures to send probes. The shell reads
 * only the parts that have changed.
 */
public final class NetworkPolling {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Keeps the condition from flapping when probes are infrequent. */
    private static final Duration SEND_FAILURE_KEPT = Duration.ofMinutes(1);

    /** Another reason replaces one that has not recurred for this long, so that a past one hides no present one. */
    private static final Duration REASON_KEPT = Duration.ofSeconds(15);

    private NetworkPolling() {}

    public static void onNetworkRead(StepContext step, NetworkView view) {
        // An unchanged view keeps its identity, which makes later comparisons cheap.
        if (step.network().view().filter(view::equals).isEmpty()) {
            SharedLinkCheck.logChanges(step, step.network().view(), view);
            step.setNetwork(step.network().with(view));
            // A request may have lacked a source address.
            NeighbourResolution.retryNow(step);
        }
        AddressClaims.onKernelTable(step, view);
        MulticastGroups.reconcile(step);
    }

    /** Records that a probe could not be sent because of a local error. */
    public static void onSendFailure(StepContext step, String error) {
        Optional<SendFailure> before = step.network().sendFailure();
        if (before.filter(known -> known.error().equals(error)).isEmpty()) {
            if (before.filter(known -> !step.now.reached(known.last().plus(REASON_KEPT)))
                    .isPresent()) {
                return;
            }
            step.logEvent(Severity.WARNING, "cannot-ask", "%s", describe(error));
            step.markDirty();
        }
        step.setNetwork(step.network().with(Optional.of(new SendFailure(error, step.now))));
    }

    /** Forgets the last send failure, so that the next one is recorded whatever its reason. */
    public static void clearSendFailure(StepContext step) {
        step.setNetwork(step.network().with(Optional.empty()));
    }

    /** Makes the next poll due at once. */
    public static void pollNow(StepContext step) {
        step.setNetwork(step.network().withNextRead(step.now));
    }

    /** Returns a description of the local error that prevents probing; empty if there is none. */
    public static Optional<String> sendFailure(NodeState state) {
        return state.network().sendFailure().map(failure -> describe(failure.error()));
    }

    private static String describe(String error) {
        return "this node cannot send probes because of a local error: " + error;
    }

    public static void tick(StepContext step) {
        if (step.now.reached(step.network().nextRead())) {
            // With a heartbeat, so that a quiet node keeps the period.
            String self = step.settings().self().value();
            step.setNetwork(step.network()
                    .withNextRead(PhasedSchedule.nextOnGrid(step.now, self, PERIOD, self, GossipState.PERIOD)));
            step.emit(new NodeEffect.ReadNetwork());
        }
        if (step.network()
                .sendFailure()
                .filter(failure -> step.now.since(failure.last()).compareTo(SEND_FAILURE_KEPT) > 0)
                .isPresent()) {
            step.logEvent(Severity.INFO, "asks-again", "this node can send probes again");
            clearSendFailure(step);
            step.markDirty();
        }
    }
}
