package io.quorumlb.ovs.openflow;

import io.quorumlb.net.IpAddress;

/** A request to the switch in response to a packet-in. The switch executes responses in order and confirms none. */
public sealed interface PacketInResponse
        permits OutgoingFrame, PacketInResponse.Reinject, PacketInResponse.FlushConnection {
    /**
     * Runs a frame's actions as if it had arrived on a port. Setting {@code in_port} in an action would not do: the
     * switch then drops the packet at its first recirculation.
     *
     * @param port OpenFlow input port
     * @param frame the frame and its actions
     */
    record Reinject(int port, OutgoingFrame frame) implements PacketInResponse {}

    /**
     * Deletes one conntrack entry, in constant time.
     *
     * @param zone conntrack zone
     * @param source source address in the original direction, before translation
     * @param destination destination address, likewise
     * @param protocol TCP or UDP
     * @param sourcePort source port
     * @param destinationPort destination port
     */
    record FlushConnection(
            int zone, IpAddress source, IpAddress destination, int protocol, int sourcePort, int destinationPort)
            implements PacketInResponse {
        /** Rejects port 0, which the switch would take for a wildcard and respond to by scanning the whole table. */
        public FlushConnection {
            if (sourcePort == 0 || destinationPort == 0) {
                throw new IllegalArgumentException("a connection to flush needs both ports");
            }
        }
    }
}
