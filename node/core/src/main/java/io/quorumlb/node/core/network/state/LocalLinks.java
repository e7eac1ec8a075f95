package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The node's links to the segments. They decide on which interface a member is resolved, and whether it is the host itself.
 *
 * @param attachments by segment name
 * @param hostMacs the host's addresses on its shared links, each with the interface's MAC address
 * @param nextHops the routers on the uplink, which are also those of a routed segment
 */
public record LocalLinks(
        SortedMap<String, Attachment> attachments,
        SortedMap<NeighbourKey, MacAddress> hostMacs,
        SortedMap<IpFamily, IpAddress> nextHops) {
    public static LocalLinks of(
            SortedMap<String, Attachment> attachments,
            SortedMap<IpFamily, IpAddress> nextHops,
            Optional<NetworkView> network) {
        SortedMap<NeighbourKey, MacAddress> macs = new TreeMap<>();
        for (Attachment link : attachments.values()) {
            if (link.shared()) {
                network.map(view -> view.interfaces().get(link.interfaceName()))
                        .ifPresent(own -> own.addresses()
                                .forEach(address ->
                                        macs.put(new NeighbourKey(link.interfaceName(), address), own.mac())));
            }
        }
        return new LocalLinks(attachments, Collections.unmodifiableSortedMap(macs), nextHops);
    }

    /** Returns the key of an address in a segment; empty if the node has no link to that segment. */
    public Optional<NeighbourKey> key(String segment, IpAddress address) {
        return Optional.ofNullable(attachments.get(segment))
                .map(link -> new NeighbourKey(link.interfaceName(), address));
    }
}
