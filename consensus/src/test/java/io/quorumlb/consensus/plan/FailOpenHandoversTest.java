package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailOpenHandoversTest {
    private final TrackedPools cluster = new TrackedPools(4);
    private final PoolFixture web = cluster.web;
    private final SlotTable original = web.current().build();

    FailOpenHandoversTest() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        web.see(DOWN, 1, 2, 3, 4);
        web.commit();
    }

    @Test
    void changesKeepTheFirstTableAndProlongTheHandover() {
        assertFalse(web.state.isInHandover(WEB));
        web.drain(1);
        long revision = cluster.handover(WEB).revision();
        web.apply(new Command.DeleteMember("web", "be2"));
        assertEquals(Optional.of(original), cluster.handover(WEB).failOpenOwners());
        assertTrue(cluster.handover(WEB).revision() > revision);
        assertEquals(List.of(1, 3, 4), ConnectionRetention.keptByFailOpen(web.state, web.current()));
        assertEquals(web.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)));
        cluster.end(WEB);
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void tableIsTrackedAfterAnOutageOnlyWhileItIsAPreviousMapping() {
        web.see(UP, 1, 2, 3);
        web.commit();
        web.drain(1);
        assertEquals(Optional.of(original), cluster.handover(WEB).failOpenOwners());
        assertEquals(List.of(), ConnectionRetention.keptByFailOpen(web.state, web.current()));
        cluster.end(WEB);
        web.drain(2);
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void udpListenerTracksNothing() {
        web.apply(new Command.DeleteListener("www"));
        cluster.listen("dns", "web", Protocol.UDP, 53);
        web.apply(new Command.SetWhenEmpty("dns", new EmptyPolicy.FailOpen()));
        web.drain(1);
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void releasedLevelsTrackNothing() {
        web.state = TestStates.before(Feature.FAIL_OPEN_HANDOVER, web.state);
        web.drain(1);
        assertFalse(web.state.isInHandover(WEB));
    }

    /** Only in a version 1 table does a missing member move the slots of others. */
    @ParameterizedTest
    @CsvSource({"V1, true", "V2, false"})
    void newPoolLeavesTheTableWithAHandoverOnlyIfConnectionsWouldMove(HashAlgoVersion algorithm, boolean moves) {
        web.apply(new Command.CreatePool(
                TestObjects.pool(0, "new", algorithm, 256, web.pool().monitor())));
        cluster.listen("new", "new", Protocol.TCP, 81);
        web.apply(new Command.SetWhenEmpty("new", new EmptyPolicy.FailOpen()));
        List.of(11, 12, 13, 14, 15).forEach(host -> cluster.add("new", host));
        web.see(DOWN, 5, 6, 7, 8, 9);
        cluster.commit("new");
        web.see(UP, 5, 6, 7, 8);
        cluster.commit("new");
        assertEquals(moves, web.state.isInHandover(web.state.lastIds().pool()));
    }
}
