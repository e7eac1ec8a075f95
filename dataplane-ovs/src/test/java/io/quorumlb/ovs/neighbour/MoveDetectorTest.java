package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MoveDetectorTest {
    private static final IpAddress HOST = IpAddress.parse("10.0.0.5");
    private static final MacAddress OLD = MacAddress.parse("02:00:00:00:00:01");
    private static final MacAddress NEW = MacAddress.parse("02:00:00:00:00:02");
    private static final long WINDOW = MoveDetector.REPEAT_WINDOW.toNanos();

    private final MoveDetector detector = new MoveDetector();

    private static Optional<NeighbourMove> move(MacAddress mac, Optional<MacAddress> previous) {
        return Optional.of(new NeighbourMove(HOST, mac, previous));
    }

    @Test
    void onlyTheFirstOfRepeatedAnnouncementsIsAMove() {
        assertEquals(move(OLD, Optional.empty()), detector.onAnnouncement(HOST, OLD, 0));
        for (int i = 1; i <= 5; i++) {
            assertEquals(Optional.empty(), detector.onAnnouncement(HOST, OLD, i * WINDOW / 2));
        }
        assertEquals(move(OLD, Optional.empty()), detector.onAnnouncement(HOST, OLD, 4 * WINDOW));
        assertEquals(move(NEW, Optional.of(OLD)), detector.onAnnouncement(HOST, NEW, 4 * WINDOW));
        assertEquals(move(OLD, Optional.of(NEW)), detector.onAnnouncement(HOST, OLD, 4 * WINDOW));
    }

    @Test
    void requestIsAMoveOnlyFromAnotherMacAddress() {
        assertEquals(Optional.empty(), detector.onRequest(HOST, OLD, 0));
        assertEquals(Optional.empty(), detector.onRequest(HOST, OLD, 0));
        assertEquals(move(NEW, Optional.of(OLD)), detector.onRequest(HOST, NEW, 0));
        assertEquals(Optional.empty(), detector.onAnnouncement(HOST, NEW, 0));
    }

    @Test
    void announcementIsAMoveAlthoughARequestCameFirst() {
        var _ = detector.onRequest(HOST, NEW, 0);
        assertEquals(move(NEW, Optional.empty()), detector.onAnnouncement(HOST, NEW, 0));
    }

    @Test
    void hintGivesThePreviousAddressAndReplacesNone() {
        detector.onHint(HOST, OLD);
        assertEquals(move(NEW, Optional.of(OLD)), detector.onAnnouncement(HOST, NEW, 0));
        detector.onHint(HOST, OLD);
        assertEquals(Optional.empty(), detector.onAnnouncement(HOST, NEW, 0));
    }

    @Test
    void hostThatWasSeenLongestAgoIsForgotten() {
        detector.onHint(HOST, OLD);
        for (int i = 1; i <= MoveDetector.HOSTS_MAX; i++) {
            detector.onHint(new Ipv4Address(i), OLD);
        }
        assertEquals(move(NEW, Optional.empty()), detector.onAnnouncement(HOST, NEW, 0));
    }
}
