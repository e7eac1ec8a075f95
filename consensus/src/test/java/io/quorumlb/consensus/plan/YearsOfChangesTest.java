package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.edit.ObjectIds;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.SnapshotCodec;
import java.time.Duration;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After years of changes, a busy cluster still has free IDs and a state of the same size. */
@Tag("slow")
class YearsOfChangesTest {
    private static final long MINUTES_A_DAY = Duration.ofDays(1).toMinutes();

    private static int bytes(ClusterState state) {
        return SnapshotCodec.toWire(state).getSerializedSize();
    }

    /** Ids begin shortly before their end, so that a few days see it. */
    private static void lives(long days, BusyCluster site) {
        System.out.printf("a busy site of %d days: seed %d%n", days, site.seed);
        site.run(2 * MINUTES_A_DAY);
        int young = bytes(site.state());
        int objects = site.objects();
        site.run((days - 2) * MINUTES_A_DAY);
        int old = bytes(site.state());
        System.out.printf(
                "%d entries, %d refused; snapshot of %d bytes, then %d%n", site.entries(), site.refused(), young, old);
        assertTrue(old < 2 * young, () -> "the snapshot has grown from %d to %d bytes".formatted(young, old));
        assertTrue(site.objects() < 2 * objects, "retired members pile up");
        assertEquals(new TreeSet<>(), ObjectIds.nearlyExhausted(site.state()));
        assertEquals(site.state(), SnapshotCodec.fromWire(SnapshotCodec.toWire(site.state())));
        assertTrue(site.refused() * 20 < site.entries(), "a site where one write of twenty is refused is not served");
    }

    @Test
    void stateStaysBoundedForDays() {
        lives(3, BusyCluster.withFewIdsLeft(1));
    }

    @Test
    @Tag("long")
    @Timeout(3_600)
    void stateStaysBoundedForFiveYears() {
        lives(5 * 365, BusyCluster.young(System.nanoTime()));
    }
}
