package io.quorumlb.node.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlotHistoryTest {
    private static final int SLOTS = 256;

    private final List<PoolGeneration> generations = new ArrayList<>();

    /** Adds a generation of two members, of which the first is drained or not. */
    private SlotTable next(String reason, AdminState first) {
        List<TableMember> members = List.of(
                new TableMember(1, MemberKey.parse("10.20.0.1:80"), 1, first == AdminState.ENABLED ? 1 : 0),
                new TableMember(2, MemberKey.parse("10.20.0.2:80"), 1, 1));
        SortedMap<Integer, PoolSettings.MemberSettings> settings = new TreeMap<>();
        settings.put(1, new PoolSettings.MemberSettings(1, first, 1));
        settings.put(2, new PoolSettings.MemberSettings(1, AdminState.ENABLED, 1));
        SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, 1, SLOTS, members));
        long number = generations.size() + 1L;
        generations.add(new PoolGeneration(
                1,
                number,
                1,
                HashAlgoVersion.V2,
                SLOTS,
                members,
                table.digest(),
                reason,
                GenerationCause.CONFIGURATION,
                List.of(),
                new PoolSettings(settings),
                0,
                Remembered.NOTHING,
                1_000 * number,
                Retention.NONE,
                ReportedWeights.NONE,
                LoadWeights.NONE,
                Optional.empty()));
        return table;
    }

    @Test
    void mergedSlotShowsThePreviousOwnerOfOneOfItsParts() {
        var response = GetPoolSlotsResponse.newBuilder().addAllOwners(owners(SlotTable.of(1, SLOTS, _ -> 2)));
        SlotHistory.add(response, SlotTable.of(1, 4 * SLOTS, slot -> slot == 2 * SLOTS + 5 ? 1 : SlotTable.NO_OWNER));
        assertEquals(
                owners(SlotTable.of(1, SLOTS, slot -> slot == 5 ? 1 : SlotTable.NO_OWNER)), response.getEldersList());
    }

    private GetPoolSlotsResponse response() {
        var response = GetPoolSlotsResponse.newBuilder();
        SlotHistory.add(response, generations);
        return response.build();
    }

    private static List<Integer> owners(SlotTable table) {
        List<Integer> owners = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            owners.add(table.owner(slot));
        }
        return owners;
    }

    @Test
    void noChangeIsShownBeforeTheFirst() {
        assertEquals(GetPoolSlotsResponse.getDefaultInstance(), response());
        next("first", AdminState.ENABLED);
        assertFalse(response().hasLastChange());
    }

    @Test
    void theLastChangeIsTheLastThatMovedSlots() {
        SlotTable before = next("first", AdminState.ENABLED);
        next("drain", AdminState.DRAINED);
        next("the same table", AdminState.DRAINED);
        assertEquals("drain", response().getLastChange().getReason());
        assertEquals(2, response().getLastChange().getGeneration());
        assertEquals(2_000, response().getLastChange().getCommittedMillis());
        assertEquals(owners(before), response().getLastChange().getOwnersBeforeList());
        assertEquals(List.of(), response().getEldersList());
    }
}
