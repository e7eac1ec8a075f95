package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpFamily;

/** A network that this node cannot use. */
public sealed interface LinkFault {
    /** Returns the symptom, for the operator. It stays the same while the fault lasts. */
    String reason();

    /** The node reaches neither the clients of the segment's VIPs nor the segment's members. */
    record OfSegment(String segment, String reason) implements LinkFault {}

    /** The node does not reach its next hop, and therefore no remote client of this address family. */
    record OfUplink(IpFamily family, String reason) implements LinkFault {}
}
