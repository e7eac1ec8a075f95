package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Test;

/** {@link StormIT} runs rarely, so this notices at once when the product has changed under its bug. */
final class PlantedBugTest {
    @Test
    void bugStillAppliesToTheProduct() {
        assertDoesNotThrow(PlantedBug::source);
    }
}
