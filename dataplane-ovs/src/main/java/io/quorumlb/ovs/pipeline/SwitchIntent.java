package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The desired forwarding state of a node: every input from which its flows are built.
 *
 * @param uplink the port towards clients
 * @param nextHops MAC address of the next-hop router for replies, by address family; while it is unresolved, the entry
 *     is absent and that family's replies are dropped
 * @param segments by segment name
 * @param listeners the listeners to serve
 * @param pools tables and members
 * @param routers addresses of the routers on the uplink, whose ARP and ND announcements the node accepts
 * @param slotFunction the hash that assigns slots to TCP connections
 * @param datapath the datapath type, which determines the available actions
 * @param zones the conntrack zones that the flows use
 */
public record SwitchIntent(
        Port uplink,
        SortedMap<IpFamily, MacAddress> nextHops,
        SortedMap<String, SegmentPort> segments,
        List<ServedListener> listeners,
        List<ServedPool> pools,
        SortedSet<IpAddress> routers,
        SlotFunction slotFunction,
        DatapathType datapath,
        ConntrackZones zones) {
    public SwitchIntent {
        routers = Collections.unmodifiableSortedSet(new TreeSet<>(routers));
        nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        listeners = List.copyOf(listeners);
        pools = List.copyOf(pools);
    }

    /** Creates the intent of a node without a configured zone range. */
    public SwitchIntent(
            Port uplink,
            SortedMap<IpFamily, MacAddress> nextHops,
            SortedMap<String, SegmentPort> segments,
            List<ServedListener> listeners,
            List<ServedPool> pools,
            SortedSet<IpAddress> routers,
            SlotFunction slotFunction,
            DatapathType datapath) {
        this(
                uplink,
                nextHops,
                segments,
                listeners,
                pools,
                routers,
                slotFunction,
                datapath,
                new ConntrackZones.ByPoolId());
    }

    /** Returns this intent with other conntrack zones. */
    public SwitchIntent with(ConntrackZones other) {
        return new SwitchIntent(uplink, nextHops, segments, listeners, pools, routers, slotFunction, datapath, other);
    }

    /** Returns this intent with another slot function. */
    public SwitchIntent withSlotFunction(SlotFunction other) {
        return new SwitchIntent(uplink, nextHops, segments, listeners, pools, routers, other, datapath, zones);
    }

    /** Returns this intent with other listeners and pools. */
    public SwitchIntent with(List<ServedListener> otherListeners, List<ServedPool> otherPools) {
        return new SwitchIntent(
                uplink, nextHops, segments, otherListeners, otherPools, routers, slotFunction, datapath, zones);
    }

    /** Returns the pool with this ID, if it is served. */
    public Optional<ServedPool> pool(int id) {
        return pools.stream().filter(pool -> pool.id() == id).findFirst();
    }

    /** Returns the MAC address of a family's next-hop router, if it is resolved. */
    public Optional<MacAddress> nextHop(IpFamily family) {
        return Optional.ofNullable(nextHops.get(family));
    }

    /**
     * The switch's attachment to a network.
     *
     * @param number OpenFlow port towards the network
     * @param internal OpenFlow port of the node's internal interface in that network
     * @param mac the node's MAC address
     * @param addresses the node's local addresses of both families, including IPv6 link-local ones
     */
    public record Port(int number, int internal, MacAddress mac, SortedSet<IpAddress> addresses) {
        public Port {
            addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
        }
    }

    /**
     * A segment's port.
     *
     * @param port the switch's attachment to the segment
     * @param gateways the gateway addresses that this node owns here, of both families; members route their replies
     *     through them
     */
    public record SegmentPort(Port port, SortedSet<IpAddress> gateways) {
        public SegmentPort {
            gateways = Collections.unmodifiableSortedSet(new TreeSet<>(gateways));
        }
    }

    /**
     * A listener.
     *
     * @param id 1..65535
     * @param poolId pool that serves it
     * @param vip address
     * @param traffic the protocols and ports that it matches
     * @param hash the packet fields that determine the slot
     * @param whenEmpty the policy while the pool is empty
     * @param fallback ID of the fallback pool, if any
     * @param remembered whether the switch tracks its UDP flows at all times
     */
    public record ServedListener(
            int id,
            int poolId,
            IpAddress vip,
            Traffic traffic,
            HashFields hash,
            EmptyPolicy whenEmpty,
            Optional<Integer> fallback,
            boolean remembered) {
        /** Returns true if the listener matches UDP packets. */
        boolean matchesUdp() {
            return traffic.transport()
                    .filter(transport -> transport != Protocol.UDP)
                    .isEmpty();
        }

        /** Returns true if the pool is the listener's own pool or its fallback pool. */
        public boolean reaches(int pool) {
            return poolId == pool || fallsBackTo(pool);
        }

        /** Returns true if the pool is the listener's fallback pool. */
        public boolean fallsBackTo(int pool) {
            return fallback.equals(Optional.of(pool));
        }
    }

    /** Whether a pool's listeners use its slots. */
    public enum PoolStatus {
        /** The listeners use the pool's slots. */
        SERVING,
        /** The pool is empty, so its listeners apply their {@link EmptyPolicy}. */
        EMPTY
    }

    /**
     * A pool's generation, with everything that its flows need.
     *
     * @param id pool ID
     * @param generation generation number
     * @param digest digest of the table
     * @param table slot to member
     * @param members all members of the generation, eligible or not, so that replies of drained members still pass
     * @param failOpen slot to member over all enabled members; present if a listener needs it
     * @param status whether its listeners use its slots
     * @param handover the connection handover state; empty if the pool does not use conntrack
     */
    public record ServedPool(
            int id,
            long generation,
            Digest digest,
            SlotTable table,
            List<ServedMember> members,
            Optional<SlotTable> failOpen,
            PoolStatus status,
            Optional<Handover> handover) {
        public ServedPool {
            members = List.copyOf(members);
        }

        /** Returns this pool with other members. The connections of removed members are released. */
        public ServedPool with(List<ServedMember> others) {
            SortedSet<Integer> removed = new TreeSet<>();
            members.forEach(member -> removed.add(member.id()));
            others.forEach(member -> removed.remove(member.id()));
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    others,
                    failOpen,
                    status,
                    removed.isEmpty() ? handover : handover.map(slots -> slots.without(removed, table)));
        }

        /** Returns this pool with a handover. */
        public ServedPool with(Handover slots) {
            return new ServedPool(id, generation, digest, table, members, failOpen, status, Optional.of(slots));
        }
    }

    /**
     * A member.
     *
     * @param id member ID
     * @param address its address
     * @param port its port, used by single-port listeners that set no member port
     * @param segment name of its segment
     * @param mac its MAC address; empty while it is unresolved
     */
    public record ServedMember(int id, IpAddress address, int port, String segment, Optional<MacAddress> mac) {}
}
