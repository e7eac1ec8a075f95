package io.quorumlb.node.core.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DecidedByTest {
    private final List<Integer> large = List.of(1, 2, 3);

    @Test
    void theSameObjectsAreTheSameAlsoWithinAnotherOptional() {
        var before = DecidedBy.of(large, true, Optional.of(large));
        assertTrue(DecidedBy.of(large, true, Optional.of(large)).isSameAs(before));
        assertFalse(DecidedBy.of(large, false, Optional.of(large)).isSameAs(before));
        assertFalse(DecidedBy.of(large, true, Optional.empty()).isSameAs(before));
        assertFalse(DecidedBy.of(large, true).isSameAs(before));
    }

    @Test
    void whatWasMadeAnewIsLookedAtAgain() {
        assertFalse(DecidedBy.of(List.of(1, 2, 3)).isSameAs(DecidedBy.of(large)));
    }
}
