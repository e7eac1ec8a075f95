package io.quorumlb.node.core.network;

import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.NetworkState.Unasked;
import io.quorumlb.node.core.state.network.NetworkView;
import java.time.Duration;
import java.util.Optional;

/** Polls the kernel's interfaces and neighbours once a second, and tracks local failures to send probes. */
public final class NetworkPolling {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Keeps the condition from flapping when probes are infrequent. */
    private static final Duration UNASKED_KEPT = Duration.ofMinutes(1);

    /** Another reason replaces one that has not recurred for this long, so that a past one hides no present one. */
    private static final Duration REASON_KEPT = Duration.ofSeconds(15);

    private NetworkPolling() {}

    public static void read(StepContext step, NetworkView view) {
        // An unchanged view keeps its identity, which makes later comparisons cheap.
        if (step.network.view().filter(view::equals).isEmpty()) {
            step.network = step.network.with(view);
        }
        AddressClaims.read(step, view);
        MulticastGroups.due(step);
    }

    /** Records that a probe could not be sent because of a local error. */
    public static void cannotAsk(StepContext step, String trouble) {
        Optional<Unasked> before = step.network.unasked();
        if (before.filter(known -> known.trouble().equals(trouble)).isEmpty()) {
            if (before.filter(known -> !step.now.reached(known.last().plus(REASON_KEPT)))
                    .isPresent()) {
                return;
            }
            step.say(Severity.WARNING, "cannot-ask", "%s", sentence(trouble));
            step.news = true;
        }
        step.network = step.network.with(Optional.of(new Unasked(trouble, step.now)));
    }

    /** Returns a description of the local error that prevents probing; empty if there is none. */
    public static Optional<String> unasked(NodeState state) {
        return state.network().unasked().map(unasked -> sentence(unasked.trouble()));
    }

    private static String sentence(String trouble) {
        return "this node cannot send probes because of a local error: " + trouble;
    }

    public static void due(StepContext step) {
        if (step.now.reached(step.network.nextRead())) {
            step.network = step.network.readingAt(step.now.plus(PERIOD));
            step.want(new NodeEffect.ReadNetwork());
        }
        if (step.network
                .unasked()
                .filter(unasked -> step.now.since(unasked.last()).compareTo(UNASKED_KEPT) > 0)
                .isPresent()) {
            step.say(Severity.INFO, "asks-again", "this node can send probes again");
            step.network = step.network.with(Optional.empty());
            step.news = true;
        }
    }
}
