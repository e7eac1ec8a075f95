package io.quorumlb.consensus.wire;

import com.google.protobuf.FieldMask;
import io.quorumlb.consensus.field.ObjectField;
import io.quorumlb.consensus.field.Patch;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Binds the updatable fields of an object to its protobuf message. The same bindings convert whole objects and masked
 * updates.
 *
 * @param <T> the object type
 * @param <M> its message
 * @param <B> the message's builder
 */
final class FieldBindings<T, M, B> {
    /** The conversion of one field in both directions. */
    record Binding<T, M, B, V>(ObjectField<T, V> field, Function<M, V> decoder, BiConsumer<B, V> encoder) {
        private Patch<T> decode(M message) {
            return field.to(decoder.apply(message));
        }

        private void encode(Patch<T> patch, B message) {
            patch.get(field).ifPresent(value -> encoder.accept(message, value));
        }

        private void encodeFrom(T object, B message) {
            encoder.accept(message, field.get(object));
        }

        private T decodeInto(T object, M message) {
            V value = decoder.apply(message);
            return value.equals(field.get(object)) ? object : field.set(object, value);
        }
    }

    private final List<Binding<T, M, B, ?>> bindings;

    /** Creates the bindings, which must cover exactly the given fields in the same order. */
    FieldBindings(List<ObjectField<T, ?>> fields, List<Binding<T, M, B, ?>> bindings) {
        List<?> bound = bindings.stream().map(Binding::field).toList();
        if (!bound.equals(fields)) {
            throw new IllegalStateException(
                    "the codec binds the fields %s, but the object has %s".formatted(bound, fields));
        }
        this.bindings = List.copyOf(bindings);
    }

    /** Writes all fields of an object to a message. */
    void encode(T object, B message) {
        bindings.forEach(binding -> binding.encodeFrom(object, message));
    }

    /** Returns a copy of the object with all fields read from a message. */
    T decode(T object, M message) {
        T result = object;
        for (Binding<T, M, B, ?> binding : bindings) {
            result = binding.decodeInto(result, message);
        }
        return result;
    }

    /** Writes a patch's values to a message and returns the mask that names them. */
    FieldMask encodePatch(Patch<T> patch, B message) {
        bindings.forEach(binding -> binding.encode(patch, message));
        var mask = FieldMask.newBuilder();
        patch.assignments()
                .forEach(assignment -> mask.addAllPaths(assignment.field().paths()));
        return mask.build();
    }

    /**
     * Returns the patch that sets the masked fields to their values in a message.
     *
     * @throws IllegalArgumentException if a value is invalid, or if the mask names anything but whole updatable fields
     */
    Patch<T> decodePatch(M message, FieldMask mask) {
        List<String> paths = mask.getPathsList();
        List<Binding<T, M, B, ?>> masked = bindings.stream()
                .filter(binding -> paths.containsAll(binding.field().paths()))
                .toList();
        for (String path : paths) {
            if (masked.stream().noneMatch(binding -> binding.field().paths().contains(path))) {
                throw new IllegalArgumentException("update_mask: '%s' is not a whole updatable field".formatted(path));
            }
        }
        return masked.stream().map(binding -> binding.decode(message)).reduce(Patch.empty(), Patch::and);
    }
}
