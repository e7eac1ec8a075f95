package io.quorumlb.ovs.connection;

import static io.quorumlb.net.Protocol.TCP;
import static io.quorumlb.net.Protocol.UDP;
import static io.quorumlb.ovs.connection.ConnectionEntry.CARRIED;
import static io.quorumlb.ovs.connection.ConnectionEntry.CLOSED;
import static io.quorumlb.ovs.connection.ConnectionEntry.ESTABLISHED;
import static io.quorumlb.ovs.connection.ConnectionEntry.FINISHED;
import static io.quorumlb.ovs.connection.ConnectionEntry.HELD;
import static io.quorumlb.ovs.connection.TestEntries.LIVE;
import static io.quorumlb.ovs.connection.TestEntries.POOL;
import static io.quorumlb.ovs.connection.TestEntries.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.connection.Sweep.Decision;
import io.quorumlb.ovs.connection.SweepRules.Relevance;
import io.quorumlb.ovs.connection.TestEntries.Rules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SweepTest {
    private static final int DAY = 86_400;

    private Sweep.Result result = Sweep.Result.NONE;
    private SweepRules rules = Rules.CURRENT;
    private int tcpRepeatsMax = 100;
    private int heldMax = 100;

    @Test
    void onlyEstablishedEntriesThatTheSwitchCarriesAreRepeated() {
        ConnectionEntry live = entry(TCP, 1, LIVE);
        Decision decision = sweep(
                0,
                DAY,
                live,
                entry(TCP, 2, ESTABLISHED),
                entry(TCP, 3, CARRIED),
                entry(TCP, 4, LIVE | CLOSED),
                entry(UDP, 5, ESTABLISHED));
        assertEquals(List.of(live), decision.repeat());
        assertEquals(5, result.counts().total());
        assertEquals(Optional.of(4L), result.counts().of(POOL, TCP));
        assertEquals(Optional.of(1L), result.counts().of(POOL, UDP));
    }

    @Test
    void tcpEntryIsRepeatedAtGrowingIntervalsAndNeverAges() {
        assertEquals(
                List.of(0, 60, 360, 1860, 3360, 4860), times(entry(TCP, 1, LIVE), 5_000, _ -> 0, Decision::repeat));
        assertEquals(List.of(), times(entry(TCP, 1, LIVE), 20_000, _ -> 0, Decision::expired));
    }

    @Test
    void entryIsRepeatedAtOnceWhenItsMemberChangesOrTheSwitchCarriesItAgain() {
        ConnectionEntry live = entry(TCP, 1, LIVE);
        ConnectionEntry moved = entry(TCP, 1, LIVE | 0x100);
        var _ = sweep(0, DAY, live);
        assertEquals(List.of(moved), sweep(10, DAY, moved).repeat());
        var _ = sweep(20, DAY, entry(TCP, 1, ESTABLISHED | 0x100));
        assertEquals(List.of(moved), sweep(30, DAY, moved).repeat());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 11, 14, 15})
    void busyUdpFlowIsRepeatedWithinTheRefreshTime(int period) {
        int last = 0;
        for (int now = 0; now < 300; now += period) {
            Decision decision = sweep(now, 90, entry(UDP, 1, LIVE));
            assertTrue(result.urgent());
            assertTrue(now - last < Sweep.UDP_REFRESH.toSeconds(), "at " + now);
            last = decision.repeat().isEmpty() ? last : now;
        }
    }

    @Test
    void udpFlowIsRepeatedOnceAfterItsLastPacket() {
        assertEquals(List.of(0, 20, 40), times(entry(UDP, 1, LIVE), 200, now -> Math.min(now, 25), Decision::repeat));
    }

    @Test
    void tcpRepeatsBeyondTheLimitWaitButUdpRepeatsDoNot() {
        tcpRepeatsMax = 1;
        ConnectionEntry[] entries = {entry(TCP, 1, LIVE), entry(TCP, 2, LIVE), entry(UDP, 3, LIVE)};
        assertEquals(List.of(entries[0], entries[2]), sweep(0, 90, entries).repeat());
        assertEquals(List.of(entries[1]), sweep(10, 80, entries).repeat());
    }

    @Test
    void copyExpiresTheIdleTimeoutPlusAnHourAfterItsLastRefresh() {
        ConnectionEntry copy = entry(TCP, 1, ESTABLISHED);
        assertEquals(List.of(1_500 + 4_200), times(copy, 5_700, now -> now < 1_500 ? 0 : 1_500, Decision::expired));
        assertEquals(List.of(), times(entry(UDP, 1, ESTABLISHED), 20_000, _ -> 0, Decision::expired));
    }

    @Test
    void formerCarrierKeepsItsEntryAsLongAsAFreshCopy() {
        var _ = times(entry(TCP, 1, LIVE), 10_000, _ -> 0, Decision::repeat);
        assertEquals(
                List.of(),
                sweep(10_010, DAY - 10_010, entry(TCP, 1, ESTABLISHED)).expired());
    }

    @Test
    void ignoredEntryIsNeitherRepeatedNorCountedAndAgesLikeACopy() {
        rules = new Rules(true, Relevance.IGNORED);
        Decision first = sweep(0, DAY, entry(TCP, 1, LIVE));
        assertEquals(List.of(), first.repeat());
        assertEquals(Optional.empty(), result.counts().of(POOL, TCP));
        assertEquals(List.of(4_200), times(entry(TCP, 1, LIVE), 4_200, _ -> 0, Decision::expired));
    }

    @Test
    void entryIsDeletedAfterBeingObsoleteFor30SecondsInARow() {
        ConnectionEntry copy = entry(TCP, 1, ESTABLISHED);
        rules = new Rules(false, Relevance.OBSOLETE);
        assertEquals(List.of(30), times(copy, 30, now -> now, Decision::obsolete));
        rules = Rules.CURRENT;
        assertEquals(List.of(), sweep(40, DAY, copy).obsolete());
        rules = new Rules(false, Relevance.OBSOLETE);
        assertEquals(List.of(), sweep(50, DAY, copy).obsolete());
    }

    @Test
    void obsoleteClosedEntryIsDeletedOnlyIfItWouldLinger() {
        rules = new Rules(false, Relevance.OBSOLETE);
        ConnectionEntry restored = entry(TCP, 1, ESTABLISHED | CLOSED);
        ConnectionEntry expiring = entry(TCP, 2, ESTABLISHED | CLOSED);

        assertEquals(List.of(), sweep(0, 900, restored).obsolete());
        assertEquals(List.of(restored), sweep(30, 870, restored).obsolete());
        assertEquals(List.of(), sweep(40, 120, expiring).obsolete());
        assertEquals(List.of(), sweep(70, 90, expiring).obsolete());
    }

    @Test
    void closedCopiesAreRefreshedOnlyWhileTheClientStillSends() {
        assertEquals(
                List.of(10, 20),
                times(entry(TCP, 1, LIVE | CLOSED), 50, now -> Math.min(now, 20), Decision::halfClosed));
        assertEquals(List.of(), times(entry(TCP, 2, ESTABLISHED | CLOSED), 50, now -> now, Decision::halfClosed));
    }

    @Test
    void halfClosedConnectionIsRefreshedAsSoonAsItMovesHere() {
        heldMax = 0;
        var _ = sweep(0, 25, entry(TCP, 1, ESTABLISHED | CLOSED));
        ConnectionEntry carried = entry(TCP, 1, LIVE | CLOSED);
        assertEquals(List.of(carried), sweep(10, 28, carried).halfClosed());
    }

    @Test
    void onlyEntriesWithOneClosedEndAreHeld() {
        ConnectionEntry byClient = entry(TCP, 1, ESTABLISHED | CLOSED);
        ConnectionEntry byMember = entry(TCP, 2, LIVE | FINISHED);
        ConnectionEntry[] entries = {
            byClient,
            byMember,
            entry(TCP, 3, LIVE | CLOSED | FINISHED),
            entry(TCP, 4, CLOSED),
            entry(UDP, 5, LIVE | CLOSED)
        };
        assertEquals(List.of(byClient, byMember), sweep(0, 30, entries).hold());
        assertTrue(result.urgent());
        assertEquals(List.of(), sweep(10, DAY, entries).hold());
        rules = new Rules(true, Relevance.IGNORED);
        assertEquals(List.of(), sweep(20, 30, entries).hold());
    }

    @Test
    void holdIsNotTakenForAPacketOfTheClient() {
        var _ = sweep(0, 30, entry(TCP, 1, LIVE | CLOSED));
        assertEquals(
                List.of(), sweep(10, DAY, entry(TCP, 1, LIVE | CLOSED | HELD)).halfClosed());
    }

    @Test
    void heldEntryIsReleasedTheIdleTimeoutPlusFiveMinutesAfterItsLastRefresh() {
        ConnectionEntry held = entry(TCP, 1, ESTABLISHED | CLOSED | HELD);
        assertEquals(List.of(500 + 900), times(held, 1_400, now -> now < 500 ? 0 : 500, Decision::release));
    }

    @Test
    void atTheLimitOnlyActiveConnectionsAreHeldUntilOldEntriesGiveWay() {
        heldMax = 1;
        rules = new Rules(true, Relevance.CURRENT, Duration.ofHours(1));
        ConnectionEntry first = entry(TCP, 1, LIVE | CLOSED);
        ConnectionEntry second = entry(TCP, 2, LIVE | CLOSED);
        assertEquals(List.of(first), sweep(0, 30, first, second).hold());
        assertEquals(List.of(second), sweep(10, 30, second).hold());
        ConnectionEntry held = entry(TCP, 3, ESTABLISHED | CLOSED | HELD);
        assertEquals(List.of(900), times(held, 900, _ -> 0, Decision::release));
    }

    @Test
    void openConnectionsOfALostMemberAreProbedThreeTimes() {
        int lost = ESTABLISHED | TestEntries.LOST_MEMBER;
        assertEquals(List.of(0, 10, 20), times(entry(TCP, 1, lost), 200, _ -> 0, Decision::probe));
        assertEquals(
                List.of(),
                sweep(210, DAY, entry(TCP, 2, LIVE), entry(UDP, 3, lost), entry(TCP, 4, lost | CLOSED | FINISHED))
                        .probe());
    }

    @Test
    void emptiedTableLeavesThePeersCopiesAlone() {
        var _ = sweep(0, DAY, entry(TCP, 1, LIVE), entry(UDP, 2, LIVE));
        Decision decision = sweep(10, DAY);
        assertEquals(List.of(), decision.halfClosed());
        assertFalse(result.urgent());
    }

    @Test
    @Tag("long")
    void entriesBeyondTheNotesTakeTurnsAndNoneIsStarved() {
        int extra = 3_000;
        int[] repeats = new int[SweepNotes.NOTES_MAX + extra];
        ConnectionEntry model = entry(TCP, 1, LIVE);
        // Two passes that divide one interval of 25 minutes, after a first one that fills the notes.
        for (int now : List.of(0, 750, 1_500)) {
            var sweep = new Sweep(result, rules, now, Long.MAX_VALUE, heldMax);
            for (int client = 0; client < repeats.length; client++) {
                var entry = new ConnectionEntry(
                        TCP, new Ipv4Address(client), 1, model.vip(), 80, model.mark(), 0, model.labelLow());
                repeats[client] += sweep.decide(List.of(new StoredEntry(entry, DAY)), now)
                        .repeat()
                        .size();
            }
            result = sweep.finish();
        }
        assertEquals(repeats.length, result.counts().total());
        assertEquals(
                SweepNotes.NOTES_MAX,
                IntStream.of(repeats).filter(count -> count == 3).count());
        assertEquals(extra, IntStream.of(repeats).filter(count -> count == 1).count());
    }

    /** Sweeps every ten seconds from the start, and returns the times at which an action includes the entry. */
    private List<Integer> times(
            ConnectionEntry entry,
            int end,
            IntUnaryOperator lastRefresh,
            Function<Decision, List<ConnectionEntry>> action) {
        result = Sweep.Result.NONE;
        List<Integer> times = new ArrayList<>();
        for (int now = 0; now <= end; now += 10) {
            if (action.apply(sweep(now, lastRefresh.applyAsInt(now) + DAY - now, entry))
                    .contains(entry)) {
                times.add(now);
            }
        }
        return times;
    }

    private Decision sweep(int now, int secondsLeft, ConnectionEntry... entries) {
        var sweep = new Sweep(result, rules, now, tcpRepeatsMax, heldMax);
        Decision decision = sweep.decide(
                Stream.of(entries)
                        .map(entry -> new StoredEntry(entry, secondsLeft))
                        .toList(),
                now);
        result = sweep.finish();
        return decision;
    }
}
