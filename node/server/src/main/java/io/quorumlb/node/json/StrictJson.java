package io.quorumlb.node.json;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses proto3 JSON strictly. Protobuf's parser accepts invalid JSON and trailing data, and builds a tree many times
 * the size of the text. So a strict streaming parser first checks the syntax, depth and token count.
 */
final class StrictJson {
    static final int DEPTH_MAX = 64;
    static final int TOKENS_MAX = 500_000;

    private static final JsonFactory STRICT = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxTokenCount(TOKENS_MAX)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final JsonFormat.Parser PARSER = JsonFormat.parser();

    private StrictJson() {}

    /**
     * Merges JSON into an empty message.
     *
     * @param body UTF-8 text
     * @throws GatewayException with the location, if the body is not a single JSON value of this message type
     */
    static void merge(byte[] body, Message.Builder into) throws GatewayException {
        String name = into.getDescriptorForType().getName();
        String text = text(body);
        check(text);
        try {
            PARSER.merge(text, into);
        } catch (InvalidProtocolBufferException e) {
            throw GatewayException.unreadable("the body is not a %s: %s"
                    .formatted(name, GatewayException.excerpt(String.valueOf(e.getMessage()))));
        }
    }

    /** Formats the error's location. An exceeded limit has none. */
    private static String location(JacksonException e) {
        return Optional.ofNullable(e.getLocation())
                .map(at -> ", line %d, column %d".formatted(at.getLineNr(), at.getColumnNr()))
                .orElse("");
    }

    private static String text(byte[] body) throws GatewayException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .toString();
        } catch (CharacterCodingException _) {
            throw GatewayException.unreadable("the body is not valid UTF-8");
        }
    }

    private static void check(String text) throws GatewayException {
        int values = 0;
        try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (parser.streamReadContext().inRoot()) {
                    values++;
                }
            }
        } catch (JacksonException e) {
            throw GatewayException.unreadable("the body is not JSON%s: %s"
                    .formatted(location(e), GatewayException.excerpt(String.valueOf(e.getOriginalMessage()))));
        }
        if (values != 1) {
            throw GatewayException.unreadable("the body must be one JSON value, it has %d".formatted(values));
        }
    }
}
