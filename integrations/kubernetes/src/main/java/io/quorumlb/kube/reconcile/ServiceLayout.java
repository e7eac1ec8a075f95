package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The objects that serve a Service.
 *
 * @param frontends one for each served address family, the primary one first
 * @param warnings the parts of the request that are not served
 */
record ServiceLayout(List<Frontend> frontends, SourceFilter filter, List<String> warnings) {
    private static final int NODES_NAMED_MAX = 5;

    record Frontend(IpAddress vip, Pool pool, List<Listener> listeners) {
        String mode() {
            return pool.getForwarding() == Forwarding.FORWARDING_DIRECT ? "direct return" : "source NAT";
        }
    }

    static ServiceLayout of(
            Inventory inventory, KubeService service, ServiceSpec spec, SourceFilter filter, Instant now)
            throws Rejection {
        if (spec.supportedPorts().isEmpty()) {
            throw new Rejection(
                    "UnsupportedProtocol", "none of the ports %s can be served: use TCP or UDP", spec.ports());
        }
        filter.requireValid();
        var addresses = new AddressChoice(inventory, service, spec);
        var listeners = new Listeners(inventory, service.id(), spec, now);
        List<Frontend> frontends = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (IpFamily family : spec.families()) {
            try {
                Pool pool = Pools.desired(inventory, service.id(), spec, family, now);
                IpAddress vip = addresses.choose(family);
                frontends.add(new Frontend(
                        vip,
                        pool,
                        spec.supportedPorts().stream()
                                .map(port -> filter.attach(listeners.desired(port, vip, pool)))
                                .toList()));
            } catch (Rejection e) {
                boolean optional = !frontends.isEmpty()
                        && !spec.allFamiliesRequired()
                        && !addresses.isRequested(family)
                        && inventory.balancer().listenerOf(service.id(), family).isEmpty();
                if (!optional) {
                    throw e;
                }
                warnings.add("%s is not served: %s".formatted(family.label(), e.message()));
            }
        }
        frontends.forEach(
                frontend -> unreachableNodes(inventory.topology(), frontend).ifPresent(warnings::add));
        return new ServiceLayout(frontends, filter, warnings);
    }

    private static Optional<String> unreachableNodes(Topology topology, Frontend frontend) {
        Topology.Reach reach =
                topology.reach(frontend.vip().family(), frontend.pool().getForwarding());
        if (!reach.any()) {
            return Optional.of(
                    "no Node is available for %s, so its pool keeps its last members".formatted(frontend.vip()));
        }
        List<String> nodes = reach.unreachable();
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s from %s does not reach %d of the Nodes (%s): outside the segments, a Node needs a segment with a router and %s: source-nat"
                                .formatted(
                                        frontend.mode(),
                                        frontend.vip(),
                                        nodes.size(),
                                        String.join(", ", nodes.subList(0, Math.min(nodes.size(), NODES_NAMED_MAX))),
                                        ServiceSpec.FORWARDING));
    }

    List<Listener> listeners() {
        return frontends.stream()
                .flatMap(frontend -> frontend.listeners().stream())
                .toList();
    }

    /** Returns the objects that are missing or differ. */
    Site changes(Inventory inventory) {
        BalancerIndex balancer = inventory.balancer();
        Site.Builder site = Site.newBuilder();
        for (Frontend frontend : frontends) {
            Optional<Pool> pool = balancer.ownPool(frontend.pool().getName());
            if (!pool.equals(Optional.of(frontend.pool()))) {
                site.addPools(frontend.pool());
            }
            if (pool.isEmpty()) {
                site.addAllMembers(PoolReconciler.activeMembers(inventory, frontend.pool()));
            }
            if (balancer.loadBalancer(frontend.vip()).isEmpty()) {
                site.addLoadBalancers(loadBalancer(inventory.ownership(), frontend.vip()));
            }
        }
        listeners().stream()
                .filter(listener -> !balancer.ownListener(listener.getName()).equals(Optional.of(listener)))
                .forEach(site::addListeners);
        filter.changed().ifPresent(site::addPrefixLists);
        return site.build();
    }

    /** The load balancer is the allocation: quorumlb gives a VIP to only one, whichever client requests it. */
    private static LoadBalancer loadBalancer(Ownership ownership, IpAddress vip) {
        String name = ownership.name(vip);
        LoadBalancer.Builder builder = LoadBalancer.newBuilder().setName(name).putAllLabels(ownership.labels(name));
        return (vip.family() == IpFamily.IPV4 ? builder.setVip(vip.toString()) : builder.setVip6(vip.toString()))
                .build();
    }
}
