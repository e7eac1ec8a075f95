package io.quorumlb.node.core.gossip.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class RecordEntriesTest {
    @SeededTest(100)
    void behavesLikeASortedMapAndLeavesEarlierVersionsUnchanged(long seed) {
        var random = new Random(seed);
        RecordEntries entries = RecordEntries.NONE;
        SortedMap<EntryKey, RecordEntry> model = new TreeMap<>();
        List<RecordEntries> earlier = new ArrayList<>();
        List<List<RecordEntry>> then = new ArrayList<>();
        long version = 0;
        for (int step = 0; step < 40; step++) {
            List<RecordEntry> changes = new ArrayList<>();
            for (int i = random.nextInt(8); i > 0; i--) {
                version++;
                EntryContent content = content(random);
                var key = new EntryKey(random.nextInt(1, 4), random.nextInt(300));
                changes.add(RecordEntry.own(key, version, content));
            }
            entries = entries.with(changes);
            changes.forEach(entry -> model.put(entry.key(), entry));
            earlier.add(entries);
            then.add(after(model, 0));
            long since = random.nextLong(version + 1);
            assertEquals(after(model, since), entries.after(since));
            assertEquals(model.size(), entries.size());
            assertEquals(
                    model.values().stream().filter(RecordEntry::isTombstone).count(), entries.tombstones());
            assertEquals(
                    model.values().stream()
                            .filter(entry -> entry.key().kind() == EntryKey.MEMBER)
                            .filter(entry -> is(entry, Health.DOWN, Suspicion.NONE))
                            .map(entry -> entry.key().id())
                            .toList(),
                    List.copyOf(entries.down()));
            assertEquals(
                    model.values().stream()
                            .filter(entry -> entry.key().kind() == EntryKey.MEMBER)
                            .filter(entry -> is(entry, Health.UP, Suspicion.SUSPECT))
                            .map(entry -> entry.key().id())
                            .toList(),
                    List.copyOf(entries.suspects()));
            for (int kind = 0; kind < 5; kind++) {
                int wanted = kind;
                assertEquals(
                        model.values().stream()
                                .filter(entry -> entry.key().kind() == wanted && !entry.isTombstone())
                                .toList(),
                        entries.ofKind(kind));
            }
        }
        for (int i = 0; i < earlier.size(); i++) {
            assertEquals(then.get(i), earlier.get(i).after(0));
        }
        assertEquals(
                model.values().stream().filter(entry -> !entry.isTombstone()).count(),
                entries.withoutTombstones().after(0).size());
    }

    private static EntryContent content(Random random) {
        return switch (random.nextInt(5)) {
            case 0 -> new EntryContent.Tombstone();
            case 1 -> seen(Health.DOWN, Suspicion.NONE);
            case 2 -> seen(Health.UP, Suspicion.SUSPECT);
            case 3 -> seen(Health.UP, Suspicion.NONE);
            default -> new EntryContent.Unknown();
        };
    }

    private static EntryContent seen(Health health, Suspicion suspicion) {
        return new EntryContent.OfMember(
                new Observation(
                        ClusterFixture.N1, 1, health, suspicion, Duration.ZERO, "", false, OptionalInt.empty(), false),
                Duration.ofSeconds(1));
    }

    private static boolean is(RecordEntry entry, Health health, Suspicion suspicion) {
        return entry.content().equals(seen(health, suspicion));
    }

    private static List<RecordEntry> after(SortedMap<EntryKey, RecordEntry> model, long version) {
        return model.values().stream()
                .filter(entry -> entry.version() > version)
                .sorted(Comparator.comparingLong(RecordEntry::version))
                .toList();
    }
}
