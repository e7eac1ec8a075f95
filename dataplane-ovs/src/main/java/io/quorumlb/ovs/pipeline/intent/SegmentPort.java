package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A segment's port.
 *
 * @param port the switch's attachment to the segment
 * @param gateways the gateway and source addresses that this node currently responds for, of both families
 * @param sources this node's own gateway and source addresses, even while another node responds for them
 * @param peerSources those of the other nodes
 * @param relayed the peer sources whose preferred owner is in the cluster, each with that node's MAC address
 * @param vips all owned VIPs of the segment, whichever node owns them
 * @param yielded the VIPs of this node for which the switch has received a peer's claim with a higher revision
 * @param peers the other nodes' MAC addresses in the segment
 * @param router the MAC address of the segment's router, by address family; absent if there is none or it is
 *     unresolved
 * @param prefixes the segment's prefix, by address family
 * @param routed true if the nodes share no link. BGP then announces their addresses, and tunnels lead to the peers
 */
@RecordBuilder
public record SegmentPort(
        Port port,
        SortedSet<IpAddress> gateways,
        SortedSet<IpAddress> sources,
        SortedSet<IpAddress> peerSources,
        SortedMap<IpAddress, MacAddress> relayed,
        SortedMap<IpAddress, SegmentVip> vips,
        SortedSet<IpAddress> yielded,
        SortedSet<MacAddress> peers,
        SortedMap<IpFamily, MacAddress> router,
        SortedMap<IpFamily, InterfacePrefix> prefixes,
        boolean routed)
        implements SegmentPortBuilder.With {
    public SegmentPort {
        gateways = Collections.unmodifiableSortedSet(new TreeSet<>(gateways));
        sources = Collections.unmodifiableSortedSet(new TreeSet<>(sources));
        peerSources = Collections.unmodifiableSortedSet(new TreeSet<>(peerSources));
        relayed = Collections.unmodifiableSortedMap(new TreeMap<>(relayed));
        vips = Collections.unmodifiableSortedMap(new TreeMap<>(vips));
        yielded = Collections.unmodifiableSortedSet(new TreeSet<>(yielded));
        peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
        router = Collections.unmodifiableSortedMap(new TreeMap<>(router));
        prefixes = Collections.unmodifiableSortedMap(new TreeMap<>(prefixes));
    }

    /** Creates a segment that has only gateway addresses. */
    public SegmentPort(Port port, SortedSet<IpAddress> gateways) {
        this(
                port,
                gateways,
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                false);
    }

    /** Returns the addresses for which this node responds to ARP and ND. */
    public SortedSet<IpAddress> neighbourAddresses() {
        return routed ? Collections.emptySortedSet() : gateways;
    }

    /** Returns the addresses whose packets the network may bring here. Routers fail an address over without a commit. */
    public Stream<IpAddress> attracted() {
        return routed ? Stream.concat(sources.stream(), peerSources.stream()) : gateways.stream();
    }

    /** Returns true for the MAC address of this node or a peer. */
    public boolean isNode(MacAddress mac) {
        return mac.equals(port.mac()) || peers.contains(mac);
    }

    /** Returns true if the switch responds to ARP or neighbour discovery for the owned VIP. */
    public boolean answers(IpAddress vip) {
        SegmentVip ownership = vips.get(vip);
        return ownership != null && ownership.owner() && !yielded.contains(vip);
    }

    /**
     * Returns true if the other nodes test this switch with echo requests to its own gateway address. It then
     * responds to them even while that address has failed over.
     */
    public boolean probedByEcho() {
        return port.shared() || routed || !vips.isEmpty();
    }
}
