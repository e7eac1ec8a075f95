package io.quorumlb.ovs.sourcenat.context;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLIENT_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;

import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.listener.ListenerSelection;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies a node's source NAT rules to its connections. The indexes are built on first use. */
public final class NatScope {
    /** A closed copy only passes the last packets. Its source port may soon belong to a connection that is never copied. */
    static final int CLOSED_COPY_SECONDS = 10;

    private record Placed(ServedPool pool, ServedMember member) {}

    private final SourceNatRules rules;
    private final SwitchIntent intent;
    private final boolean active;
    private final SortedSet<IpAddress> sources = new TreeSet<>();
    private final SortedSet<IpAddress> ownSources = new TreeSet<>();
    private final Set<IpAddress> gateways = new HashSet<>();
    private final Map<IpAddress, List<ServedListener>> listenersByVip = new HashMap<>();
    private final Map<Integer, Placed> members = new HashMap<>();
    private boolean indexed;

    public NatScope(SourceNatRules rules) {
        this.rules = rules;
        intent = rules.intent();
        active = rules.isInUse();
        for (SegmentPort segment : intent.segments().values()) {
            gateways.addAll(segment.gateways());
            ownSources.addAll(segment.sources());
            sources.addAll(segment.sources());
            sources.addAll(segment.peerSources());
        }
    }

    public SourceNatRules rules() {
        return rules;
    }

    /** Returns true if a listener uses source NAT. */
    public boolean isActive() {
        return active;
    }

    private boolean translates(ServedListener listener) {
        return intent.forwardingOf(listener) == Forwarding.SOURCE_NAT;
    }

    /** Returns the source addresses of all nodes. */
    public SortedSet<IpAddress> sources() {
        return sources;
    }

    /** Returns true if this node currently responds for a source address, which attributes its connections to it. */
    public boolean respondsFor(IpAddress source) {
        return gateways.contains(source);
    }

    /** Returns true if this switch has had the connections of a source address since they were opened. */
    public boolean hasOpened(IpAddress source) {
        return ownSources.contains(source)
                && intent.replication().filter(Replication::filling).isEmpty();
    }

    /** Returns the time for which a closed connection stays. Only this node gives its own source ports to others. */
    public int closedSeconds(Tuple reply) {
        return ownSources.contains(reply.destination()) ? NatTable.CLOSED_SECONDS : CLOSED_COPY_SECONDS;
    }

    /** Returns true for a VIP or a source address. */
    public boolean isClusterAddress(IpAddress address) {
        index();
        return listenersByVip.containsKey(address) || sources.contains(address);
    }

    /** Returns true if an address is in a segment's prefix, so that its packets pass no router. */
    public boolean isInSegment(IpAddress address) {
        return intent.segments().values().stream()
                .flatMap(segment -> segment.prefixes().values().stream())
                .anyMatch(prefix -> prefix.contains(address));
    }

    /** Returns the source NAT listener of a request. */
    public Optional<ServedListener> listener(Tuple request) {
        index();
        Optional<ServedListener> selected =
                ListenerSelection.of(listenersByVip.getOrDefault(request.destination(), List.of()), request);
        return selected.isPresent() && translates(selected.get()) ? selected : Optional.empty();
    }

    /** Returns the ID of a request's source NAT listener; 0 if it has none. */
    public int listenerId(Tuple request) {
        Optional<ServedListener> listener = listener(request);
        return listener.isPresent() ? listener.get().id() : 0;
    }

    /** Returns the listeners that use source NAT. */
    public List<ServedListener> listeners() {
        return intent.listeners().stream().filter(this::translates).toList();
    }

    /** Returns the members that may have connections of a listener. */
    public List<ServedMember> membersOf(ServedListener listener) {
        return listener.pools().stream()
                .flatMap(pool -> intent.pool(pool).stream())
                .flatMap(pool -> pool.members().stream())
                .toList();
    }

