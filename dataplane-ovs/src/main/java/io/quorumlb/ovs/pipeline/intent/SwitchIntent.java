package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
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
 * @param sharedServers the servers that several {@code nat} pools reach on the same ports, because one of them has
 *     deleted the server and keeps its connections. Each has the IDs of its pools, that with the oldest connections first
 * @param routers addresses of the routers on the uplink, whose ARP and ND announcements the node accepts
 * @param slotFunction the hash that assigns slots to packets
 * @param datapath the datapath type, which determines the available actions
 * @param zones the conntrack zones that the flows use
 * @param filters the listeners' allow and deny lists
 * @param fragments the IDs of the listeners that forward fragmented packets
 * @param probes the paths of health checks to VIPs; empty if there are none
 * @param tunnels the tunnels to members and from other clusters; empty if there are none
 * @param replication how the connection table is replicated; empty for a switch without that table, on which no pool can have a handover or a shared member port
 * @param links the ports without a segment and the routes to clients
 */
@RecordBuilder
public record SwitchIntent(
        Port uplink,
        SortedMap<IpFamily, MacAddress> nextHops,
        SortedMap<String, SegmentPort> segments,
        List<ServedListener> listeners,
        List<ServedPool> pools,
        SortedMap<MemberKey, List<Integer>> sharedServers,
        SortedSet<IpAddress> routers,
        SlotFunction slotFunction,
        DatapathType datapath,
        ConntrackZones zones,
        SourceFilters filters,
        SortedSet<Integer> fragments,
        Optional<VipProbes> probes,
        Optional<Tunnels> tunnels,
        Optional<Replication> replication,
        Links links)
        implements SwitchIntentBuilder.With {
    public SwitchIntent {
        fragments = Collections.unmodifiableSortedSet(new TreeSet<>(fragments));
        routers = Collections.unmodifiableSortedSet(new TreeSet<>(routers));
        nextHops = Collections.unmodifiableSortedMap(new TreeMap<>(nextHops));
        segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        listeners = List.copyOf(listeners);
        pools = List.copyOf(pools);
        sharedServers = Collections.unmodifiableSortedMap(new TreeMap<>(sharedServers));
    }

    /** Creates the intent of a switch with only the basic tables, and without a configured zone range. */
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
                new TreeMap<>(),
                routers,
                slotFunction,
                datapath,
                new ConntrackZones.Unconfigured(),
                SourceFilters.NONE,
                new TreeSet<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Links.NONE);
    }

    /** Returns this intent with other conntrack zones. */
    public SwitchIntent with(ConntrackZones other) {
        return withZones(other);
    }

    /** Returns this intent with other listeners and pools. */
    public SwitchIntent with(List<ServedListener> otherListeners, List<ServedPool> otherPools) {
        return with().listeners(otherListeners).pools(otherPools).build();
    }

    /** Returns this intent with a replicated connection table. */
    public SwitchIntent with(Replication other) {
        return withReplication(Optional.of(other));
    }

    /** Returns true if one of a pool's servers is among the {@link #sharedServers}. */
    public boolean sharesServer(int pool) {
        return sharedServers.values().stream().anyMatch(sharing -> sharing.contains(pool));
    }

    /** Returns the pool with this ID, if it is served. */
    public Optional<ServedPool> pool(int id) {
        // A node lists its pools in the order of their IDs.
        int low = 0;
        int high = pools.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pools.get(middle).id() < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == high && pools.get(low).id() == id
                ? Optional.of(pools.get(low))
                : pools.stream().filter(pool -> pool.id() == id).findFirst();
    }

    /** Returns the mode in which a listener's packets are forwarded: that of its pool, if the pool is served. */
    public Forwarding forwardingOf(ServedListener listener) {
        return pool(listener.poolId()).map(ServedPool::forwarding).orElse(listener.forwarding());
    }

    /** Returns true if a listener reaches a pool whose members reply from the VIP. */
    public boolean returnsDirectly(ServedListener listener) {
        return forwardingOf(listener).returnsDirectly()
                || (listener.reachesOtherPools()
                        && listener.pools().stream()
                                .flatMap(id -> pool(id).stream())
                                .anyMatch(pool -> pool.forwarding().returnsDirectly()));
    }

    /** Returns the slot function of a listener's new connections. */
    public SlotFunction slotFunctionOf(ServedListener listener) {
        return listener.handover().flatMap(ListenerHandover::heldFunction).orElse(slotFunction);
    }

    /** Returns true if a listener's packets find their slot twice: first on the previous mapping, then on the current one. */
    public boolean usesPreviousMapping(ServedListener listener) {
        return listener.handover().isPresent() && forwardingOf(listener) != Forwarding.SOURCE_NAT;
    }

    /** Returns the tunnel port on which a VIP's overflow arrives, if it accepts any. */
    public Optional<Integer> overflowPortOf(IpAddress vip) {
        return tunnels.flatMap(all -> Optional.ofNullable(all.accepted().get(vip))
                .map(senders -> all.ports().get(senders.type())));
    }

    /** Returns the MAC address of a family's next-hop router, if it is resolved. */
    public Optional<MacAddress> nextHop(IpFamily family) {
        return Optional.ofNullable(nextHops.get(family));
    }

    /** Returns the segment whose prefix contains an owned VIP; empty for a VIP that BGP announces. */
    public Optional<SegmentPort> segmentOf(IpAddress vip) {
        return segments.values().stream()
                .filter(segment -> segment.vips().containsKey(vip))
                .findFirst();
    }

    /** Returns the MAC address of the router on a VIP's port, if it is resolved. */
    public Optional<MacAddress> routerOf(IpAddress vip) {
        Optional<MacAddress> ofSegment =
                segmentOf(vip).map(segment -> segment.router().get(vip.family()));
        return portOf(vip).number() == uplink.number() ? nextHop(vip.family()).or(() -> ofSegment) : ofSegment;
    }

    /** Returns true if a pool uses source NAT. */
    public boolean hasSourceNatPool() {
        return pools.stream().anyMatch(pool -> pool.forwarding() == Forwarding.SOURCE_NAT);
    }

    /** Returns true if the switch has the tables of source NAT, which a listener needs even without its pool. */
    public boolean usesSourceNat() {
        return hasSourceNatPool()
                || listeners.stream().anyMatch(listener -> listener.forwarding() == Forwarding.SOURCE_NAT);
    }

    /** Returns the port on which a VIP's requests arrive: its segment's for an owned VIP, otherwise the uplink. */
    public Port portOf(IpAddress vip) {
        return segmentOf(vip).map(SegmentPort::port).orElse(uplink);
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
     * @param connectionRate the limit on new connections per second at this node; 0 for none
     * @param clientRate that limit for each client; 0 for none
     * @param forwarding the configured mode of its pool. While the pool is not served, it keeps the mode's shared flows
     *     installed for the pool's old flows
     * @param handover present while the listener's older connections use another slot mapping
     * @param except its ports that narrower listeners send to other single-primary pools
     */
    public record ServedListener(
            int id,
            int poolId,
            IpAddress vip,
            Traffic traffic,
            HashFields hash,
            EmptyPolicy whenEmpty,
            Optional<Integer> fallback,
            boolean remembered,
            int connectionRate,
            int clientRate,
            Forwarding forwarding,
            Optional<ListenerHandover> handover,
            List<PortRange> except) {
        /** Creates a listener without a connection rate limit. */
        public ServedListener(
                int id,
                int poolId,
                IpAddress vip,
                Traffic traffic,
                HashFields hash,
                EmptyPolicy whenEmpty,
                Optional<Integer> fallback,
                boolean remembered) {
            this(
                    id,
                    poolId,
                    vip,
                    traffic,
                    hash,
                    whenEmpty,
                    fallback,
                    remembered,
                    0,
                    0,
                    Forwarding.NAT,
                    Optional.empty(),
                    List.of());
        }

        /** Returns this listener with another connection rate limit. */
        public ServedListener withConnectionRate(int perSecond) {
            return new ServedListener(
                    id,
                    poolId,
                    vip,
                    traffic,
                    hash,
                    whenEmpty,
                    fallback,
                    remembered,
                    perSecond,
                    clientRate,
                    forwarding,
                    handover,
                    except);
        }

        /** Returns this listener with another connection rate limit per client. */
        public ServedListener withClientRate(int perSecond) {
            return new ServedListener(
                    id,
                    poolId,
                    vip,
                    traffic,
                    hash,
                    whenEmpty,
                    fallback,
                    remembered,
                    connectionRate,
                    perSecond,
                    forwarding,
                    handover,
                    except);
        }

        /** Returns true if the listener limits its new connections, in total or per client. */
        public boolean limitsConnections() {
            return connectionRate > 0 || clientRate > 0;
        }

        /** Returns this listener with another configured mode. */
        public ServedListener with(Forwarding mode) {
            return new ServedListener(
                    id,
                    poolId,
                    vip,
                    traffic,
                    hash,
                    whenEmpty,
                    fallback,
                    remembered,
                    connectionRate,
                    clientRate,
                    mode,
                    handover,
                    except);
        }

        /** Returns this listener with a handover. */
        public ServedListener with(ListenerHandover other) {
            return new ServedListener(
                    id,
                    poolId,
                    vip,
                    traffic,
                    hash,
                    whenEmpty,
                    fallback,
                    remembered,
                    connectionRate,
                    clientRate,
                    forwarding,
                    Optional.of(other),
                    except);
        }

        /** Returns the listener's port; empty if it has several, which the members then serve unchanged. */
        public OptionalInt singlePort() {
            return traffic instanceof Traffic.Ports(var _, PortRange(int first, int last), var _) && first == last
                    ? OptionalInt.of(first)
                    : OptionalInt.empty();
        }

        /** Returns the port on which a member serves the listener, or 0 if that is the client's destination port. */
        public int memberPort(ServedMember member) {
            return traffic instanceof Traffic.Ports ports && singlePort().isPresent()
                    ? ports.memberPort().orElse(member.port())
                    : 0;
        }

        /** Returns true if the listener matches UDP packets. */
        public boolean matchesUdp() {
            return traffic.transport()
                    .filter(transport -> transport != Protocol.UDP)
                    .isEmpty();
        }

        /** Returns true if the pool is the listener's own pool or its fallback pool, or keeps connections of it. */
        public boolean reaches(int pool) {
            return poolId == pool
                    || fallsBackTo(pool)
                    || (handover.isPresent() && handover.get().pools().contains(pool));
        }

        /** Returns true if the listener may reach a pool besides its own. */
        public boolean reachesOtherPools() {
            return fallback.isPresent() || handover.isPresent();
        }

        /** Returns the pools that the listener {@linkplain #reaches reaches}. */
        public SortedSet<Integer> pools() {
            SortedSet<Integer> pools = new TreeSet<>(List.of(poolId));
            fallback.ifPresent(pools::add);
            handover.ifPresent(running -> pools.addAll(running.pools()));
            return pools;
        }

        /** Returns true if the pool is the listener's fallback pool. */
        public boolean fallsBackTo(int pool) {
            return fallback.isPresent() && fallback.get() == pool;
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
     * @param forwarding how packets reach the members
     * @param tracking the pool's state in the replicated connection table
     * @param singlePrimary true if a member receives packets only under the node's lease
     * @param connectAttempts the number of members that a source NAT handshake may try
     */
    public record ServedPool(
            int id,
            long generation,
            Digest digest,
            SlotTable table,
            List<ServedMember> members,
            Optional<SlotTable> failOpen,
            PoolStatus status,
            Forwarding forwarding,
            PoolTracking tracking,
            boolean singlePrimary,
            int connectAttempts) {
        public ServedPool {
            members = List.copyOf(members);
        }

        /** Creates a pool that needs no lease, and retries no handshake. */
        public ServedPool(
                int id,
                long generation,
                Digest digest,
                SlotTable table,
                List<ServedMember> members,
                Optional<SlotTable> failOpen,
                PoolStatus status,
                Forwarding forwarding,
                PoolTracking tracking) {
            this(id, generation, digest, table, members, failOpen, status, forwarding, tracking, false, 1);
        }

        /** Creates a pool in {@code nat} mode, without a handover. */
        public ServedPool(
                int id,
                long generation,
                Digest digest,
                SlotTable table,
                List<ServedMember> members,
                Optional<SlotTable> failOpen,
                PoolStatus status) {
            this(id, generation, digest, table, members, failOpen, status, Forwarding.NAT, PoolTracking.IDLE);
        }

        /** Returns the tracking that the slot flows implement. Source NAT tracks every connection and needs none. */
        public Optional<PoolTracking> slotTracking() {
            return forwarding == Forwarding.SOURCE_NAT ? Optional.empty() : Optional.of(tracking);
        }

        /** Returns the number of slots that packets are hashed to. A handover keeps a former, larger number. */
        public int hashedSlots() {
            return Math.max(
                    table.slots(), slotTracking().map(PoolTracking::slots).orElse(0));
        }

        /** Returns the pool's client affinity, if it has any. */
        public Optional<ClientAffinity> affinity() {
            return tracking.affinity();
        }

        /** Returns this pool with another forwarding mode. */
        public ServedPool with(Forwarding other) {
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    members,
                    failOpen,
                    status,
                    other,
                    tracking,
                    singlePrimary,
                    connectAttempts);
        }

        /** Returns this pool with other members. */
        public ServedPool with(List<ServedMember> others) {
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    others,
                    failOpen,
                    status,
                    forwarding,
                    tracking,
                    singlePrimary,
                    connectAttempts);
        }

        /** Returns this pool with another state in the connection table. */
        public ServedPool with(PoolTracking other) {
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    members,
                    failOpen,
                    status,
                    forwarding,
                    other,
                    singlePrimary,
                    connectAttempts);
        }

        /** Returns this pool as a single-primary pool. */
        public ServedPool asSinglePrimary() {
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    members,
                    failOpen,
                    status,
                    forwarding,
                    tracking,
                    true,
                    connectAttempts);
        }

        /** Returns this pool with another number of attempts. */
        public ServedPool withConnectAttempts(int other) {
            return new ServedPool(
                    id,
                    generation,
                    digest,
                    table,
                    members,
                    failOpen,
                    status,
                    forwarding,
                    tracking,
                    singlePrimary,
                    other);
        }
    }

    /**
     * A member.
     *
     * @param id member ID
     * @param address its address
     * @param port its port, used by single-port listeners that set no member port
     * @param segment name of its segment
     * @param mac the MAC address of the member, or of the router that leads to it; empty while it is unresolved
     */
    public record ServedMember(int id, IpAddress address, int port, String segment, Optional<MacAddress> mac) {
        /** Returns the server's address and port. */
        public MemberKey key() {
            return new MemberKey(address, port);
        }
    }
}
