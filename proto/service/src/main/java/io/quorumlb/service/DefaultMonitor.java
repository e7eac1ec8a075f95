package io.quorumlb.service;

import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;

/** The defaults of a new health monitor. */
public final class DefaultMonitor {
    private static final int INTERVAL_MILLIS = 1000;
    private static final int TIMEOUT_MILLIS = 500;
    private static final int RISE = 2;
    private static final int FALL = 3;

    private DefaultMonitor() {}

    /** Returns the monitor with its unset fields filled in. */
    public static HealthMonitor fill(HealthMonitor monitor) {
        return of(monitor).mergeFrom(monitor).build();
    }

    /** Returns the defaults, some of which depend on the monitor's type and interval. */
    public static HealthMonitor.Builder of(HealthMonitor monitor) {
        boolean http = monitor.getType() == MonitorType.MONITOR_TYPE_UNSPECIFIED
                || monitor.getType() == MonitorType.MONITOR_TYPE_HTTP
                || monitor.getType() == MonitorType.MONITOR_TYPE_HTTPS;
        int interval = monitor.getIntervalMillis() > 0 ? monitor.getIntervalMillis() : INTERVAL_MILLIS;
        return HealthMonitor.newBuilder()
                .setType(MonitorType.MONITOR_TYPE_HTTP)
                .setPath(http ? "/" : "")
                .setIntervalMillis(INTERVAL_MILLIS)
                .setTimeoutMillis(Math.min(TIMEOUT_MILLIS, interval))
                .setRise(RISE)
                .setFall(FALL);
    }
}
