package io.quorumlb.node.core.path.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.time.MonotonicTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakesTest {
    @ParameterizedTest
    @CsvSource({
        "1, 0, 0, false",
        "1, 1, 0, true",
        "1, 100, 1, false",
        "4, 0, 3, false",
        "4, 100, 95, false",
        "4, 100, 75, true"
    })
    void banOfOneSourceAddressShowsAmongTheSynAcksOfTheOthers(int sources, int opened, int accepted, boolean expected) {
        assertEquals(expected, new Handshakes(new MonotonicTime(0), opened, accepted).suggestBan(sources));
    }
}
