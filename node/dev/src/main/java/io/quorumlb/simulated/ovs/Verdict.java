package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.FlowKey;
import java.util.List;

/** The result of sending one packet through a switch. */
public sealed interface Verdict {
    /** Returns the flows that the packet matched, in order. */
    List<FlowKey> path();

    /**
     * The switch sent the packet.
     *
     * @param departures the outputs in order; at least one
     * @param path the matched flows
     */
    record Sent(List<Departure> departures, List<FlowKey> path) implements Verdict {
        public Sent {
            departures = List.copyOf(departures);
            path = List.copyOf(path);
        }

        /** Returns the first departure that is not the copy of a connection, or else the first copy. */
        public Departure first() {
            return departures.stream()
                    .filter(departure -> !departure.packet().isCopy())
                    .findFirst()
                    .orElse(departures.getFirst());
        }
    }

    /**
     * The switch dropped the packet.
     *
     * @param table the last table
     * @param cause the reason for the drop
     * @param path the matched flows
     */
    record Dropped(int table, Cause cause, List<FlowKey> path) implements Verdict {
        public Dropped {
            path = List.copyOf(path);
        }
    }

    /**
     * One output of a packet.
     *
     * @param port the OpenFlow egress port
     * @param packet the packet with its headers at that point
     */
    record Departure(int port, Packet packet) {}

    /** The reason for a drop. */
    enum Cause {
        /** The switch is not running. */
        NO_SWITCH,
        /** No flow in the table matches. */
        NO_FLOW,
        /** The last matched flow has no output and no next table. */
        FLOW,
        /** The packet loops through the same flows, for example because one of them was deleted. */
        CIRCLE,
        /** The TTL expired. */
        TIME_TO_LIVE,
        /** The egress port does not exist or is the ingress port. */
        PORT
    }
}
