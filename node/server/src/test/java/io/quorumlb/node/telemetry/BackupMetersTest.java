package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BackupMetersTest {
    private static List<String> scrape(OptionalLong lastBackupMillis) {
        var objects = new ObjectMeters();
        new BackupMeters(objects, InstantSource.fixed(Instant.ofEpochSecond(100))).update(lastBackupMillis);
        return objects.text().lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void ageIsInfiniteWithoutABackupAndAbsentWhileUnknown() {
        assertEquals(List.of("quorumlb_backup_age_seconds +Inf"), scrape(OptionalLong.of(0)));
        assertEquals(List.of("quorumlb_backup_age_seconds 60.0"), scrape(OptionalLong.of(40_000)));
        assertEquals(List.of("quorumlb_backup_age_seconds 0.0"), scrape(OptionalLong.of(101_000)));
        assertEquals(List.of(), scrape(OptionalLong.empty()));
    }
}
