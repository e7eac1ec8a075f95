package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.FieldMask;
import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.proto.v1.Pool;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpdateCodecTest {
    private static LogEntry entry(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, LogEntry.class);
    }

    /** These entries are valid at every feature level. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "set_min_eligible { pool: 'web' min_eligible: 1 }",
                "set_min_eligible { pool: 'web' }",
                "set_pool_follow { pool: 'tls' follow: 'web' port: 443 }",
                "set_pool_follow { pool: 'tls' }",
                "set_member_weight { member { pool: 'web' member: 'be1' } }",
                "set_member_weight { member { pool: 'web' member: 'be1' } weight: 4294967295 }",
                "set_member_ceiling { member { pool: 'web' member: 'be1' } ceiling: 3 }",
                "set_member_admin { member { pool: 'web' member: 'be1' } admin: ADMIN_STATE_DRAINED }",
                "set_member_mac { member { pool: 'web' member: 'be1' } mac: '02:00:00:00:00:07' }",
                "set_member_mac { member { pool: 'web' member: 'be1' } }"
            })
    void releasedEntriesAreWrittenUnchanged(String text) throws Exception {
        assertEquals(entry(text), EntryCodec.toWire(EntryCodec.fromWire(entry(text))));
    }

    @Test
    void severalFieldsNeedLevelTwoUnlessSplit() throws Exception {
        var update = new Command.UpdateMember(
                "web",
                "be1",
                MemberFields.ADMIN.to(AdminState.DRAINED).and(MemberFields.STATIC_MAC.to(Optional.empty())));
        assertEquals(
                entry("update_member { member { pool: 'web' member: 'be1' } values { admin: ADMIN_STATE_DRAINED }"
                        + " update_mask { paths: ['admin', 'static_mac'] } }"),
                EntryCodec.toWire(update));
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(update, 1));
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(new Command.Batch(update.split()), 0));
    }

    @Test
    void aMaskedFieldNeedsItsLevelEvenIfItIsUnset() {
        var follow =
                FieldMask.newBuilder().addAllPaths(PoolFields.FOLLOW.paths()).build();
        var guards =
                FieldMask.newBuilder().addAllPaths(PoolFields.GUARDS.paths()).build();
        assertEquals(1, FeatureLevels.requiredByMask(follow, Pool.getDefaultInstance()));
        assertEquals(0, FeatureLevels.requiredByMask(guards, Pool.getDefaultInstance()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"newer_field", "slots", "monitor.rise", "follow"})
    void anyOtherPathMakesTheEntryUnreadable(String path) throws Exception {
        LogEntry entry = entry("update_pool { name: 'web' update_mask { paths: ['labels', '%s'] } }".formatted(path));
        var error = assertThrows(UnreadableEntryException.class, () -> EntryCodec.fromWire(entry));
        assertTrue(String.valueOf(error.getMessage()).contains("'%s'".formatted(path)), error.getMessage());
    }

    @Test
    void anUpdateAndItsSplitFormGiveTheSameState() {
        int applied = 0;
        for (long seed = 0; seed < 30; seed++) {
            var source = new RandomCommands(seed);
            ClusterState state = source.initialState();
            for (int i = 0; i < 300; i++) {
                Command command = source.next(state);
                ApplyResult result = StateMachine.apply(state, command);
                List<Command.Edit> parts = switch (command) {
                    case Command.UpdatePool update -> update.split();
                    case Command.UpdateMember update -> update.split();
                    default -> List.of();
                };
                if (parts.size() > 1) {
                    assertEquals(
                            result.state(),
                            StateMachine.apply(state, new Command.Batch(parts)).state(),
                            command::toString);
                    applied += result.outcome() instanceof Outcome.Done ? 1 : 0;
                }
                state = result.state();
            }
        }
        assertTrue(applied >= 10, "only %d updates of several fields succeeded".formatted(applied));
    }
}
