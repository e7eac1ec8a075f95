package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.PublishedStatus.Condition;
import io.quorumlb.kube.model.PublishedStatus.Ingress;
import io.quorumlb.kube.model.PublishedStatus.IpMode;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Derives a Service's status from the objects that exist. Events follow changes of conditions, so retries and restarts repeat none. */
record StatusReport(Inventory inventory, KubeService service, ServiceSpec spec) {
    private static final String INSTALLED = "Installed";
    private static final String PARTIAL = "PartlyServed";
    private static final String MOVING = "WaitingForPool";
    /** The API server's limit for an event. Messages quote annotations, which can be much longer. */
    private static final int MESSAGE_MAX = 1024;

    static boolean isIncomplete(PublishedStatus status) {
        return status.condition(PublishedStatus.PROGRAMMED)
                .filter(condition -> !condition.status() || condition.reason().equals(PARTIAL))
                .isPresent();
    }

    /** Removes the conditions and the listeners' addresses, but not an address that another implementation has written. */
    static Step withdrawn(KubeService service, Collection<Listener> listeners) {
        List<IpAddress> vips = listeners.stream().map(BalancerIndex::vip).toList();
        List<Ingress> others = service.status().ingress().stream()
                .filter(entry -> !vips.contains(entry.address()))
                .toList();
        return new Step.Publish(
                service,
                new PublishedStatus(
                        others, others.isEmpty() ? List.of() : service.status().ports(), List.of()),
                List.of(KubeEvent.normal("DeletingLoadBalancer", "Deleting load balancer")));
    }

    Step programmed(ServiceLayout layout) {
        List<String> parts = new ArrayList<>();
        layout.frontends()
                .forEach(frontend -> parts.add(frontend.vip() + " by " + frontend.mode() + " to pool "
                        + frontend.pool().getName()));
        parts.addAll(layout.warnings());
        boolean moving = layout.listeners().stream().anyMatch(listener -> listener.containsLabels(Ownership.NEXT_POOL));
        if (moving) {
            parts.add("the former pool serves until a Node passes the new health check");
        }
        String complete = moving ? MOVING : INSTALLED;
        return publish(new Condition(
                PublishedStatus.PROGRAMMED,
                true,
                layout.warnings().isEmpty() ? complete : PARTIAL,
                truncate(String.join("; ", parts))));
    }

    Step rejected(String reason, String message) {
        return publish(new Condition(PublishedStatus.PROGRAMMED, false, reason, truncate(message)));
    }

    private Step publish(Condition programmed) {
        List<Condition> conditions = new ArrayList<>(List.of(programmed, serving()));
        List<ServiceSpec.Port> unsupported =
                spec.ports().stream().filter(port -> !port.supported()).toList();
        if (!unsupported.isEmpty()) {
            conditions.add(new Condition(
                    PublishedStatus.PORTS_ERROR,
                    true,
                    "UnsupportedProtocol",
                    truncate("ports %s are not served: use TCP or UDP".formatted(unsupported))));
        }
        List<Ingress> addresses = spec.families().stream()
                .flatMap(family -> ingress(family, programmed).stream())
                .toList();
        var status = new PublishedStatus(
                addresses,
                addresses.isEmpty()
                        ? List.of()
                        : spec.ports().stream().map(this::port).toList(),
                conditions);
        return status.equals(service.status())
                ? new Step.Done()
                : new Step.Publish(
                        service,
                        status,
                        conditions.stream()
                                .filter(condition ->
                                        !service.status().conditions().contains(condition))
                                .flatMap(condition -> event(condition).stream())
                                .toList());
    }

    /** A rejected Service keeps an unused address in its status, so that it gets it back after quorumlb has been rebuilt. */
    private Optional<Ingress> ingress(IpFamily family, Condition programmed) {
        return inventory
                .balancer()
                .listenerOf(service.id(), family)
                .map(BalancerIndex::vip)
                .map(vip -> new Ingress(vip, mode(vip)))
                .or(() -> service.status().ingress().stream()
                        .filter(entry -> !programmed.status()
                                && entry.address().family() == family
                                && !inventory.balancer().isVip(entry.address()))
                        .findFirst());
    }

    /** Direct return needs the mode VIP, also for a pool that the listeners wait for or drain from. */
    private IpMode mode(IpAddress vip) {
        if (service.status().ingress().contains(new Ingress(vip, IpMode.UNSUPPORTED))) {
            return IpMode.UNSUPPORTED;
        }
        boolean direct = inventory.balancer().listenersOf(service.id()).stream()
                .filter(listener -> BalancerIndex.vip(listener).equals(vip))
                .flatMap(BalancerIndex::pools)
                .flatMap(name -> inventory.balancer().ownPool(name).stream())
                .anyMatch(pool -> pool.getForwarding() == Forwarding.FORWARDING_DIRECT);
        return direct ? IpMode.VIP : IpMode.PROXY;
    }

    private PublishedStatus.Port port(ServiceSpec.Port port) {
        boolean exists = inventory.balancer().listenersOf(service.id()).stream()
                .anyMatch(listener ->
                        listener.getPort() == port.port() && listener.getProtocol() == Listeners.protocol(port));
        String error = exists ? "" : "quorumlb.io/NotProgrammed";
        return new PublishedStatus.Port(
                port.protocol(), port.port(), port.supported() ? error : "quorumlb.io/UnsupportedProtocol");
    }

    private Condition serving() {
        BalancerIndex balancer = inventory.balancer();
        Collection<Listener> listeners = balancer.listenersOf(service.id());
        if (listeners.isEmpty()) {
            return new Condition(PublishedStatus.SERVING, false, "NotProgrammed", "the Service has no listener");
        }
        for (Listener listener : listeners) {
            if (balancer.loadBalancer(BalancerIndex.vip(listener))
                    .filter(owner -> owner.getState() == LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                    .isPresent()) {
                return new Condition(
                        PublishedStatus.SERVING,
                        false,
                        "Disabled",
                        "an operator has disabled load balancer " + listener.getLoadBalancer());
            }
            if (!balancer.hasHealthyMember(listener.getPool())) {
                return new Condition(
                        PublishedStatus.SERVING,
                        false,
                        "NoHealthyNode",
                        "no Node %s: see 'lbctl member list --pool %s'"
                                .formatted(
                                        spec.local() ? "reports a ready pod" : "passes its health check",
                                        listener.getPool()));
            }
        }
        return new Condition(
                PublishedStatus.SERVING, true, "NodesHealthy", "at least one Node passes its health check");
    }

    private Optional<KubeEvent> event(Condition changed) {
        var warning = KubeEvent.warning(changed.reason(), changed.message());
        return switch (changed.type()) {
            case PublishedStatus.PROGRAMMED -> {
                if (!changed.status()) {
                    yield Optional.of(KubeEvent.warning("SyncLoadBalancerFailed", changed.message()));
                }
                yield Optional.of(
                        changed.reason().equals(PARTIAL)
                                ? warning
                                : KubeEvent.normal("EnsuredLoadBalancer", changed.message()));
            }
            // Every new pool starts without a healthy member, which deserves no warning.
            case PublishedStatus.SERVING ->
                Optional.of(warning)
                        .filter(_ -> !changed.status() && service.status().is(PublishedStatus.SERVING));
            default -> Optional.of(warning);
        };
    }

    private static String truncate(String message) {
        return message.codePointCount(0, message.length()) <= MESSAGE_MAX
                ? message
                : message.substring(0, message.offsetByCodePoints(0, MESSAGE_MAX));
    }
}
