package io.quorumlb.node.api.request;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.util.FieldMaskUtil;
import io.quorumlb.consensus.field.ObjectField;
import io.quorumlb.node.api.error.ApiErrors;
import java.util.List;
import java.util.stream.Stream;

/**
 * The validated {@code update_mask} of a request. A path names an updatable field, one field of it if it is a message,
 * or one key of it if it is a map.
 */
public final class UpdateMask {
    /** The maximum number of paths. */
    public static final int PATHS_MAX = 128;

    private static final String FIELD = "update_mask";
    private static final FieldMaskUtil.MergeOptions REPLACE = new FieldMaskUtil.MergeOptions()
            .setReplaceMessageFields(true)
            .setReplaceRepeatedFields(true)
            .setReplacePrimitiveFields(true);

    private final Message values;
    private final List<String> paths;
    private final List<? extends ObjectField<?, ?>> fields;

    /**
     * Validates a mask.
     *
     * @param values the object in the request
     * @param fields the object's updatable fields
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT if the mask is empty or has any other path
     */
    public UpdateMask(FieldMask mask, Message values, List<? extends ObjectField<?, ?>> fields) {
        this.values = values;
        this.paths = mask.getPathsList();
        this.fields = fields;
        List<String> updatable =
                fields.stream().flatMap(field -> field.paths().stream()).toList();
        String choices = String.join(", ", updatable);
        if (paths.isEmpty()) {
            throw ApiErrors.invalid(FIELD, "update_mask is empty: name the fields to set (%s)".formatted(choices));
        }
        if (paths.size() > PATHS_MAX) {
            throw ApiErrors.invalid(
                    FIELD, "update_mask has %d paths, at most %d are allowed".formatted(paths.size(), PATHS_MAX));
        }
        for (String path : paths) {
            if (!updatable.contains(head(path))) {
                throw ApiErrors.invalid(FIELD, "update_mask: '%s' cannot be updated: use %s".formatted(path, choices));
            }
            boolean isField = !path.endsWith(".") && FieldMaskUtil.isValid(values.getDescriptorForType(), path);
            if (!isField && !isMapKey(path)) {
                throw ApiErrors.invalid(FIELD, "update_mask: '%s' is not a field".formatted(path));
            }
        }
    }

    /** Returns true if the mask names the top-level field or a part of it. */
    public boolean touches(String field) {
        return paths.stream().map(UpdateMask::head).anyMatch(field::equals);
    }

    /** Returns the mask of the whole fields that this mask touches, which is the form that log entries have. */
    public FieldMask wholeFields() {
        return FieldMaskUtil.fromStringList(fields.stream()
                .map(ObjectField::paths)
                .filter(names -> names.stream().anyMatch(this::touches))
                .flatMap(List::stream)
                .toList());
    }

    /**
     * Copies the masked values of the request into the object's current message, and clears those that the request
     * leaves unset.
     */
    public void mergeInto(Message.Builder current) {
        List<String> fieldPaths = paths.stream().filter(path -> !isMapKey(path)).toList();
        FieldMaskUtil.merge(FieldMaskUtil.fromStringList(fieldPaths), values, current, REPLACE);
        paths.stream().filter(this::isMapKey).forEach(path -> mergeKey(path, current));
    }

    private void mergeKey(String path, Message.Builder current) {
        FieldDescriptor map = descriptor(path);
        String key = path.substring(map.getName().length() + 1);
        current.setField(
                map,
                Stream.concat(
                                entries(current.getField(map))
                                        .filter(entry -> !entry.getKey().equals(key)),
                                entries(values.getField(map))
                                        .filter(entry -> entry.getKey().equals(key)))
                        .toList());
    }

    private static Stream<MapEntry<?, ?>> entries(Object map) {
        return ((List<?>) map).stream().map(entry -> (MapEntry<?, ?>) entry);
    }

    private boolean isMapKey(String path) {
        return descriptor(path).isMapField() && path.length() > head(path).length() + 1;
    }

    private FieldDescriptor descriptor(String path) {
        return values.getDescriptorForType().findFieldByName(head(path));
    }

    private static String head(String path) {
        return path.split("\\.", 2)[0];
    }
}
