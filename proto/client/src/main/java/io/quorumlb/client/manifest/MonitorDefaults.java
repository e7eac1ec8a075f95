package io.quorumlb.client.manifest;

import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.service.DefaultMonitor;

/** The defaults of a new health monitor. Clients send them, because nodes before release 0.3 fill in none. */
public final class MonitorDefaults {

    private MonitorDefaults() {}

    /** Returns the monitor with its unset fields filled in. */
    public static HealthMonitor fill(HealthMonitor monitor) {
        return DefaultMonitor.fill(monitor);
    }
}
