package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.Settings;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ProbeAddress;
import io.quorumlb.proto.v1.ProbeTls;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The health checks for the traffic policy Cluster, best first. Not every distribution exposes kube-proxy's endpoint,
 * and the API does not show which do. A pool in which no Node passes therefore tries the checks in turn.
 */
enum NodeCheck {
    KUBE_PROXY,
    /** Unlike a TCP check, it detects a frozen kubelet. */
    KUBELET_TLS,
    /** For a kubelet whose serving certificate has not been approved. */
    KUBELET_TCP;

    private static final int KUBE_PROXY_PORT = 10_256;
    private static final int KUBELET_PORT = 10_250;

    /** Outlasts a restart of all kube-proxies, and limits the writes while no check passes. */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

    static int proxyPort(Settings settings) {
        return settings.proxyHealthPort().orElse(KUBE_PROXY_PORT);
    }

    /** Returns the check that the pool should have now. */
    static NodeCheck of(Settings settings, HealthMonitor monitor) {
        if (settings.proxyHealthPort().isPresent()) {
            return KUBE_PROXY;
        }
        return switch (monitor.getType()) {
            case MONITOR_TYPE_TLS -> KUBELET_TLS;
            case MONITOR_TYPE_TCP -> KUBELET_TCP;
            default -> KUBE_PROXY;
        };
    }

    /** Returns the monitor with this check. A change of type keeps only the timing, because the other fields belong to one type. */
    HealthMonitor applyTo(HealthMonitor current, Settings settings) {
        MonitorType type = switch (this) {
            case KUBE_PROXY -> MonitorType.MONITOR_TYPE_HTTP;
            case KUBELET_TLS -> MonitorType.MONITOR_TYPE_TLS;
            case KUBELET_TCP -> MonitorType.MONITOR_TYPE_TCP;
        };
        HealthMonitor.Builder monitor = current.getType() == type
                ? current.toBuilder()
                : HealthMonitor.newBuilder()
                        .setType(type)
                        .setRise(current.getRise())
                        .setFall(current.getFall())
                        .setFastIntervalMillis(current.getFastIntervalMillis());
        monitor.setAddress(ProbeAddress.PROBE_ADDRESS_MEMBER)
                .setIntervalMillis((int) settings.probeInterval().toMillis())
                .setTimeoutMillis((int) settings.probeTimeout().toMillis());
        return switch (this) {
            case KUBE_PROXY ->
                monitor.setPort(proxyPort(settings)).setPath("/healthz").build();
            case KUBELET_TLS ->
                monitor.setPort(KUBELET_PORT).setTls(ProbeTls.PROBE_TLS_ANY).build();
            case KUBELET_TCP -> monitor.setPort(KUBELET_PORT).build();
        };
    }

    /** Gives the check of a new pool a short trial. */
    static void beginTrial(Pool.Builder pool, Settings settings, Instant now) {
        if (settings.proxyHealthPort().isEmpty()) {
            pool.putLabels(Ownership.TRIAL_END, Ownership.text(now.plus(trial(settings, pool.getMonitor()))));
        }
    }

    /** Returns the step that ends the trial of a check that passes, or replaces a check that has failed its trial. */
    static Step next(Inventory inventory, Pool pool, Instant now) {
        Settings settings = inventory.settings();
        boolean local = pool.getMonitor().getWeightHeader().equals(Pools.READY_PODS_HEADER);
        if (local
                || settings.proxyHealthPort().isPresent()
                || inventory.balancer().hasHealthyMember(pool.getName())) {
            return pool.containsLabels(Ownership.TRIAL_END)
                    ? write(inventory, pool.toBuilder().removeLabels(Ownership.TRIAL_END))
                    : new Step.Done();
        }
        Optional<Instant> end =
                inventory.deadline(pool.getLabelsMap(), Ownership.TRIAL_END, trial(settings, pool.getMonitor()));
        if (end.filter(now::isBefore).isPresent()) {
            return new Step.Wait(end.get());
        }
        NodeCheck current = of(settings, pool.getMonitor());
        NodeCheck next = end.isEmpty() ? current : current.successor();
        Duration time = trial(settings, pool.getMonitor());
        return write(
                inventory,
                pool.toBuilder()
                        .setMonitor(next.applyTo(pool.getMonitor(), settings))
                        .putLabels(
                                Ownership.TRIAL_END,
                                Ownership.text(now.plus(
                                        end.isEmpty() || next == KUBE_PROXY ? time.plus(GRACE_PERIOD) : time))));
    }

    private NodeCheck successor() {
        return switch (this) {
            case KUBE_PROXY -> KUBELET_TLS;
            case KUBELET_TLS -> KUBELET_TCP;
            case KUBELET_TCP -> KUBE_PROXY;
        };
    }

    /** Leaves time for the probes that mark a Node up, and for an election. */
    private static Duration trial(Settings settings, HealthMonitor monitor) {
        return settings.probeInterval()
                .multipliedBy(Math.max(5, monitor.getRise() + 1))
                .plusSeconds(10);
    }

    private static Step write(Inventory inventory, Pool.Builder pool) {
        return new Step.Upsert(
                inventory.ownership().selector(),
                Site.newBuilder().addPools(pool).build());
    }
}
