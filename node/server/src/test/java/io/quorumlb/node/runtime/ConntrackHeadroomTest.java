package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConntrackHeadroomTest {
    private final ConntrackHeadroom headroom = new ConntrackHeadroom();

    @Test
    void tableIsCrowdedFromSeventyPercentUntilItFallsBelowSixty() {
        assertEquals(
                List.of(false, true, true, false, false),
                Stream.of(699, 700, 600, 599, 699)
                        .map(entries -> headroom.update(entries, 1000))
                        .toList());
    }

    @Test
    void tableWithoutALimitIsNeverCrowded() {
        assertFalse(headroom.update(1_000_000, 0));
    }
}
