package io.quorumlb.node.core.report;

import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.VipConflict;
import java.util.List;
import java.util.Optional;

/**
 * Whether clients reach an owned VIP. Service status, cluster status, the API and the metrics all use this one rule.
 *
 * @param vip the address
 * @param owner the committed owner; empty until the leader has assigned one
 * @param state the overall status
 * @param reason the reason for the status; empty if the VIP is answered
 * @param conflicts the hosts outside the cluster that answer for it too
 */
public record VipHealth(
        IpAddress vip, Optional<VipOwner> owner, State state, String reason, List<VipConflict> conflicts) {
    /** The status as clients experience it. */
    public enum State {
        /** The owner has verified that it answers for the VIP and forwards its traffic. */
        ANSWERED,
        /** The owner has not verified that, but its switch or that of an earlier or later owner is forwarding. */
        UNVERIFIED,
        /** No node is known to answer and forward. */
        UNANSWERED,
        /** No node answers, on purpose. */
        WITHDRAWN
    }

    public VipHealth {
        conflicts = List.copyOf(conflicts);
    }

    /** Returns the reason as a message that names the VIP. */
    public String describe() {
        return "VIP %s: %s".formatted(vip, reason);
    }
}
