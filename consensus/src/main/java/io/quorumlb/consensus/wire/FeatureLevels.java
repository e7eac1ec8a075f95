package io.quorumlb.consensus.wire;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.feature.Feature;
import io.quorumlb.proto.v1.LevelProto;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.UpdateMember;
import io.quorumlb.proto.v1.UpdatePool;
import io.quorumlb.proto.v1.WebhookSettings;
import java.util.List;
import java.util.OptionalInt;

/**
 * Computes the feature level that a message requires, from the options of level.proto on its fields and enum values.
 */
public final class FeatureLevels {
    /** A node without {@link Feature#EXPLICIT_HOST_TIMEOUT} would store this value as unset, and so differ from its peers. */
    private static final int OMITTED_HOST_TIMEOUT_MILLIS = 2000;

    private FeatureLevels() {}

    /**
     * Returns the level that a command's entry requires if it exceeds the committed level. Such an entry must not reach
     * the Raft log. The entry that raises the level is exempt.
     *
     * @param committed the cluster's level, as far as this node has applied the log; it never falls
     */
    public static OptionalInt unmetLevel(Command command, int committed) {
        if (committed >= FeatureLevel.known() || command instanceof Command.SetFeatureLevel) {
            return OptionalInt.empty();
        }
        int required = required(EntryCodec.toWire(command));
        return required > committed ? OptionalInt.of(required) : OptionalInt.empty();
    }

    /** Returns the lowest level that can read the message: the maximum over everything that is set in it. */
    public static int required(Message message) {
        return message.getAllFields().entrySet().stream()
                .mapToInt(field -> Math.max(
                        field.getKey().getOptions().getExtension(LevelProto.since), requiredByValue(field.getValue())))
                .max()
                .orElse(0);
    }

    /** A masked field counts even if it is unset, because an older version could not decode the mask. */
    static int requiredByMask(FieldMask mask, Message values) {
        return values.getDescriptorForType().getFields().stream()
                .filter(field -> mask.getPathsList().contains(field.getName()))
                .mapToInt(field -> field.getOptions().getExtension(LevelProto.since))
                .max()
                .orElse(0);
    }

    private static int requiredByValue(Object value) {
        return switch (value) {
            case UpdatePool update ->
                Math.max(required(update), requiredByMask(update.getUpdateMask(), update.getValues()));
            case UpdateMember update ->
                Math.max(required(update), requiredByMask(update.getUpdateMask(), update.getValues()));
            case Pool pool
            when pool.getHostTimeoutMillis() == OMITTED_HOST_TIMEOUT_MILLIS ->
                Math.max(required(pool), Feature.EXPLICIT_HOST_TIMEOUT.level());
            case WebhookSettings settings
            when settings.hasMaxAttempts() && settings.getMaxAttempts() == Webhook.UNLIMITED ->
                Math.max(required(settings), Feature.UNLIMITED_WEBHOOK_ATTEMPTS.level());
            case Message part -> required(part);
            case EnumValueDescriptor enumValue -> enumValue.getOptions().getExtension(LevelProto.valueSince);
            case List<?> parts ->
                parts.stream().mapToInt(FeatureLevels::requiredByValue).max().orElse(0);
            default -> 0;
        };
    }

    /**
     * Returns the cluster level from a log entry or snapshot.
     *
     * @throws UnreadableEntryException if this version does not support it
     */
    static int requireSupported(int level) {
        if (Integer.compareUnsigned(level, FeatureLevel.known()) > 0) {
            throw new UnreadableEntryException("the cluster is at feature level %s, but this version supports only %d"
                    .formatted(Integer.toUnsignedString(level), FeatureLevel.known()));
        }
        return level;
    }
}
