package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpFamily;

/** A network that this node cannot use. */
public sealed interface LinkFault {
    /** Returns the symptom, for the operator. */
    String reason();

    /** The node does not reach a segment's hosts, or the router to its remote members. */
    record OfSegment(String segment, String reason) implements LinkFault {}

    /** The node does not reach its next hop, and therefore no remote client of this address family. */
    record OfUplink(IpFamily family, String reason) implements LinkFault {}
}
