package io.quorumlb.ovs.install;

import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.time.Duration;

/**
 * Waits until a flow change is in effect, that is, until no datapath flow derived from the old flow tables is left.
 *
 * <p>The switch revalidates its datapath flows in rounds. The first round to end may have started before the change, so
 * only the second is conclusive. An unprompted round can take half a second to start, so each round is triggered by
 * touching the flow tables.
 */
final class Revalidation {
    private static final int ROUNDS = 2;
    private static final int WAKE_UP_FIRST_MILLIS = 2;
    private static final int WAKE_UP_LAST_MILLIS = 256;

    private Revalidation() {}

    /** Sends a request to the switch. */
    @FunctionalInterface
    interface Trigger {
        void fire() throws OpenFlowException;
    }

    /**
     * Waits for two revalidation rounds.
     *
     * @param trigger makes the switch start a round
     * @param wakeUp makes the switch run its main loop
     * @throws UnixControlException if the switch does not confirm them in time
     */
    static void await(UnixControl control, OvsBridge bridge, Trigger trigger, Trigger wakeUp)
            throws UnixControlException, OpenFlowException {
        for (int round = 0; round < ROUNDS; round++) {
            UnixControl.PendingCall wait = control.begin("revalidator/wait");
            trigger.fire();
            // If a round ends in the middle of the switch's main loop, the response waits until something wakes that
            // loop.
            for (int millis = WAKE_UP_FIRST_MILLIS;
                    millis <= WAKE_UP_LAST_MILLIS && wait.isPendingAfter(Duration.ofMillis(millis));
                    millis *= 2) {
                wakeUp.fire();
            }
            try {
                var _ = wait.result();
            } catch (UnixControlException failed) {
                if (!failed.rejected()) {
                    throw failed;
                }
                // The switch rejects the command if it has bridges of several datapath types.
                awaitWithSentinel(control, bridge, trigger);
                return;
            }
        }
    }

    private static void awaitWithSentinel(UnixControl control, OvsBridge bridge, Trigger trigger)
            throws UnixControlException, OpenFlowException {
        String type =
                BridgeTypes.parse(control.call("dpif/show"), bridge.name()).datapath();
        try (var sentinel = new FlowLimitSentinel(control, type)) {
            for (int round = 0; round < ROUNDS; round++) {
                sentinel.set();
                trigger.fire();
                sentinel.awaitReset(bridge.timeout());
            }
        }
    }
}
