package io.quorumlb.lbctl.context;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;

/** Converts contexts for JSON and YAML output. */
public final class ContextStructs {
    private ContextStructs() {}

    /** Returns a context's settings by key. */
    public static Struct of(ConnectionSettings settings) {
        Struct.Builder fields = Struct.newBuilder();
        settings.values().forEach((key, value) -> fields.putFields(key, text(value)));
        return fields.build();
    }

    /** Returns the name of the current context, and all contexts. */
    public static Struct of(Contexts contexts) {
        Struct.Builder all = Struct.newBuilder();
        contexts.byName()
                .forEach((name, settings) -> all.putFields(
                        name, Value.newBuilder().setStructValue(of(settings)).build()));
        return Struct.newBuilder()
                .putFields("current", text(contexts.current().orElse("")))
                .putFields("contexts", Value.newBuilder().setStructValue(all).build())
                .build();
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }
}
