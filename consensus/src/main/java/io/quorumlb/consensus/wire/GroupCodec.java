package io.quorumlb.consensus.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.proto.v1.CommandGroup;
import io.quorumlb.proto.v1.EntryOutcomes;
import io.quorumlb.proto.v1.LogEntry;
import java.nio.ByteBuffer;
import java.util.List;

/** Converts the Raft log entries of one or several commands, and their outcomes. */
public final class GroupCodec {
    private GroupCodec() {}

    /** Returns the entry of the commands. A single command is its own entry, which every feature level can read. */
    public static LogEntry toWire(List<LogEntry> commands) {
        return commands.size() == 1
                ? commands.getFirst()
                : LogEntry.newBuilder()
                        .setGroup(CommandGroup.newBuilder().addAllCommands(commands))
                        .build();
    }

    /**
     * Returns the commands of a serialized entry, at least one.
     *
     * @throws UnreadableEntryException if any of them is unreadable
     */
    public static List<Command> parse(ByteBuffer bytes) {
        LogEntry entry = EntryCodec.message(bytes);
        if (!entry.hasGroup()) {
            return List.of(EntryCodec.fromWire(entry));
        }
        List<LogEntry> commands = entry.getGroup().getCommandsList();
        if (commands.isEmpty() || !toWire(commands).equals(entry)) {
            throw new UnreadableEntryException("log entry GROUP must have two or more commands and no other field");
        }
        return commands.stream().map(EntryCodec::fromWire).toList();
    }

    /** Returns the serialized outcomes of an entry's commands. */
    public static byte[] toBytes(List<Outcome> outcomes) {
        var message = EntryOutcomes.newBuilder();
        outcomes.forEach(outcome -> message.addOutcomes(OutcomeCodec.toWire(outcome)));
        return message.build().toByteArray();
    }

    /**
     * Returns the outcomes of an entry's commands.
     *
     * @throws IllegalArgumentException if the bytes are not from {@link #toBytes}
     */
    public static List<Outcome> parseOutcomes(ByteBuffer bytes) {
        try {
            return EntryOutcomes.parseFrom(bytes).getOutcomesList().stream()
                    .map(OutcomeCodec::fromWire)
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not an EntryOutcomes message: " + e.getMessage(), e);
        }
    }
}
