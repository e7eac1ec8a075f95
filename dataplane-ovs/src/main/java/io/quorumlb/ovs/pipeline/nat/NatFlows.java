package io.quorumlb.ovs.pipeline.nat;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.UnDnatPriority;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The flows of {@code nat} pools. Translation is stateless in both directions, so any node can forward any packet. */
public final class NatFlows {
    private final SwitchIntent intent;
    private final FlowList flows;

    public NatFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Adds the flows that drop replies without ports. */
    public void addShared() {
        flows.addTables(Feature.NAT);
        for (IpFamily family : IpFamily.values()) {
            for (Protocol transport : Protocol.values()) {
                flows.add(
                        UnDnatPriority.MALFORMED,
                        Headers.transport(family, transport).with(Headers.sourcePort(transport), 0),
                        Cookie.of(Cookie.Kind.MALFORMED, 0, 0));
            }
        }
    }

    /** Adds the flows between a pool's members and the listeners that reach it. */
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        Function<ServedMember, SharedPorts> byMember = SharedPorts.byMember(intent, pool, listeners);
        SortedMap<Integer, Set<ReplySource>> covered = new TreeMap<>();
        listeners.stream()
                .filter(ServedListener::reachesOtherPools)
                .forEach(listener -> covered.put(listener.id(), coveredElsewhere(pool, listener)));
        for (ServedMember member : pool.members()) {
            SharedPorts shared = byMember.apply(member);
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment != null) {
                for (ServedListener listener : listeners) {
                    var memberFlows = NatMemberFlows.of(
                            listener, pool.id(), member, segment.port(), shared, intent.zones(), flows);
                    memberFlows.addRequests();
                    Set<ReplySource> elsewhere = covered.get(listener.id());
                    if (elsewhere == null || !elsewhere.contains(ReplySource.of(listener, member))) {
                        memberFlows.addReplies();
                    }
                }
            }
        }
    }

    /** The match fields of one listener's reply flow. */
    private record ReplySource(String segment, IpAddress address, int port) {
        static ReplySource of(ServedListener listener, ServedMember member) {
            return new ReplySource(member.segment(), member.address(), listener.memberPort(member));
        }
    }

    /**
     * Returns the replies that another {@code nat} pool of a listener translates. A server may be a member of several,
     * but a flow can belong to only one: the listener's own pool, or else the one with the lowest ID.
     */
    private Set<ReplySource> coveredElsewhere(ServedPool pool, ServedListener listener) {
        return listener.pools().stream()
                .filter(id -> pool.id() != listener.poolId() && (id == listener.poolId() || id < pool.id()))
                .flatMap(id -> intent.pool(id).stream())
                .filter(other -> other.forwarding() == Forwarding.NAT)
                .flatMap(other -> other.members().stream())
                .map(member -> ReplySource.of(listener, member))
                .collect(Collectors.toSet());
    }
}
