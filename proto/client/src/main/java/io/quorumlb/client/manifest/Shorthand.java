package io.quorumlb.client.manifest;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command-line spelling of a value that a manifest accepts besides proto3 JSON, such as {@code 2s} or {@code
 * 8000-8100}.
 *
 * @param pattern matches the whole text; the JSON schema uses it too, so it must be valid in ECMAScript
 * @param unquotedSchema the JSON schema of matching values that YAML editors do not read as strings, such as {@code 2}
 * @param expected describes the syntax in errors
 * @param setter sets the corresponding fields on the message that contains the field
 */
record Shorthand(
        Pattern pattern,
        Optional<String> unquotedSchema,
        String expected,
        BiConsumer<Matcher, Message.Builder> setter) {
    Shorthand(String pattern, String expected, BiConsumer<Matcher, Message.Builder> setter) {
        this(Pattern.compile(pattern), Optional.empty(), expected, setter);
    }

    /** Returns this shorthand with a schema for values that are not strings. */
    Shorthand orUnquoted(String schema) {
        return new Shorthand(pattern, Optional.of(schema), expected, setter);
    }

    /**
     * Returns a message of the parent's type with only the fields that the text sets; empty if the text does not match.
     *
     * @throws IllegalArgumentException if the text matches but is out of range
     */
    Optional<Message> expand(String text, Message.Builder parent) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Message.Builder fields = parent.getDefaultInstanceForType().newBuilderForType();
        setter.accept(matcher, fields);
        return Optional.of(fields.build());
    }
}
