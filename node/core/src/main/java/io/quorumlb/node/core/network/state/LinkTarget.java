package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import java.util.Optional;

/**
 * Something that a node must reach to forward: a segment, a segment's router or a next hop.
 *
 * @param segment the segment's name; empty for a next hop
 * @param router the host that must respond; empty if any host of the segment will do
 */
public record LinkTarget(Attachment link, Optional<String> segment, Optional<IpAddress> router) {
    /** Returns the name in reports. It omits the router's address, because nodes may have different next hops. */
    public String name() {
        return segment.map(LinkTarget::nameOf).orElse("uplink")
                + router.map(address -> "/" + address.family().name()).orElse("");
    }

    /** Returns a segment's name in reports. */
    public static String nameOf(String segment) {
        return "segment/" + segment;
    }

    /** Returns the fault of a node that does not reach this target. */
    public LinkFault fault(String reason) {
        return segment.isPresent()
                ? new LinkFault.OfSegment(segment.get(), reason)
                : new LinkFault.OfUplink(router.orElseThrow().family(), reason);
    }

    /** Returns the reason for a fault that only the missing responses show. */
    public String describeSilence() {
        return router.map(address -> "router %s does not respond on %s".formatted(address, link.interfaceName()))
                .orElseGet(() ->
                        "no host of segment %s responds on %s".formatted(segment.orElseThrow(), link.interfaceName()));
    }
}
