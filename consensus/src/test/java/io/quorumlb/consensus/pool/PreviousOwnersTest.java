package io.quorumlb.consensus.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PreviousOwnersTest {
    private static final int SLOTS = 256;

    /** What becomes of a member in the next generation. */
    private enum Member {
        IN,
        DRAINED,
        DOWN,
        DELETED,
        /** Deleted, and not even in the base of the table. */
        ABSENT
    }

    private final List<PoolGeneration> generations = new ArrayList<>();

    private SlotTable next(long handoverFrom, Member... members) {
        return next(handoverFrom, Remembered.NOTHING, members);
    }

    private SlotTable next(long handoverFrom, Remembered remembered, Member... members) {
        List<TableMember> table = new ArrayList<>();
        TreeMap<Integer, PoolSettings.MemberSettings> settings = new TreeMap<>();
        for (int id = 1; id <= members.length; id++) {
            Member member = members[id - 1];
            if (member == Member.ABSENT) {
                continue;
            }
            table.add(new TableMember(
                    id, MemberKey.parse("10.20.0.%d:80".formatted(id)), 1, member == Member.IN ? 1 : 0));
            settings.put(
                    id,
                    new PoolSettings.MemberSettings(
                            1,
                            switch (member) {
                                case IN, DOWN -> AdminState.ENABLED;
                                case DRAINED -> AdminState.DRAINED;
                                case DELETED, ABSENT -> AdminState.RETIRED;
                            },
                            1));
        }
        SlotTable built = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, 1, SLOTS, table));
        generations.add(new PoolGeneration(
                1,
                generations.size() + 1,
                1,
                HashAlgoVersion.V2,
                SLOTS,
                table,
                built.digest(),
                "test",
                GenerationCause.CONFIGURATION,
                List.of(),
                new PoolSettings(settings),
                handoverFrom,
                remembered,
                0,
                Retention.NONE,
                ReportedWeights.NONE));
        return built;
    }

    private Optional<SlotTable> elders() {
        return PreviousOwners.of(generations).table();
    }

    /** Returns the elder of each slot, the owner where it has none. */
    private List<Integer> keeping(SlotTable table) {
        List<Integer> members = new ArrayList<>();
        SlotTable elders = elders().orElseThrow();
        for (int slot = 0; slot < SLOTS; slot++) {
            int elder = elders.owner(slot);
            members.add(elder == SlotTable.NO_OWNER ? table.owner(slot) : elder);
        }
        return members;
    }

    private static List<Integer> owners(SlotTable table) {
        List<Integer> members = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            members.add(table.owner(slot));
        }
        return members;
    }

    @Test
    void noPreviousOwnersExistWithoutAHandover() {
        next(0, Member.IN, Member.IN, Member.IN);
        next(0, Member.DRAINED, Member.IN, Member.IN);
        assertTrue(elders().isEmpty());
        next(2, Member.DRAINED, Member.IN, Member.IN);
        assertTrue(elders().isEmpty(), "nothing has moved since");
    }

    @Test
    void firstOwnerStaysThePreviousOwnerThroughLaterChanges() {
        SlotTable first = next(0, Member.IN, Member.IN, Member.IN);
        SlotTable drained = next(1, Member.DRAINED, Member.IN, Member.IN);
        assertEquals(owners(first), keeping(drained));
        SlotTable both = next(1, Member.DRAINED, Member.DRAINED, Member.IN);
        assertEquals(owners(first), keeping(both));
        SlotTable back = next(1, Member.IN, Member.IN, Member.IN);
        assertEquals(owners(first), keeping(back));
        assertTrue(!elders().orElseThrow().isEmpty(), "others have had slots meanwhile, and keep what began then");
    }

    @Test
    void failedMemberIsNoPreviousOwner() {
        next(0, Member.IN, Member.IN, Member.IN);
        next(1, Member.DOWN, Member.IN, Member.IN);
        assertTrue(elders().isEmpty());
        SlotTable without = generations.getLast().build();
        SlotTable back = next(2, Member.IN, Member.IN, Member.IN);
        assertEquals(owners(without), keeping(back), "who has stood in keeps what began then");
    }

    @Test
    void deletedOrFailedPreviousOwnerIsReplacedByTheOwner() {
        for (Member end : List.of(Member.DELETED, Member.ABSENT, Member.DOWN)) {
            generations.clear();
            next(0, Member.DRAINED, Member.IN, Member.IN);
            next(0, Member.IN, Member.IN, Member.IN);
            next(2, Member.DRAINED, Member.IN, Member.IN);
            SlotTable last = next(2, end, Member.IN, Member.IN);
            assertFalse(keeping(last).contains(1));
            if (end != Member.ABSENT) {
                assertEquals(owners(last), keeping(last), "another base moves slots of those that stay");
            }
            assertEquals(
                    new TreeSet<>(List.of(1)), PreviousOwners.of(generations).lost());
            assertTrue(PreviousOwners.of(generations).deleted().isEmpty());
        }
    }

    @Test
    void memberDeletedWhileServingKeepsItsConnections() {
        for (Member end : List.of(Member.DELETED, Member.ABSENT)) {
            generations.clear();
            SlotTable first = next(0, Member.IN, Member.IN, Member.IN);
            assertEquals(owners(first), keeping(next(1, end, Member.IN, Member.IN)));
            SlotTable another = next(1, end, Member.DOWN, Member.IN);
            PreviousOwners elders = PreviousOwners.of(generations);
            assertEquals(new TreeSet<>(List.of(1)), elders.deleted().keySet());
            assertEquals(
                    List.of("10.20.0.1:80"),
                    elders.deleted().values().stream()
                            .map(member -> member.key().toString())
                            .toList());
            assertEquals(new TreeSet<>(List.of(2)), elders.lost());
            List<Integer> keeping = keeping(another);
            for (int slot = 0; slot < SLOTS; slot++) {
                int had = first.owner(slot);
                assertEquals(had == 2 ? another.owner(slot) : had, keeping.get(slot));
            }
        }
    }

    @Test
    void recreatedMemberThatFailsLosesItsConnections() {
        next(0, Member.IN, Member.IN, Member.IN);
        next(1, Member.DELETED, Member.IN, Member.IN);
        next(1, Member.IN, Member.IN, Member.IN);
        assertTrue(PreviousOwners.of(generations).deleted().isEmpty());
        next(1, Member.DOWN, Member.IN, Member.IN);
        assertEquals(new TreeSet<>(List.of(1)), PreviousOwners.of(generations).lost());
    }

    @Test
    void untrackedConnectionFollowsItsSlotAfterLearning() {
        next(0, Member.IN, Member.IN, Member.IN);
        SlotTable drained = next(1, Member.DRAINED, Member.IN, Member.IN);
        SortedSet<Integer> moved = moved();
        SlotTable elders = elders().orElseThrow();
        next(1, Remembered.DATAGRAMS, Member.DRAINED, Member.IN, Member.IN);
        assertEquals(elders, elders().orElseThrow(), "TCP connections may be silent for longer");
        next(1, Remembered.EVERYTHING, Member.DRAINED, Member.IN, Member.IN);
        assertEquals(owners(drained), keeping(drained));
        assertEquals(moved, moved(), "what is remembered is still looked up");
        next(1, Member.DRAINED, Member.DRAINED, Member.IN);
        assertEquals(owners(drained), keeping(drained), "the next change has elders of its own");
    }

    private SortedSet<Integer> moved() {
        SortedSet<Integer> moved = new TreeSet<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            if (elders().orElseThrow().owner(slot) != SlotTable.NO_OWNER) {
                moved.add(slot);
            }
        }
        return moved;
    }
}
