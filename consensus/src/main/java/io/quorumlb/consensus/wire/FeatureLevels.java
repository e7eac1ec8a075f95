package io.quorumlb.consensus.wire;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.ObjectName;
import io.quorumlb.proto.v1.LevelProto;
import java.util.List;
import java.util.OptionalInt;

/**
 * Computes the feature level that a message requires, from the options of level.proto on its fields and enum values.
 */
public final class FeatureLevels {
    private FeatureLevels() {}

    /**
     * Returns the level that a command's entry requires if it exceeds the committed level. Such an entry must not reach
     * the Raft log. The entry that raises the level is exempt.
     *
     * @param committed the cluster's level, as far as this node has applied the log; it never falls
     */
    public static OptionalInt missing(Command command, int committed) {
        if (committed >= FeatureLevel.known() || command instanceof Command.SetFeatureLevel) {
            return OptionalInt.empty();
        }
        int needed = needed(EntryCodec.toWire(command));
        return needed > committed ? OptionalInt.of(needed) : OptionalInt.empty();
    }

    /** Returns the lowest level that can read the message: the maximum over everything that is set in it. */
    public static int needed(Message message) {
        return message.getAllFields().entrySet().stream()
                .mapToInt(field -> Math.max(
                        field.getKey().getOptions().getExtension(LevelProto.since),
                        field.getValue() instanceof String text
                                ? neededByText(field.getKey(), text)
                                : neededByValue(field.getValue())))
                .max()
                .orElse(0);
    }

    private static int neededByText(FieldDescriptor field, String text) {
        int wideSince = field.getOptions().getExtension(LevelProto.wideSince);
        return wideSince == 0 || ObjectName.isNarrow(text) ? 0 : wideSince;
    }

    private static int neededByValue(Object value) {
        return switch (value) {
            case Message part -> needed(part);
            case EnumValueDescriptor word -> word.getOptions().getExtension(LevelProto.valueSince);
            case List<?> parts ->
                parts.stream().mapToInt(FeatureLevels::neededByValue).max().orElse(0);
            default -> 0;
        };
    }

    /**
     * Returns the cluster level from a log entry or snapshot.
     *
     * @throws UnreadableEntryException if this version does not support it
     */
    static int known(int level) {
        if (Integer.compareUnsigned(level, FeatureLevel.known()) > 0) {
            throw new UnreadableEntryException("the cluster is at feature level %s, but this version supports only %d"
                    .formatted(Integer.toUnsignedString(level), FeatureLevel.known()));
        }
        return level;
    }
}
