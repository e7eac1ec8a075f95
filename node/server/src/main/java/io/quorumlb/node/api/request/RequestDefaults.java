package io.quorumlb.node.api.request;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;

/**
 * Fills unset fields of requests with the defaults of lbctl's flags. This happens before a command is proposed, so log
 * entries carry explicit values and nodes of every version apply them alike.
 */
public final class RequestDefaults {
    /** Slot count of a new pool. */
    public static final int SLOTS = 1024;

    private static final int INTERVAL_MILLIS = 1000;
    private static final int TIMEOUT_MILLIS = 500;
    private static final int RISE = 2;
    private static final int FALL = 3;

    private RequestDefaults() {}

    /** Returns the pool with its default slot count and monitor; the algorithm is left to the caller. */
    public static Pool fill(Pool pool) {
        return pool.toBuilder()
                .setSlots(orElse(pool.getSlots(), SLOTS))
                .setMonitor(fill(pool.getMonitor()))
                .build();
    }

    /**
     * Sets {@code on_failure} if the request names none. An existing pool keeps its own, because a stored
     * {@code reset} may be an operator's choice that their exported manifest omits.
     */
    public static void fillOnFailure(Pool.Builder pool, ClusterState cluster) {
        if (pool.getOnFailure() != OnFailure.ON_FAILURE_UNSPECIFIED) {
            return;
        }
        pool.setOnFailure(cluster.model()
                .pool(pool.getName())
                .map(stored -> WireEnums.ON_FAILURE.toWire(stored.onFailure()))
                .orElse(pool.getSinglePrimary() ? OnFailure.ON_FAILURE_RESET : OnFailure.ON_FAILURE_DRAIN));
    }

    /** Returns the monitor with its defaults; the default timeout never exceeds the interval. */
    public static HealthMonitor fill(HealthMonitor monitor) {
        HealthMonitor.Builder filled = monitor.toBuilder();
        if (monitor.getType() == MonitorType.MONITOR_TYPE_UNSPECIFIED) {
            filled.setType(MonitorType.MONITOR_TYPE_HTTP);
        }
        boolean http =
                filled.getType() == MonitorType.MONITOR_TYPE_HTTP || filled.getType() == MonitorType.MONITOR_TYPE_HTTPS;
        if (http && monitor.getPath().isEmpty()) {
            filled.setPath("/");
        }
        int interval = orElse(monitor.getIntervalMillis(), INTERVAL_MILLIS);
        return filled.setIntervalMillis(interval)
                .setTimeoutMillis(orElse(monitor.getTimeoutMillis(), Math.min(TIMEOUT_MILLIS, interval)))
                .setRise(orElse(monitor.getRise(), RISE))
                .setFall(orElse(monitor.getFall(), FALL))
                .build();
    }

    /** Returns the listener with TCP as its default protocol. */
    public static Listener fill(Listener listener) {
        return listener.getProtocol() == Protocol.PROTOCOL_UNSPECIFIED
                ? listener.toBuilder().setProtocol(Protocol.PROTOCOL_TCP).build()
                : listener;
    }

    private static int orElse(int value, int otherwise) {
        return value == 0 ? otherwise : value;
    }
}
