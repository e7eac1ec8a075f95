package io.quorumlb.ovs.sourcenat.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One connection is opened per stamp. The peer is complete until stamp 100, and misses those until 200. */
class MissingConnectionsTest {
    private final MissingConnections missing = new MissingConnections(0);

    MissingConnectionsTest() {
        missing.complete(100, 0);
        IntStream.range(100, 200).forEach(missing::onOpened);
        missing.startAttempt(200);
    }

    @Test
    void countFallsAsThePeerStoresTheListing() {
        IntStream.range(50, 130).forEach(stamp -> missing.onResponse(stamp, true, true));
        assertEquals(70, missing.count());

        missing.onOpened(200);
        assertEquals(71, missing.count());
        missing.onResponse(200, false, true);
        missing.onResponse(200, true, true);
        assertEquals(70, missing.count());
        missing.onClosed(200);
        assertEquals(70, missing.count());
        missing.onClosed(199);
        assertEquals(69, missing.count());
    }

    @Test
    void rejectedConnectionsCountWhateverTheirAge() {
        IntStream.range(0, 200).forEach(stamp -> missing.onResponse(stamp, true, stamp >= 5));
        assertEquals(5, missing.count());
    }

    @Test
    void recountDropsExpiredConnectionsAndKeepsThoseThatItsListingMisses() {
        missing.startRecount(200);
        IntStream.range(201, 211).forEach(missing::onOpened);
        IntStream.concat(IntStream.range(0, 150), IntStream.of(205)).forEach(missing::recount);
        missing.finishRecount();

        assertEquals(50 + 10, missing.count());
    }
}
