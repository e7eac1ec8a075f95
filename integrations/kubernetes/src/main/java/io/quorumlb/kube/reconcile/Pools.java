package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ForwardingChoice;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Chooses a Service's forwarding mode and describes its pool. Fields that are not set here keep the operator's values. */
final class Pools {
    static final String READY_PODS_HEADER = "X-Load-Balancing-Endpoint-Weight";

    private static final Duration AFFINITY_MAX = Duration.ofHours(18);
    private static final int GUARD_OFF = 100;

    private Pools() {}

    /** Returns the pool. Services share one unless they need their own health check or affinity. */
    static Pool desired(Inventory inventory, ServiceId id, ServiceSpec spec, IpFamily family, Instant now)
            throws Rejection {
        Settings settings = inventory.settings();
        Forwarding mode = mode(inventory, id, spec, family);
        Ownership ownership = inventory.ownership();
        int port = spec.local() ? spec.healthCheckNodePort() : NodeCheck.proxyPort(settings);
        boolean shared = !spec.local() && spec.affinity().isZero();
        String suffix = Ownership.text(family) + (mode == Forwarding.FORWARDING_DIRECT ? "-direct-" : "-snat-") + port;
        String name = shared ? ownership.name("nodes-" + suffix) : ownership.name(id, suffix);
        Pool.Builder pool = inventory
                .balancer()
                .ownPool(name)
                .map(Pool::toBuilder)
                .orElseGet(() -> Pool.newBuilder()
                        .setName(name)
                        .setSlots(PoolReconciler.slotsFor(
                                inventory.topology().targets(family, mode).size())));
        pool.setForwarding(mode)
                // A Node whose check fails still serves its connections: its pods are terminating, or kube-proxy is
                // restarting.
                .setOnFailure(OnFailure.ON_FAILURE_DRAIN)
                .setAffinityTimeoutMillis((int) Math.min(spec.affinity().toMillis(), AFFINITY_MAX.toMillis()))
                .putAllLabels(ownership.labels(name))
                .putLabels(Ownership.FAMILY, family.label())
                .putLabels(Ownership.INSTALLATION, inventory.installation());
        NodeCheck check = spec.local() ? NodeCheck.KUBE_PROXY : NodeCheck.of(settings, pool.getMonitor());
        pool.setMonitor(check.applyTo(pool.getMonitor(), settings));
        // Kubernetes replaces Nodes and moves pods on purpose, and no operator is there to override a guard.
        pool.getGuardsBuilder().setMovedMaxPercent(GUARD_OFF);
        if (spec.local()) {
            pool.getMonitorBuilder().setPort(port).setWeightHeader(READY_PODS_HEADER);
            pool.getGuardsBuilder().setMassFailurePercent(GUARD_OFF).setFlapLimit(0);
        } else if (inventory.balancer().ownPool(name).isEmpty()) {
            NodeCheck.beginTrial(pool, settings, now);
        }
        return pool.build();
    }

    private static Forwarding mode(Inventory inventory, ServiceId id, ServiceSpec spec, IpFamily family)
            throws Rejection {
        Optional<Forwarding> current = inventory
                .balancer()
                .listenerOf(id, family)
                .flatMap(listener -> inventory.balancer().ownPool(listener.getPool()))
                .map(Pool::getForwarding)
                .filter(mode -> mode == Forwarding.FORWARDING_DIRECT || mode == Forwarding.FORWARDING_SOURCE_NAT);
        Forwarding mode = switch (choice(inventory.settings(), spec)) {
            case DIRECT -> Forwarding.FORWARDING_DIRECT;
            case SOURCE_NAT -> Forwarding.FORWARDING_SOURCE_NAT;
            case AUTO -> automatic(inventory.topology(), family, current);
        };
        // An existing pool keeps its last members.
        if (!inventory.topology().reach(family, mode).any() && !current.equals(Optional.of(mode))) {
            throw new Rejection(
                    "NoReachableNode",
                    "no Node has an %s address %s: check 'kubectl get nodes -o wide' and 'lbctl segment list'",
                    family.label(),
                    mode == Forwarding.FORWARDING_DIRECT
                            ? "inside a segment, which direct return needs"
                            : "inside a segment or behind a segment's router");
        }
        for (ServiceSpec.Port port : spec.supportedPorts()) {
            if (mode == Forwarding.FORWARDING_SOURCE_NAT && port.nodePort() == 0) {
                throw new Rejection(
                        "NoNodePort",
                        "port %s has no node port, which source NAT needs: set spec.allocateLoadBalancerNodePorts to true",
                        port);
            }
        }
        return mode;
    }

    /** A change of mode breaks connections, so a Service keeps its mode until only the other one reaches any Node. */
    private static Forwarding automatic(Topology topology, IpFamily family, Optional<Forwarding> current) {
        Topology.Reach direct = topology.reach(family, Forwarding.FORWARDING_DIRECT);
        Topology.Reach sourceNat = topology.reach(family, Forwarding.FORWARDING_SOURCE_NAT);
        return current.filter(mode -> topology.reach(family, mode).any() || !sourceNat.any())
                .orElse(
                        direct.any() && direct.equals(sourceNat)
                                ? Forwarding.FORWARDING_DIRECT
                                : Forwarding.FORWARDING_SOURCE_NAT);
    }

    private static ForwardingChoice choice(Settings settings, ServiceSpec spec) throws Rejection {
        try {
            return spec.forwarding().isEmpty() ? settings.forwarding() : ForwardingChoice.parse(spec.forwarding());
        } catch (IllegalArgumentException e) {
            throw new Rejection("InvalidAnnotation", "%s: %s", ServiceSpec.FORWARDING, String.valueOf(e.getMessage()));
        }
    }
}
