package io.quorumlb.consensus.revision;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RevisionHistoryTest {
    /** What a load balancer with the longest description counts as, at the least. */
    private static final int ONE_BYTES = 255;

    private RevisionHistory history = RevisionHistory.none();
    private Configuration now = new Configuration(0, Model.empty(), Timers.none());

    /** Describes some load balancers otherwise, or makes them. */
    private void change(int objects) {
        history = history.with(next(new TreeMap<>(now.model().loadBalancers()), objects));
    }

    /** Also deletes the load balancers beyond that number. */
    private void changeAs(String caller, int objects) {
        Revision revision = next(new TreeMap<>(), objects).by(caller);
        history = history.withFairEviction(revision, now);
        if (revision.number() % 64 == 0) {
            assertEquals(RevisionHistory.of(history.revisions()).holdings(), history.holdings());
        }
    }

    private Revision next(SortedMap<Integer, LoadBalancer> owners, int objects) {
        Model model = now.model();
        for (int id = 1; id <= objects; id++) {
            String description = "%255d".formatted(now.revision() + 1);
            owners.put(
                    id,
                    new LoadBalancer(
                            id,
                            "lb" + id,
                            new TreeSet<>(List.of(IpAddress.parse("192.0.2.1"))),
                            LoadBalancer.State.ENABLED,
                            description,
                            ObjectMeta.NONE));
        }
        var next = new Configuration(
                now.revision() + 1,
                new Model(model.segments(), model.pools(), model.members(), model.listeners(), owners),
                now.timers());
        Revision revision = Revision.between(now, next, 0, Revision.Cause.WRITE, 0);
        now = next;
        return revision;
    }

    @Test
    void theOldestGoFirstWhenThereAreTooMany() {
        for (int i = 0; i < RevisionHistory.COUNT_MAX + 2; i++) {
            change(1);
        }
        assertEquals(RevisionHistory.COUNT_MAX, history.revisions().size());
        assertEquals(Optional.empty(), history.revision(2));
        assertEquals(3, history.revision(3).orElseThrow().number());
        assertEquals(2, history.configurations(now, 0).firstKey(), "the one before the oldest change is known");
        assertEquals(Optional.empty(), history.revision(now.revision() + 1));
        int untouchedPool = 99;
        assertSame(now.model(), history.poolAt(now, untouchedPool, 2).orElseThrow());
        assertEquals(Optional.empty(), history.poolAt(now, untouchedPool, 1));
        assertEquals(Optional.empty(), history.poolAt(now, untouchedPool, now.revision() + 1));
    }

    @Test
    void theOldestGoFirstWhenTheyAreTooLarge() {
        int objects = 2_000;
        int most = (int) (RevisionHistory.BYTES_MAX / ((long) objects * ONE_BYTES));
        for (int i = 0; i < most + 5; i++) {
            change(objects);
            assertTrue(history.bytes() <= RevisionHistory.BYTES_MAX, () -> history.bytes() + " bytes");
        }
        int kept = history.revisions().size();
        assertTrue(kept > 1 && kept <= most, () -> kept + " are kept");
        assertEquals(history, RevisionHistory.of(history.revisions()), "a snapshot counts them anew");
    }

    @Test
    void oversizedChangeIsDroppedWithAllEarlierOnes() {
        int objects = (int) (RevisionHistory.BYTES_MAX / ONE_BYTES);
        change(objects);
        assertEquals(1, history.revisions().size(), "what is new takes little");
        change(objects);
        assertEquals(RevisionHistory.none(), history);
        change(1);
        assertEquals(3, history.revision(3).orElseThrow().number());
        assertEquals(2, history.configurations(now, 0).firstKey());
    }

    @ParameterizedTest
    @CsvSource({"4500, 4", "80, 3000"})
    void oneCallerEvictsOnlyItsOwnRevisions(int writes, int objectsMax) {
        var random = new Random(writes);
        SortedMap<Long, Configuration> truth = new TreeMap<>(Map.of(0L, now));
        List<Long> others = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            if (i % (writes / 4) == 0) {
                changeAs("other", now.model().loadBalancers().size() % 5 + 1);
                others.add(now.revision());
                truth.put(now.revision(), now);
            }
            changeAs("flood", random.nextInt(objectsMax));
            truth.put(now.revision(), now);
        }
        assertTrue(history.retained().size() <= Math.min(RevisionHistory.COUNT_MAX, writes - 1));
        assertTrue(history.bytes() <= RevisionHistory.BYTES_MAX);
        assertEquals(history, RevisionHistory.of(history.revisions()));
        assertEquals(Optional.empty(), history.revision(2));
        SortedMap<Long, Configuration> known = history.configurations(now, 0);
        known.forEach((number, configuration) -> assertEquals(truth.get(number), configuration));
        for (long number : others) {
            assertTrue(history.revision(number).isPresent() && known.containsKey(number - 1), "revision " + number);
        }
    }
}
