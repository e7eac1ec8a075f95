package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.flow.SwitchPort;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32;

/**
 * The inputs of the tunnel flows. They come from the configuration, because a pool gets its first generation only after
 * its members have been probed through the tunnel.
 *
 * @param host the internal port of the {@link ProbeNetwork}, through which all outer packets pass
 * @param ports the OpenFlow numbers of the tunnel ports that the switch has
 * @param endpoints the members that this node can reach, by ID
 * @param probes the health checks of these members
 * @param accepted the senders of overflow, by VIP
 * @param fallbacks the configured fallback pool of each listener on such a VIP, by listener ID
 */
public record Tunnels(
        SwitchPort host,
        SortedMap<TunnelType, Integer> ports,
        SortedMap<Integer, Endpoint> endpoints,
        List<Probe> probes,
        SortedMap<IpAddress, Senders> accepted,
        SortedMap<Integer, Integer> fallbacks) {
    public Tunnels {
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
        endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
        probes = List.copyOf(probes);
        accepted = Collections.unmodifiableSortedMap(new TreeMap<>(accepted));
        fallbacks = Collections.unmodifiableSortedMap(new TreeMap<>(fallbacks));
    }

    /**
     * The far end of a tunnel.
     *
     * @param tunnel the pool's settings; the switch has the port of their type
     * @param port the port of the member's segment
     * @param source the outer source address
     * @param address the outer destination address
     * @param nextHop the MAC address of the member or its router
     */
    public record Endpoint(Tunnel tunnel, Port port, IpAddress source, IpAddress address, MacAddress nextHop) {}

    /**
     * The health check of one VIP on one member.
     *
     * @param source the inner source address, to which the member replies directly
     */
    public record Probe(int member, IpAddress vip, IpAddress source) {}

    /** The networks that may send overflow for a VIP, and their encapsulation. */
    public record Senders(TunnelType type, SortedSet<InterfacePrefix> networks) {
        public Senders {
            networks = Collections.unmodifiableSortedSet(new TreeSet<>(networks));
        }
    }

    /** Returns each member's stand-in for the outer destination. It follows the ID, so a new member displaces no other. */
    public Map<Integer, IpAddress> endpointStandIns() {
        return assign(ProbeNetwork.Block.ENDPOINTS, endpoints.keySet(), _ -> IpFamily.IPV4, id -> id);
    }

    /** Returns the address that the host calls for each probe. */
    public Map<Probe, IpAddress> probeStandIns() {
        return assign(
                ProbeNetwork.Block.PROBES,
                probes,
                probe -> probe.vip.family(),
                probe -> hash(probe.vip) + probe.member);
    }

    /** Returns each sending network's stand-in for the outer source. */
    public Map<InterfacePrefix, IpAddress> senderStandIns() {
        SortedSet<InterfacePrefix> networks = new TreeSet<>();
        accepted.values().forEach(senders -> networks.addAll(senders.networks));
        return assign(
                ProbeNetwork.Block.SENDERS,
                networks,
                _ -> IpFamily.IPV4,
                network -> hash(network.address()) + network.length());
    }

    private static int hash(IpAddress address) {
        var hash = new CRC32();
        hash.update(address.bytes());
        return (int) hash.getValue();
    }

    /** Gives each key its preferred address of a block, or the next free one. */
    private static <K> Map<K, IpAddress> assign(
            ProbeNetwork.Block block, Collection<K> keys, Function<K, IpFamily> family, ToIntFunction<K> preferred) {
        Map<K, IpAddress> standIns = new LinkedHashMap<>();
        var taken = new BitSet();
        for (K key : keys.stream().limit(block.size()).toList()) {
            int free = taken.nextClearBit(Math.floorMod(preferred.applyAsInt(key), block.size()));
            int number = free < block.size() ? free : taken.nextClearBit(0);
            taken.set(number);
            standIns.put(key, block.standIn(family.apply(key), number));
        }
        return standIns;
    }
}
