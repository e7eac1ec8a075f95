package io.quorumlb.ovs.pipeline.listener;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.util.List;
import java.util.Optional;

/** Computes the listener that {@link ListenerFlows table 8} selects for a packet. */
public final class ListenerSelection {
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;

    private ListenerSelection() {}

    /** Returns the listener of a packet; empty if none matches. */
    public static Optional<ServedListener> of(SwitchIntent intent, Tuple tuple) {
        return of(intent.listeners(), tuple);
    }

    /** Returns the listener of a packet among some that include all those of its VIP. */
    public static Optional<ServedListener> of(List<ServedListener> listeners, Tuple tuple) {
        // A loop, because this runs several times for each copied connection.
        ServedListener narrowest = null;
        for (ServedListener listener : listeners) {
            if (matches(listener, tuple)
                    && (narrowest == null || width(listener.traffic()) < width(narrowest.traffic()))) {
                narrowest = listener;
            }
        }
        return Optional.ofNullable(narrowest);
    }

    private static boolean matches(ServedListener listener, Tuple tuple) {
        if (!listener.vip().equals(tuple.destination()) || isNeverForwarded(tuple)) {
            return false;
        }
        return switch (listener.traffic()) {
            case Traffic.Ports(var transport, PortRange(int first, int last), var _) ->
                transport.number() == tuple.protocol()
                        && first <= tuple.destinationPort()
                        && tuple.destinationPort() <= last;
            case Traffic.AllPorts(var transport) -> transport.number() == tuple.protocol();
            case Traffic.Everything() -> true;
        };
    }

    /** Port 0 is malformed, and the node handles ICMP itself. */
    private static boolean isNeverForwarded(Tuple tuple) {
        return switch (tuple.protocol()) {
            case Tuple.TCP, Tuple.UDP -> tuple.destinationPort() == 0;
            case ICMP -> tuple.destination().family() == IpFamily.IPV4;
            case ICMPV6 -> tuple.destination().family() == IpFamily.IPV6;
            default -> false;
        };
    }

    /** Returns the width of a listener's match. The narrowest listener wins. */
    public static int width(Traffic traffic) {
        return switch (traffic) {
            case Traffic.Ports ports -> ports.ports().last() - ports.ports().first();
            case Traffic.AllPorts _ -> PortRange.PORT_MAX;
            case Traffic.Everything _ -> PortRange.PORT_MAX + 1;
        };
    }
}
