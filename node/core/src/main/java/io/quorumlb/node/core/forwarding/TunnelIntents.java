package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Computes the tunnels to the members of {@code tunnel} pools, and those from other clusters. */
public final class TunnelIntents {
    private final ReconcileInputs inputs;
    private final IdMap<BuiltTable> built;
    private final IdMap<ServedPool> serving;
    private final Model model;
    private final SortedMap<String, SegmentPort> segments;
    private final SortedMap<Integer, Tunnels.Endpoint> endpoints = new TreeMap<>();
    private final List<Tunnels.Probe> probes = new ArrayList<>();

    private TunnelIntents(
            ReconcileInputs inputs,
            IdMap<BuiltTable> built,
            IdMap<ServedPool> serving,
            SortedMap<String, SegmentPort> segments) {
        this.inputs = inputs;
        this.built = built;
        this.serving = serving;
        this.model = inputs.cluster().model();
        this.segments = segments;
    }

    /** Returns the tunnel types that the configuration needs and for which the last flow dump shows no port. */
    public static SortedSet<TunnelType> missingPorts(NodeState state) {
        SortedSet<TunnelType> types = requiredTypes(state.cluster().model());
        types.removeIf(type -> !lacks(state, type.port()));
        return types;
    }

    /** Returns the reason why this node's switch cannot use a type of tunnel; empty if it can or has not been read. */
    static Optional<String> obstacle(NodeState state, TunnelType type) {
        if (lacks(state, ProbeNetwork.INTERFACE)) {
            return Optional.of("the switch has no port %s, which tunnels need: run 'lbnode setup'"
                    .formatted(ProbeNetwork.INTERFACE));
        }
        return lacks(state, type.port())
                ? Optional.of("the switch has no port %s: if that lasts, 'ovs-vsctl show' gives the reason"
                        .formatted(type.port()))
                : Optional.empty();
    }

    /** Returns a message for each load balancer whose overflow this node cannot receive. */
    public static List<String> overflowProblems(NodeState state) {
        return state.cluster().model().loadBalancers().values().stream()
                .filter(LoadBalancer::acceptsOverflow)
                .flatMap(loadBalancer -> obstacle(state, loadBalancer.overflow().type()).stream()
                        .map(reason -> "cannot accept overflow for load balancer %s: %s"
                                .formatted(loadBalancer.name(), reason)))
                .toList();
    }

    private static boolean lacks(NodeState state, String port) {
        return state.datapath()
                .snapshot()
                .filter(snapshot -> !snapshot.ports().containsKey(port))
                .isPresent();
    }

    private static SortedSet<TunnelType> requiredTypes(Model model) {
        SortedSet<TunnelType> types = new TreeSet<>();
        model.routedSegment().ifPresent(_ -> types.add(TunnelType.VXLAN));
        for (Pool pool : model.pools().values()) {
            if (pool.forwarding() == Forwarding.TUNNEL) {
                types.add(pool.tunnel().type());
            }
        }
        for (LoadBalancer loadBalancer : model.loadBalancers().values()) {
            if (loadBalancer.acceptsOverflow()) {
                types.add(loadBalancer.overflow().type());
            }
        }
        return types;
    }

    /** Returns all desired tunnels; empty if there are none, or the switch has no probe port. */
    static Optional<Tunnels> desired(
            ReconcileInputs inputs,
            IdMap<BuiltTable> built,
            IdMap<ServedPool> serving,
            SwitchSnapshot snapshot,
            SortedMap<String, SegmentPort> segments) {
        SortedSet<TunnelType> types = requiredTypes(inputs.cluster().model());
        SwitchPort host = snapshot.ports().get(ProbeNetwork.INTERFACE);
        if (types.isEmpty() || host == null) {
            return Optional.empty();
        }
        SortedMap<TunnelType, Integer> ports = new TreeMap<>();
        types.forEach(type -> Optional.ofNullable(snapshot.ports().get(type.port()))
                .ifPresent(port -> ports.put(type, port.number())));
        return Optional.of(new TunnelIntents(inputs, built, serving, segments).build(host, ports));
    }

    private Tunnels build(SwitchPort host, SortedMap<TunnelType, Integer> ports) {
        model.pools().values().stream()
                .filter(pool -> pool.forwarding() == Forwarding.TUNNEL
                        && ports.containsKey(pool.tunnel().type()))
                .forEach(this::addPool);
        SortedMap<IpAddress, Tunnels.Senders> accepted = new TreeMap<>();
        SortedMap<Integer, Integer> fallbacks = new TreeMap<>();
        for (LoadBalancer loadBalancer : model.loadBalancers().values()) {
            if (loadBalancer.acceptsOverflow()) {
                var senders = new Tunnels.Senders(
                        loadBalancer.overflow().type(), loadBalancer.overflow().senders());
                for (Listener listener : model.listenersOfLoadBalancer(loadBalancer.name())) {
                    accepted.put(listener.vip(), senders);
                    model.fallbackOf(listener).ifPresent(pool -> fallbacks.put(listener.id(), pool.id()));
                }
            }
        }
        return new Tunnels(host, ports, endpoints, probes, accepted, fallbacks);
    }

    private void addPool(Pool pool) {
        // These include the deleted members that keep their connections.
        serving.find(pool.id()).stream()
                .flatMap(served -> served.members().stream())
                .forEach(member -> model.segment(member.segment())
                        .ifPresent(segment -> member.mac()
                                .ifPresent(mac -> addEndpoint(pool, member.id(), member.address(), segment, mac))));
        MemberMacs macs = inputs.memberMacs();
        SortedSet<IpAddress> vips = VipProbePaths.vips(inputs.cluster(), pool);
        for (Member member : VipProbePaths.members(inputs.cluster(), built, pool, vips)) {
            model.segments().find(member.segmentId()).ifPresent(segment -> {
                VipProbePaths.mac(macs, serving, segment, member)
                        .ifPresent(mac ->
                                addEndpoint(pool, member.id(), member.key().address(), segment, mac));
                if (endpoints.containsKey(member.id())) {
                    vips.forEach(vip -> source(segment, vip.family())
                            .ifPresent(source -> probes.add(new Tunnels.Probe(member.id(), vip, source))));
                }
            });
        }
    }

    private void addEndpoint(Pool pool, int member, IpAddress address, Segment segment, MacAddress mac) {
        SegmentPort attached = segments.get(segment.name());
        // A member that was deleted before the pool became a tunnel may have an IPv6 address.
        if (attached != null && address.family() == IpFamily.IPV4) {
            source(segment, IpFamily.IPV4)
                    .ifPresent(source -> endpoints.put(
                            member, new Tunnels.Endpoint(pool.tunnel(), attached.port(), source, address, mac)));
        }
    }

    private Optional<IpAddress> source(Segment segment, IpFamily family) {
        return Optional.ofNullable(segments.get(segment.name()))
                .flatMap(attached -> VipProbePaths.source(inputs.settings().self(), segment, attached.port(), family));
    }
}
