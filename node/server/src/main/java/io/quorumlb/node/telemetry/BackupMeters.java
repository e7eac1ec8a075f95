package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import java.time.InstantSource;
import java.util.OptionalLong;

/** The meter for the age of the cluster's last backup. */
final class BackupMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ObjectMeters objects;
    private final InstantSource clock;

    BackupMeters(ObjectMeters objects, InstantSource clock) {
        this.objects = objects;
        this.clock = clock;
    }

    /** @param lastBackupMillis milliseconds since 1970, 0 if there is no backup; empty while the node cannot know */
    void update(OptionalLong lastBackupMillis) {
        lastBackupMillis.ifPresent(millis -> objects.gauge(
                "quorumlb.backup.age.seconds",
                "Time since the last `lbctl backup` through any node, +Inf before the first; absent below feature level 7"
                        + " and until the node has caught up",
                Tags.empty(),
                millis == 0 ? Double.POSITIVE_INFINITY : Math.max(0, clock.millis() - millis) / MILLIS_PER_SECOND));
    }
}