    /** Returns true if one of the resets ends a connection. */
    public boolean isReset(List<ConnectionReset> resets, NatCopy copy) {
        for (ConnectionReset reset : resets) {
            ConnectionFilter filter = reset.filter();
            if (reset.covers(copy.stamp())
                    && filter.matchesMember(copy.member())
                    && filter.matchesClient(
                            copy.request().source(), copy.request().sourcePort())
                    && filter.matchesSource(
                            copy.reply().destination(), copy.reply().destinationPort())
                    && filter.matchesListener(listenerId(copy.request()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the flows pass a connection's requests. Those of a pool that is not served stay as they are. */
    public boolean keeps(ClientSide client) {
        return listener(client.request())
                .filter(listener -> intent.pool(listener.poolId()).isEmpty()
                        || keeps(
                                listener,
                                client.member(),
                                client.translated().destination(),
                                client.translated().destinationPort()))
                .isPresent();
    }

    /** Returns true if the flows pass a listener's requests to a member at this address and port. */
    public boolean keeps(ServedListener listener, int member, IpAddress address, int port) {
        index();
        Placed placed = members.get(member);
        if (placed == null
                || !listener.reaches(placed.pool().id())
                || !placed.member().address().equals(address)) {
            return false;
        }
        int served = listener.memberPort(placed.member());
        return SourceNatFlows.keepsConnections(listener, placed.pool(), placed.member())
                && (!listener.matchesUdp() || served == 0 || served == port);
    }

    /** Returns the members that have lost connections since earlier rules. */
    public SortedSet<Integer> membersLostSince(NatScope earlier) {
        SortedSet<Integer> lost = new TreeSet<>();
        Map<Integer, ServedListener> current = new HashMap<>();
        intent.listeners().forEach(listener -> current.put(listener.id(), listener));
        for (ServedListener before : earlier.intent.listeners()) {
            for (int id : earlier.translates(before) ? before.pools() : List.<Integer>of()) {
                earlier.intent
                        .pool(id)
                        .filter(pool -> !before.equals(current.get(before.id()))
                                || intent.pool(id)
                                        .filter(now -> keepsAlike(pool, now))
                                        .isEmpty())
                        .ifPresent(pool -> addLost(before, pool, current.get(before.id()), lost));
            }
        }
        return lost;
    }

    private static boolean keepsAlike(ServedPool one, ServedPool other) {
        return one.forwarding() == other.forwarding()
                && one.status() == other.status()
                && one.tracking().lostTcp().equals(other.tracking().lostTcp())
                && one.tracking().lostUdp().equals(other.tracking().lostUdp())
                && one.members().equals(other.members());
    }

    private void addLost(
            ServedListener before, ServedPool pool, @Nullable ServedListener now, SortedSet<Integer> lost) {
        index();
        for (ServedMember member : pool.members()) {
            boolean kept = now != null
                    && translates(now)
                    && now.vip().equals(before.vip())
                    && now.traffic().equals(before.traffic())
                    && keeps(now, member.id(), member.address(), before.memberPort(member));
            if (!kept && SourceNatFlows.keepsConnections(before, pool, member)) {
                lost.add(member.id());
            }
        }
    }

    /** Returns a member's pool; 0 if it has none. */
    public int poolOf(int member) {
        index();
        Placed placed = members.get(member);
        return placed == null ? 0 : placed.pool().id();
    }

    public Optional<ServedMember> member(int id) {
        index();
        return Optional.ofNullable(members.get(id)).map(Placed::member);
    }

    public Optional<Hop> toMember(int member) {
        return member(member)
                .flatMap(found -> Optional.ofNullable(intent.segments().get(found.segment()))
                        .flatMap(segment -> found.mac()
                                .map(mac -> new Hop(
                                        segment.port().number(), segment.port().mac(), mac))));
    }

    public Hop toClient(ClientSide client) {
        Port port = port(link(client.port()));
        return new Hop(port.number(), port.mac(), client.sender());
    }

    /** Describes a connection to the other nodes. */
    public NatCopy copy(NatConnection connection, boolean fresh) {
        ClientSide client = connection.client();
        int lifetime = (int)
                (client.isTcp() ? rules.timeouts().tcp() : rules.timeouts().udp()).toSeconds();
        return new NatCopy(
                client.request(),
                connection.reply(),
                client.member(),
                client.stamp(),
                client.is(CLIENT_FIN),
                client.is(MEMBER_FIN),
                client.sender(),
                link(client.port()),
                Math.max(1, fresh || client.is(CARRIED) ? lifetime : Math.min(lifetime, client.secondsLeft())),
                fresh,
                client.wasReset());
    }

    /** Returns the entries that this switch needs for another node's connection. */
    public NatConnection connection(NatCopy copy) {
        int fins = (copy.clientFin() ? CLIENT_FIN : 0) | (copy.memberFin() ? MEMBER_FIN : 0);
        return new NatConnection(
                new ClientSide(
                        copy.request(),
                        copy.reply()
                                .reversed()
                                .from(copy.request().source(), copy.request().sourcePort()),
                        KNOWN | REPORTING | COPIED | fins | copy.member(),
                        copy.stamp(),
                        sender(copy),
                        port(copy.link()).number(),
                        true,
                        copy.isClosed() ? closedSeconds(copy.reply()) : copy.seconds()),
                copy.reply());
    }

    /** In a routed segment, the copy names the router of another node. */
    private MacAddress sender(NatCopy copy) {
        SegmentPort segment = intent.segments().get(copy.link());
        return segment != null && segment.routed()
                ? intent.nextHop(copy.request().source().family()).orElse(copy.sender())
                : copy.sender();
    }

    private String link(int port) {
        for (var segment : intent.segments().entrySet()) {
            if (segment.getValue().port().number() == port) {
                return segment.getKey();
            }
        }
        return "";
    }

    private Port port(String link) {
        SegmentPort segment = intent.segments().get(link);
        return segment == null ? intent.uplink() : segment.port();
    }

    private void index() {
        if (!indexed) {
            indexed = true;
            intent.listeners()
                    .forEach(listener -> listenersByVip
                            .computeIfAbsent(listener.vip(), _ -> new ArrayList<>())
                            .add(listener));
            for (ServedPool pool : intent.pools()) {
                if (pool.forwarding() == Forwarding.SOURCE_NAT) {
                    pool.members().forEach(member -> members.put(member.id(), new Placed(pool, member)));
                }
            }
        }
    }
}
