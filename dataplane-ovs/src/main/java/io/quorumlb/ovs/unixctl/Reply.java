package io.quorumlb.ovs.unixctl;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/**
 * A daemon's response to one call: a flat object with a number and two strings. Nested values are rejected while
 * parsing, because a tree of small nodes takes many times the memory of its text.
 *
 * @param id ID of the call; 0 if it is missing
 * @param error the error message, empty if the call succeeded
 * @param result the output, empty if the call failed
 */
record Reply(int id, Optional<String> error, String result) {
    /**
     * Parses a response.
     *
     * @throws IOException if it is malformed
     */
    static Reply parse(InputStream in) throws IOException {
        int id = 0;
        Optional<String> error = Optional.empty();
        String result = "";
        try (JsonParser json = JsonMapper.shared().createParser(in)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("a response must be a JSON object");
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                JsonToken value = json.nextToken();
                if (value == null || !value.isScalarValue()) {
                    throw new IOException(
                            "response field '%s' must be a number or a string".formatted(abbreviate(name)));
                }
                switch (name) {
                    case "id" -> id = json.getValueAsInt(0);
                    case "error" ->
                        error = value == JsonToken.VALUE_NULL
                                ? Optional.empty()
                                : Optional.of(json.getValueAsString(""));
                    case "result" -> result = json.getValueAsString("");
                    default -> {
                        // Other fields are not needed.
                    }
                }
            }
            if (json.currentToken() != JsonToken.END_OBJECT) {
                throw new IOException("the response object is not terminated");
            }
            return new Reply(id, error, result);
        } catch (JacksonException malformed) {
            throw new IOException(malformed.getOriginalMessage(), malformed);
        }
    }

    private static String abbreviate(String name) {
        return name.length() <= 60 ? name : name.substring(0, 60) + "...";
    }
}
