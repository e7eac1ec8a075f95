package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.kube.model.KubeNode;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The way in which quorumlb reaches each Kubernetes Node. Immutable. */
final class Topology {
    /** A Node's address, and the segment that leads to it. Source NAT reaches every target. */
    record Target(String node, IpAddress address, String segment, boolean direct) {}

    /**
     * All that a Service needs to know about one address family and forwarding mode. An added Node rarely changes it.
     *
     * @param unreachable the Nodes that have an address of the family, but cannot be members
     */
    record Reach(boolean any, List<String> unreachable) {}

    private record Network(String segment, AddressRange range, boolean hasRouter) {}

    private final List<Network> networks = new ArrayList<>();
    private final SortedSet<IpAddress> infrastructure = new TreeSet<>();
    /** A witness cannot be a member of a direct pool. */
    private final SortedSet<IpAddress> witnesses = new TreeSet<>();

    private final SortedSet<IpAddress> reserved = new TreeSet<>();
    private final SortedMap<IpAddress, Target> targets = new TreeMap<>();
    private final SortedMap<IpFamily, Reach> direct = new TreeMap<>();
    private final SortedMap<IpFamily, Reach> sourceNat = new TreeMap<>();

    Topology(Collection<KubeNode> nodes, BalancerIndex balancer, Optional<String> routedSegment) {
        for (ClusterNode node : balancer.nodes()) {
            IpAddress address = IpAddress.parse(node.getAddress());
            reserved.add(address);
            if (node.getWitness()) {
                witnesses.add(address);
            }
        }
        for (Segment segment : balancer.segments()) {
            addNetwork(segment, segment.getPrefix(), segment.getRouter());
            addNetwork(segment, segment.getPrefix6(), segment.getRouter6());
            Stream.concat(segment.getGatewaysList().stream(), segment.getSourceAddressesList().stream())
                    .forEach(gateway -> infrastructure.add(IpAddress.parse(gateway.getAddress())));
        }
        reserved.addAll(infrastructure);

        nodes.forEach(node -> reserved.addAll(node.addresses()));
        for (IpFamily family : IpFamily.values()) {
            addTargets(nodes, family, routedSegment);
        }
    }

    private void addNetwork(Segment segment, String prefix, String router) {
        if (prefix.isEmpty()) {
            return;
        }
        AddressRange range = AddressRange.of(InterfacePrefix.parse(prefix));
        networks.add(new Network(segment.getName(), range, segment.getRouted() || !router.isEmpty()));
        reserved.add(range.first());
        reserved.add(range.last());
        if (!router.isEmpty()) {
            reserved.add(IpAddress.parse(router));
        }
    }

    private void addTargets(Collection<KubeNode> nodes, IpFamily family, Optional<String> routedSegment) {
        List<String> unreachable = new ArrayList<>();
        List<String> indirect = new ArrayList<>();
        for (KubeNode node : nodes) {
            // kube-proxy in nftables mode opens node ports only on the primary address.
            Optional<IpAddress> primary = node.addresses().stream()
                    .filter(address -> address.family() == family)
                    .findFirst();
            if (node.excluded() || primary.isEmpty()) {
                continue;
            }
            Optional<Target> target = locate(node.name(), primary.get(), routedSegment);
            target.ifPresentOrElse(
                    found -> targets.putIfAbsent(found.address(), found), () -> unreachable.add(node.name()));
            if (target.filter(Target::direct).isEmpty()) {
                indirect.add(node.name());
            }
        }
        direct.put(
                family, new Reach(!targets(family, Forwarding.FORWARDING_DIRECT).isEmpty(), indirect));
        sourceNat.put(
                family,
                new Reach(!targets(family, Forwarding.FORWARDING_SOURCE_NAT).isEmpty(), unreachable));
    }

    private Optional<Target> locate(String node, IpAddress address, Optional<String> routedSegment) {
        if (!address.routable() || infrastructure.contains(address)) {
            return Optional.empty();
        }
        return networks.stream()
                .filter(network -> network.range().contains(address))
                .findFirst()
                .map(network -> new Target(node, address, network.segment(), !witnesses.contains(address)))
                .or(() -> networks.stream()
                        .filter(network ->
                                network.hasRouter() && network.range().first().family() == address.family())
                        .filter(network ->
                                routedSegment.map(network.segment()::equals).orElse(true))
                        .findFirst()
                        .map(network -> new Target(node, address, network.segment(), false)));
    }

    List<Target> targets(IpFamily family, Forwarding mode) {
        return targets.values().stream()
                .filter(target -> target.address().family() == family)
                .filter(target -> target.direct() || mode == Forwarding.FORWARDING_SOURCE_NAT)
                .toList();
    }

    Reach reach(IpFamily family, Forwarding mode) {
        return Objects.requireNonNull((mode == Forwarding.FORWARDING_SOURCE_NAT ? sourceNat : direct).get(family));
    }

    boolean hasSameReach(Topology other) {
        return direct.equals(other.direct) && sourceNat.equals(other.sourceNat);
    }

    /** Returns the addresses of hosts, routers and networks, which cannot be VIPs. */
    SortedSet<IpAddress> reserved() {
        return Collections.unmodifiableSortedSet(reserved);
    }
}
