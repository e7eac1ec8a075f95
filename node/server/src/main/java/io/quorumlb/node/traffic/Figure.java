package io.quorumlb.node.traffic;

import io.quorumlb.net.Forwarding;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A field of {@link TrafficStats}. */
public enum Figure {
    OPEN_CONNECTIONS,
    NEW_CONNECTIONS,
    RECEIVED_BITS,
    RETURNED_BITS,
    RECEIVED_PACKETS,
    RETURNED_PACKETS;

    static final List<Figure> ALL = List.of(values());

    /** Returns the figures that the nodes measure in a forwarding mode. */
    public static Set<Figure> measuredWith(Forwarding forwarding) {
        if (forwarding == Forwarding.SOURCE_NAT) {
            return EnumSet.allOf(Figure.class);
        }
        return forwarding.returnsDirectly()
                ? EnumSet.of(RECEIVED_BITS, RECEIVED_PACKETS)
                : EnumSet.of(RECEIVED_BITS, RECEIVED_PACKETS, RETURNED_BITS, RETURNED_PACKETS);
    }

    /** Returns the figures that remain if the open connections are unknown. */
    public static List<Figure> withoutOpenConnections(Collection<Figure> figures) {
        return figures.stream().filter(figure -> figure != OPEN_CONNECTIONS).toList();
    }

    /** Returns the figure's value; 0 if it is absent. */
    double get(TrafficStats stats) {
        return switch (this) {
            case OPEN_CONNECTIONS -> Integer.toUnsignedLong(stats.getOpenConnections());
            case NEW_CONNECTIONS -> stats.getNewConnectionsPerSecond();
            case RECEIVED_BITS -> stats.getReceivedBitsPerSecond();
            case RETURNED_BITS -> stats.getReturnedBitsPerSecond();
            case RECEIVED_PACKETS -> stats.getReceivedPacketsPerSecond();
            case RETURNED_PACKETS -> stats.getReturnedPacketsPerSecond();
        };
    }

    /** Sets the figure. Rates are rounded to two decimals, which keeps the JSON form short. */
    TrafficStats.Builder set(TrafficStats.Builder stats, double value) {
        double rate = Math.rint(value * 100) / 100;
        return switch (this) {
            case OPEN_CONNECTIONS -> stats.setOpenConnections((int) Math.rint(value));
            case NEW_CONNECTIONS -> stats.setNewConnectionsPerSecond(rate);
            case RECEIVED_BITS -> stats.setReceivedBitsPerSecond(rate);
            case RETURNED_BITS -> stats.setReturnedBitsPerSecond(rate);
            case RECEIVED_PACKETS -> stats.setReceivedPacketsPerSecond(rate);
            case RETURNED_PACKETS -> stats.setReturnedPacketsPerSecond(rate);
        };
    }
}
