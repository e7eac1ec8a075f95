package io.quorumlb.node.core.memo;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DecisionInputsTest {
    private final List<Integer> large = List.of(1, 2, 3);

    @Test
    void identicalObjectsAreEqualInsideDifferentOptionals() {
        var before = DecisionInputs.of(large, true, Optional.of(large));
        assertTrue(DecisionInputs.of(large, true, Optional.of(large)).isSameAs(before));
        assertFalse(DecisionInputs.of(large, false, Optional.of(large)).isSameAs(before));
        assertFalse(DecisionInputs.of(large, true, Optional.empty()).isSameAs(before));
        assertFalse(DecisionInputs.of(large, true).isSameAs(before));
    }

    @Test
    void recreatedObjectCountsAsChanged() {
        assertFalse(DecisionInputs.of(List.of(1, 2, 3)).isSameAs(DecisionInputs.of(large)));
    }
}
