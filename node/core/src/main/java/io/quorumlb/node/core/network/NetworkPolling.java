package io.quorumlb.node.core.network;

import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.NetworkState.Unasked;
import io.quorumlb.node.core.state.network.NetworkView;
import java.time.Duration;
import java.util.Optional;

/** Reads the kernel's interfaces and neighbours once a second, and notes when the kernel does not let this node ask others. */
public final class NetworkPolling {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Questions that are seldom asked must not make it come and go. */
    private static final Duration UNASKED_KEPT = Duration.ofMinutes(1);

    /** Another reason replaces one that has not recurred for this long, so that a past one hides no present one. */
    private static final Duration REASON_KEPT = Duration.ofSeconds(15);

    private NetworkPolling() {}

    public static void read(StepContext step, NetworkView view) {
        // Nearly always it is as it was, and then the same object: comparing is cheap.
        if (step.network.view().filter(view::equals).isEmpty()) {
            step.network = step.network.with(view);
        }
        AddressClaims.read(step, view);
        MulticastGroups.due(step);
    }

    /** A question never left this node. */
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

    /** Returns what keeps this node from asking others, for people; empty if nothing does. */
    public static Optional<String> unasked(NodeState state) {
        return state.network().unasked().map(unasked -> sentence(unasked.trouble()));
    }

    private static String sentence(String trouble) {
        return "this node cannot ask who is up, for a reason of its own: " + trouble;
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
            step.say(Severity.INFO, "asks-again", "nothing keeps this node from asking who is up any more");
            step.network = step.network.with(Optional.empty());
            step.news = true;
        }
    }
}
