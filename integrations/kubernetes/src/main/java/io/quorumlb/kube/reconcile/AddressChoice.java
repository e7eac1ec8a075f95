package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.AddressPool;
import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Listener;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Chooses a Service's VIPs. A requested address is never replaced by another, and a Service keeps its address unless its own annotations change. */
final class AddressChoice {
    private final Inventory inventory;
    private final BalancerIndex balancer;
    private final KubeService service;
    private final ServiceSpec spec;
    private final SortedMap<IpFamily, IpAddress> requested;
    /** The pool that the Service names, or else all. */
    private final List<AddressPool> pools;

    AddressChoice(Inventory inventory, KubeService service, ServiceSpec spec) throws Rejection {
        this.inventory = inventory;
        this.balancer = inventory.balancer();
        this.service = service;
        this.spec = spec;
        this.requested = parseRequests(spec);
        List<AddressPool> all = inventory.settings().addressPools();
        this.pools = all.stream()
                .filter(pool -> spec.addressPool().isEmpty() || pool.name().equals(spec.addressPool()))
                .toList();
        if (pools.isEmpty()) {
            throw new Rejection(
                    "InvalidAnnotation",
                    "%s: there is no pool '%s': use one of %s",
                    ServiceSpec.ADDRESS_POOL,
                    spec.addressPool(),
                    all);
        }
        if (!spec.shareKey().matches("[A-Za-z0-9._-]{0,63}")) {
            throw new Rejection(
                    "InvalidAnnotation",
                    "%s: '%s' must be at most 63 characters of A-Z a-z 0-9 . _ -",
                    ServiceSpec.SHARE_KEY,
                    spec.shareKey());
        }
    }

    /** Returns the requested addresses; none if the request is invalid. */
    static Collection<IpAddress> validRequests(ServiceSpec spec) {
        try {
            return parseRequests(spec).values();
        } catch (Rejection _) {
            return List.of();
        }
    }

    private static SortedMap<IpFamily, IpAddress> parseRequests(ServiceSpec spec) throws Rejection {
        SortedMap<IpFamily, IpAddress> requests = new TreeMap<>();
        for (String text : spec.addresses()) {
            IpAddress address;
            try {
                address = IpAddress.parse(text);
            } catch (IllegalArgumentException _) {
                throw new Rejection(
                        "InvalidAnnotation",
                        "requested address '%s' is not an IP address: correct %s or spec.loadBalancerIP",
                        text,
                        ServiceSpec.ADDRESSES);
            }
            if (!spec.families().contains(address.family()) || requests.put(address.family(), address) != null) {
                throw new Rejection(
                        "InvalidAnnotation",
                        "requested address %s does not fit spec.ipFamilies %s: request at most one address for each of these families",
                        address,
                        spec.families().stream().map(IpFamily::label).toList());
            }
        }
        return requests;
    }

    boolean isRequested(IpFamily family) {
        return requested.containsKey(family);
    }

    IpAddress choose(IpFamily family) throws Rejection {
        Optional<Listener> existing = balancer.listenerOf(service.id(), family);
        // An address stays after the operator has removed it from the pools.
        Optional<IpAddress> current = existing.map(BalancerIndex::vip).filter(vip -> !isInOtherPool(vip));
        IpAddress request = requested.get(family);
        if (request != null) {
            if (!isInPool(request) && !current.equals(Optional.of(request))) {
                throw new Rejection(
                        "AddressUnavailable",
                        "requested address %s is outside the address pools %s: request one inside",
                        request,
                        pools);
            }
            return requireAvailable(request);
        }
        if (current.isPresent()
                && BalancerIndex.shareKey(existing.orElseThrow()).equals(spec.shareKey())) {
            return requireAvailable(current.get());
        }
        Optional<IpAddress> shared = balancer.listenersSharing(service.id().namespace(), spec.shareKey()).stream()
                .map(BalancerIndex::vip)
                .filter(vip -> vip.family() == family && !isInOtherPool(vip))
                .findFirst();
        Optional<IpAddress> previous = Stream.concat(
                        current.stream(), service.status().addresses().stream().filter(this::isInPool))
                .filter(vip -> vip.family() == family && conflict(vip).isEmpty())
                .findFirst();
        // A new share key moves an existing Service. One that is restored from its status returns to its own address.
        if (shared.isPresent() && (existing.isPresent() || previous.isEmpty())) {
            return requireAvailable(shared.get());
        }
        return previous.isPresent() ? previous.get() : allocate(family);
    }

    private IpAddress allocate(IpFamily family) throws Rejection {
        List<AddressPool> usable = pools.stream()
                .filter(pool -> !spec.addressPool().isEmpty()
                        || !inventory.settings().manualPools().contains(pool.name()))
                .toList();
        List<AddressRange> ranges = usable.stream()
                .flatMap(pool -> pool.ranges().stream())
                .filter(range -> range.first().family() == family)
                .toList();
        return Stream.concat(
                        ranges.stream().map(inventory::firstFree),
                        ranges.stream().map(inventory::firstAvoided))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow(() -> new Rejection(
                        "NoFreeAddress",
                        "no free %s address in the address pools %s: add a range to --address-pool, or share an address with %s",
                        family.label(),
                        usable,
                        ServiceSpec.SHARE_KEY));
    }

    private boolean isInPool(IpAddress address) {
        return pools.stream().anyMatch(pool -> pool.contains(address));
    }

    private boolean isInOtherPool(IpAddress address) {
        return !isInPool(address)
                && inventory.settings().addressPools().stream().anyMatch(pool -> pool.contains(address));
    }

    private IpAddress requireAvailable(IpAddress address) throws Rejection {
        Optional<String> conflict = conflict(address);
        if (conflict.isPresent()) {
            throw new Rejection("AddressUnavailable", "address %s %s", address, conflict.get());
        }
        return address;
    }

    private Optional<String> conflict(IpAddress address) {
        if (!balancer.isVip(address) && inventory.topology().reserved().contains(address)) {
            return Optional.of("belongs to a host, a router or the network itself: request another address");
        }
        return balancer.loadBalancer(address)
                .filter(owner -> !inventory.ownership().owns(owner.getLabelsMap()))
                .map(owner -> "belongs to load balancer '%s' outside this Kubernetes cluster: request another address"
                        .formatted(owner.getName()))
                .or(() -> balancer.listenersOn(address).stream()
                        .flatMap(listener -> conflict(listener).stream())
                        .findFirst());
    }

    private Optional<String> conflict(Listener listener) {
        Optional<ServiceId> holder = inventory.ownership().service(listener.getLabelsMap());
        if (holder.isEmpty()) {
            return Optional.of("is used by listener '%s' outside this Kubernetes cluster: request another address"
                    .formatted(listener.getName()));
        }
        ServiceId other = holder.get();
        if (other.equals(service.id())) {
            return Optional.empty();
        }
        if (!other.namespace().equals(service.id().namespace())) {
            return Optional.of("is used by a Service in another namespace: request another address");
        }
        if (spec.shareKey().isEmpty() || !spec.shareKey().equals(BalancerIndex.shareKey(listener))) {
            return Optional.of("is used by Service %s: request another address, or give both the same %s"
                    .formatted(other, ServiceSpec.SHARE_KEY));
        }
        return spec.supportedPorts().stream()
                .filter(port -> port.port() == listener.getPort() && Listeners.protocol(port) == listener.getProtocol())
                .findFirst()
                .map(port -> "is shared with Service %s, which already has port %s: use another port"
                        .formatted(other, port));
    }
}
