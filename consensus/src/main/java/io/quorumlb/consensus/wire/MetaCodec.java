package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.ObjectMeta;
import java.util.Map;
import java.util.TreeMap;

/** Converts object metadata. Decoding throws IllegalArgumentException, naming the field. */
final class MetaCodec {
    private MetaCodec() {}

    /**
     * Returns an object's labels and revision.
     *
     * @param object the prefix of the object's field paths, for example {@code pool}
     */
    static ObjectMeta fromWire(String object, Map<String, String> labels, long revision) {
        return new ObjectMeta(labels(object + ".labels", labels), WireField.number(object + ".revision", revision));
    }

    /** Returns the labels of a field. */
    static Labels labels(String field, Map<String, String> labels) {
        if (labels.isEmpty()) {
            return Labels.NONE;
        }
        try {
            return new Labels(new TreeMap<>(labels));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("%s: %s".formatted(field, e.getMessage()), e);
        }
    }
}
