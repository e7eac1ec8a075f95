package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.proto.v1.CommandGroup;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.proto.v1.Origin;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupCodecTest {
    private static final Command FIRST = new Command.DeletePool("a");
    private static final Command SECOND = new Command.DeletePool("b");
    private static final LogEntry ONE = EntryCodec.toWire(FIRST);
    private static final LogEntry GROUP = GroupCodec.toWire(List.of(ONE, EntryCodec.toWire(SECOND)));

    private static List<Command> parse(LogEntry entry) {
        return GroupCodec.parse(ByteBuffer.wrap(entry.toByteArray()));
    }

    @Test
    void singleCommandKeepsItsReleasedEntry() {
        assertEquals(ONE, GroupCodec.toWire(List.of(ONE)));
        assertEquals(List.of(FIRST), parse(ONE));
    }

    @Test
    void groupKeepsItsOrder() {
        assertEquals(List.of(FIRST, SECOND), parse(GROUP));
    }

    @Test
    void malformedGroupsAreUnreadable() {
        for (LogEntry entry : List.of(
                LogEntry.newBuilder()
                        .setGroup(CommandGroup.getDefaultInstance())
                        .build(),
                GROUP.toBuilder().setOrigin(Origin.getDefaultInstance()).build(),
                GroupCodec.toWire(List.of(ONE, GROUP)),
                GroupCodec.toWire(List.of(ONE, LogEntry.getDefaultInstance())))) {
            assertThrows(UnreadableEntryException.class, () -> parse(entry), entry::toString);
        }
    }

    @Test
    void groupCannotBeForwardedAsOneCommand() {
        assertThrows(UnreadableEntryException.class, () -> EntryCodec.fromWire(GROUP));
    }
}
