package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import java.time.Instant;
import java.util.Locale;

/** Describes a Service's listeners. Fields that are not set here keep the operator's values. */
record Listeners(Inventory inventory, ServiceId id, ServiceSpec spec, Instant now) {
    static Protocol protocol(ServiceSpec.Port port) {
        return port.protocol().equals("UDP") ? Protocol.PROTOCOL_UDP : Protocol.PROTOCOL_TCP;
    }

    Listener desired(ServiceSpec.Port port, IpAddress vip, Pool pool) {
        Ownership ownership = inventory.ownership();
        String name = ownership.name(
                id, Ownership.text(vip.family()) + "-" + port.protocol().toLowerCase(Locale.ROOT) + "-" + port.port());
        Listener.Builder listener = inventory
                .balancer()
                .ownListener(name)
                .map(Listener::toBuilder)
                .orElseGet(Listener::newBuilder)
                .setName(name)
                .setVip(vip.toString())
                .setLoadBalancer(ownership.name(vip))
                .setProtocol(protocol(port))
                .setPort(port.port())
                .clearPortLast()
                .clearAllPorts()
                // kube-proxy's rules outlive kube-proxy, so any Node is worth trying. With Local, a Node without pods
                // is not.
                .setWhenEmpty(spec.local() ? EmptyPolicy.EMPTY_POLICY_UNSPECIFIED : EmptyPolicy.EMPTY_POLICY_FAIL_OPEN)
                .clearFallbackPool()
                .putAllLabels(ownership.labels(id))
                .putLabels(Ownership.INSTALLATION, inventory.installation())
                .removeLabels(Ownership.SHARE_KEY)
                .removeLabels(Ownership.OBSOLETE);
        if (!spec.shareKey().isEmpty()) {
            listener.putLabels(Ownership.SHARE_KEY, spec.shareKey());
        }
        route(listener, port, pool);
        return listener.build();
    }

    /** Moves the listener once the pool can serve it. The former pool stays for the drain time, because its deletion resets its connections. */
    private void route(Listener.Builder listener, ServiceSpec.Port port, Pool pool) {
        if (inventory.drainEnd(listener.getLabelsMap()).filter(now::isBefore).isEmpty()) {
            listener.removeLabels(Ownership.FORMER_POOL).removeLabels(Ownership.DRAIN_END);
        }
        String current = listener.getPool();
        if (!current.isEmpty() && !current.equals(pool.getName())) {
            if (inventory.balancer().hasHealthyMember(current)
                    && !inventory.balancer().hasHealthyMember(pool.getName())) {
                listener.putLabels(Ownership.NEXT_POOL, pool.getName());
                return;
            }
            listener.putLabels(Ownership.FORMER_POOL, current)
                    .putLabels(
                            Ownership.DRAIN_END,
                            Ownership.text(now.plus(inventory.settings().drain())));
        }
        listener.setPool(pool.getName())
                .setMemberPort(pool.getForwarding() == Forwarding.FORWARDING_DIRECT ? port.port() : port.nodePort())
                .removeLabels(Ownership.NEXT_POOL);
    }
}
