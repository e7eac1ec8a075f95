package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
    @Test
    void quickSuiteRejectsAnUntaggedTestEvenIfTheHostHasItsPrerequisite() {
        var error = assertThrows(AssertionError.class, () -> Prerequisites.require("forbidden", true, "root"));
        assertTrue(String.valueOf(error.getMessage()).contains("@Tag(\"system\")"), error::toString);
    }

    @Test
    void missingPrerequisiteFailsTheSystemSuiteAndIsSkippedElsewhere() {
        assertThrows(AssertionError.class, () -> Prerequisites.require("required", false, "root"));
        assertThrows(TestAbortedException.class, () -> Prerequisites.require("", false, "root"));
        assertDoesNotThrow(() -> Prerequisites.require("required", true, "root"));
    }
}
