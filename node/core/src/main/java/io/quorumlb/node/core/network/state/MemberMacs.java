package io.quorumlb.node.core.network.state;

import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Optional;

/** Finds the MAC addresses of members. It is the only input of a served pool that comes from the node's network. */
public record MemberMacs(LocalLinks links, NeighbourMacs neighbours) {
    /** Returns the MAC address of a member or its router; empty if it is unresolved, or the node has no link to the segment. */
    public Optional<MacAddress> mac(Segment segment, IpAddress member) {
        return links.key(segment.name(), segment.nextHop(member, links.nextHops()))
                .flatMap(key -> Optional.ofNullable(links.hostMacs().get(key))
                        .or(() -> neighbours.mac(key.interfaceName(), key.address())));
    }
}
