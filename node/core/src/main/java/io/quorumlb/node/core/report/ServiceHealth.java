package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import java.util.List;
import java.util.Optional;

/**
 * Whether the clients of a listener are served. The CLI, the API and the metrics all use this one rule.
 *
 * @param listener the listener
 * @param state the overall status
 * @param serving the number of members that receive its traffic
 * @param desired the number of members that should receive traffic
 * @param nodes the number of nodes that export its VIP over an Established BGP session and have its table in their
 *     switch; for an owned VIP, the number that can forward it, or 0 unless its owner does
 * @param reasons one message for each reason why it is not fully serving
 * @param notes facts that do not affect the state
 * @param sinceMillis the last change of the set of eligible members, in milliseconds since the epoch; 0 if unknown
 * @param vip the status of its VIP if that is an owned VIP
 * @param causes the origin of the reasons
 * @param handshakes the outcomes of its clients' recent handshakes; empty if they are not counted
 */
public record ServiceHealth(
        Listener listener,
        State state,
        int serving,
        int desired,
        int nodes,
        List<String> reasons,
        List<String> notes,
        long sinceMillis,
        Optional<VipHealth> vip,
        Causes causes,
        Optional<HandshakeCounts> handshakes) {
    /** The status as clients experience it. */
    public enum State {
        SERVING,
        /** Clients are served, but a member or a node is missing, or too many handshakes fail. */
        DEGRADED,
        /** No client is served. */
        DOWN,
        /** The pool never had a member, or the load balancer is disabled. */
        IDLE
    }

    /**
     * The servers and nodes behind a status, which other listeners may share.
     *
     * @param servers the hosts of the failed members that the reasons name
     * @param nodes the nodes that degrade the listener
     * @param nodeReasons the reasons that describe these nodes
     */
    public record Causes(List<IpAddress> servers, List<NodeId> nodes, List<String> nodeReasons) {
        public static final Causes NONE = new Causes(List.of(), List.of(), List.of());
    }

    public ServiceHealth {
        reasons = List.copyOf(reasons);
        notes = List.copyOf(notes);
    }

    /** Creates the status of a listener whose VIP is announced by BGP. */
    public ServiceHealth(
            Listener listener,
            State state,
            int serving,
            int desired,
            int nodes,
            List<String> reasons,
            long sinceMillis) {
        this(
                listener,
                state,
                serving,
                desired,
                nodes,
                reasons,
                List.of(),
                sinceMillis,
                Optional.empty(),
                Causes.NONE,
                Optional.empty());
    }
}
