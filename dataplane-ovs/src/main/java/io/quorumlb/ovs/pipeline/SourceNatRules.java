package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The node state that the controller of source NAT reads. It ends the connections that the intent does not
 * allow.
 *
 * @param intent the last intent that the switch has verified
 * @param timeouts the time for which a copy must outlast its connection's last report
 * @param peers the other forwarding nodes, by name
 * @param current false if the intent may be outdated or partial. The search for connections to end then waits
 * @param resets the latest resets by operators, oldest first
 */
public record SourceNatRules(
        SwitchIntent intent,
        ConntrackTimeouts timeouts,
        SortedMap<String, Peer> peers,
        boolean current,
        List<ConnectionReset> resets) {
    /** The state of another node. */
    public enum Peer {
        /** Its switch may forward, even if its controller is down. */
        LIVE,
        /** It is fetching a whole table, so it needs only new copies. */
        FILLING,
        /** Its switch is gone, with all its connections. */
        FAILED
    }

    public SourceNatRules {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        resets = List.copyOf(resets);
    }

    /** Creates rules without resets. */
    public SourceNatRules(
            SwitchIntent intent, ConntrackTimeouts timeouts, SortedMap<String, Peer> peers, boolean current) {
        this(intent, timeouts, peers, current, List.of());
    }

    /** Returns true if a listener uses source NAT. */
    public boolean isInUse() {
        return intent.listeners().stream().anyMatch(listener -> intent.forwardingOf(listener) == Forwarding.SOURCE_NAT);
    }

    /** Returns true if the rules are equal and share their intent, which is too large to compare. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isSameAs(SourceNatRules other) {
        return intent == other.intent
                && timeouts.equals(other.timeouts)
                && peers.equals(other.peers)
                && current == other.current
                && resets.equals(other.resets);
    }
}
