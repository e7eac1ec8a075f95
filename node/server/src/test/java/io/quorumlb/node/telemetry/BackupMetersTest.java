package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BackupMetersTest {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final BackupMeters meters = new BackupMeters(registry, InstantSource.fixed(Instant.ofEpochSecond(100)));

    private List<String> scrape(OptionalLong lastBackupMillis) {
        meters.update(lastBackupMillis);
        return registry.scrape().lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void ageIsInfiniteWithoutABackupAndAbsentWhileUnknown() {
        assertEquals(List.of("quorumlb_backup_age_seconds +Inf"), scrape(OptionalLong.of(0)));
        assertEquals(List.of("quorumlb_backup_age_seconds 60.0"), scrape(OptionalLong.of(40_000)));
        assertEquals(List.of("quorumlb_backup_age_seconds 0.0"), scrape(OptionalLong.of(101_000)));
        assertEquals(List.of(), scrape(OptionalLong.empty()));
    }
}
