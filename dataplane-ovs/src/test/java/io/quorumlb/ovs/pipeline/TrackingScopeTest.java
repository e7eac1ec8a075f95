package io.quorumlb.ovs.pipeline;

import static io.quorumlb.net.IpFamily.IPV4;
import static io.quorumlb.net.Protocol.TCP;
import static io.quorumlb.net.Protocol.UDP;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.CURRENT;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.IGNORED;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.OBSOLETE;
import static io.quorumlb.ovs.connection.TestEntries.LIVE;
import static io.quorumlb.ovs.connection.TestEntries.POOL;
import static io.quorumlb.ovs.connection.TestEntries.label;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.TestEntries;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrackingScopeTest {
    private static final ServedListener FIRST = listener(1);

    @Test
    void poolWithoutAHandoverTracksNothing() {
        TrackingScope scope = scope(idle(Forwarding.NAT), FIRST);
        assertTrue(scope.isEmpty());
        assertEquals(OBSOLETE, scope.relevance(entry(TCP, 1, 4)));
    }

    @Test
    void handoverCountsOnlyEntriesOfItsEpoch() {
        TrackingScope scope = scope(TrackingFixture.handingOver(5, idle(Forwarding.NAT)), FIRST);
        assertFalse(scope.isEmpty());
        assertEquals(CURRENT, scope.relevance(entry(TCP, 1, 5)));
        assertEquals(IGNORED, scope.relevance(entry(TCP, 1, 4)));
        assertEquals(IGNORED, scope.relevance(entry(TCP, 1, 6)));
        assertEquals(CURRENT, scope.relevance(entry(UDP, 1, 5)));
        assertEquals(IGNORED, scope.relevance(entry(UDP, 1, 4)));
        assertEquals(OBSOLETE, scope.relevance(entry(TCP, 2, 5)));
        assertEquals(OBSOLETE, scope.relevance(TestEntries.entry(TCP, 1, LIVE, label(1, POOL + 1, 5))));
    }

    @Test
    void sharedMemberPortsNeedNoEpoch() {
        TrackingScope scope = scope(idle(Forwarding.NAT), FIRST, listener(2));

        assertFalse(scope.isEmpty());
        assertEquals(CURRENT, scope.relevance(entry(TCP, 1, 0x0a01_000b)));
    }

    @Test
    void listenerWithUdpAffinityAlwaysTracksItsUdpFlows() {
        TrackingScope scope = scope(
                idle(Forwarding.NAT),
                new ServedListener(
                        1,
                        POOL,
                        FIRST.vip(),
                        Traffic.port(UDP, 80),
                        HashFields.FIVE_TUPLE,
                        new EmptyPolicy.Drop(),
                        Optional.empty(),
                        true));
        assertFalse(scope.isEmpty());
        assertEquals(CURRENT, scope.relevance(entry(UDP, 1, 0)));
    }

    private static ConnectionEntry entry(Protocol protocol, int listener, int detail) {
        return TestEntries.entry(protocol, 1, LIVE, label(listener, POOL, detail));
    }

    private static ServedListener listener(int id) {
        return TestIntents.listener(id, POOL, FlatFixture.vip(IPV4, id), Traffic.port(TCP, 80));
    }

    private static ServedPool idle(Forwarding mode) {
        return FlatFixture.pool(POOL, mode, IPV4, 80, 1, 2).with(PoolTracking.IDLE);
    }

    private static TrackingScope scope(ServedPool pool, ServedListener... listeners) {
        return new TrackingScope(
                FlatFixture.intent(1, List.of(listeners), List.of(pool)).with(TrackingFixture.replication(1)));
    }
}
