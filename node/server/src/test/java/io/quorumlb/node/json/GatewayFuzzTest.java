package io.quorumlb.node.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Arbitrary bytes produce a response or a closed connection, never a hang, an internal error or unbounded memory use.
 */
class GatewayFuzzTest extends FuzzTarget {
    private static final int SEEDS = 10;
    private static final int REQUESTS = 30;

    private static final List<String> WORDS = List.of(
            "POST ",
            "GET ",
            GatewayFixture.SERVICE + "ListPools",
            GatewayFixture.SERVICE + "CreateSegment",
            " HTTP/1.1",
            " HTTP/1.0",
            "\r\n",
            "\r\n\r\n",
            "Host: localhost\r\n",
            "Content-Type: application/json\r\n",
            "Content-Type: application/x-protobuf\r\n",
            "Content-Length: 2\r\n",
            "Content-Length: 99999999999999999999\r\n",
            "Content-Length: -1\r\n",
            "Transfer-Encoding: chunked\r\n",
            "Expect: 100-continue\r\n",
            "Connection: close\r\n",
            "Grpc-Timeout: 50m\r\n",
            "7fffffff\r\n",
            "2\r\n{}\r\n0\r\n\r\n",
            "{}",
            "{\"segment\":",
            "{\"name\":\"p2\"}}",
            "[[[[",
            "\u0000",
            "\u00ff");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                body("json", BodyFormat.JSON, ApplyRequest.getDefaultInstance()),
                body("json-update", BodyFormat.JSON, UpdatePoolRequest.getDefaultInstance()),
                body("protobuf", BodyFormat.PROTOBUF, ApplyRequest.getDefaultInstance()),
                FuzzCase.ofText("timeout", () -> List.of("1500m", "2H"), header -> CallTimeout.of(Optional.of(header)))
                        .rejecting(GatewayException.class, GatewayFuzzTest::checkError)
                        .checking(timeout -> assertTrue(timeout.isPositive() && timeout.toMinutes() <= 11)));
    }

    private static FuzzCase<Message> body(String name, BodyFormat format, Message type) {
        FuzzCase.Parser<byte[], Message> parser = body -> {
            Message.Builder request = type.newBuilderForType();
            format.read(body, request);
            return request.build();
        };
        return FuzzCase.of(name, () -> List.of(format.bytes(example(type.newBuilderForType()))), parser)
                .rejecting(GatewayException.class, GatewayFuzzTest::checkError)
                .allocating(body -> (512 << 10) + 1_024L * body.length)
                .checking(request -> assertEquals(request, parser.parse(format.bytes(request))));
    }

    /** The error is a client error that both formats can encode. */
    private static void checkError(GatewayException error) {
        assertEquals(400, error.httpStatus());
        for (BodyFormat format : BodyFormat.values()) {
            assertTrue(format.bytes(error).length < 4_096);
        }
    }

    /** Sets every field of a message. */
    private static Message example(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case MESSAGE -> example(message.newBuilderForField(field));
                case STRING -> "a";
                case BYTE_STRING -> ByteString.copyFromUtf8("a");
                case ENUM -> field.getEnumType().getValues().getLast();
                case BOOLEAN -> true;
                case INT -> 1;
                case LONG -> 1L;
                case FLOAT -> 1f;
                case DOUBLE -> 1d;
            };
            var _ = field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value);
        }
        return message.build();
    }

    static LongStream seeds() {
        return LongStream.range(0, SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anyBytesEndInAnAnswerOrAClosedConnection(long seed) throws Exception {
        var random = new Random(seed);
        try (var gateway = new GatewayFixture()) {
            for (int i = 0; i < REQUESTS; i++) {
                byte[] bytes = random.nextInt(4) == 0 ? random(random) : bent(random);
                String answer = gateway.raw(bytes);
                String input = HexFormat.of().formatHex(bytes);
                assertTrue(answer.isEmpty() || answer.startsWith("HTTP/1.1 "), input + ": " + answer);
                assertFalse(answer.contains("HTTP/1.1 500"), input + ": " + answer);
                assertFalse(answer.contains("\tat "), input + ": " + answer);
            }
            assertEquals(200, gateway.post("ListPools", "{}").statusCode());
        }
    }

    private static byte[] random(Random random) {
        byte[] bytes = new byte[random.nextInt(300)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** A request of pieces in an order that is nearly right, some bytes turned. */
    private static byte[] bent(Random random) {
        var text = new StringBuilder();
        int from = 0;
        while (from < WORDS.size()) {
            text.append(WORDS.get(random.nextInt(5) == 0 ? random.nextInt(WORDS.size()) : from));
            from += 1 + random.nextInt(4);
        }
        byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
        for (int turned = random.nextInt(3); turned > 0; turned--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        return bytes;
    }

    @Test
    void worstCaseExpansionIsBounded() throws Exception {
        int long64k = 64 << 10;
        for (String body : List.of(
                "[" + "0,".repeat(long64k / 2) + "0]",
                "{\"a\":".repeat(long64k / 5),
                "\"" + "\\u0000".repeat(long64k / 6) + "\"",
                "9".repeat(long64k),
                "1e" + "9".repeat(long64k),
                "{\"pool\":{\"slots\":1e999999999}}",
                "{\"pool\":{\"slots\":1" + "0".repeat(900) + "}}")) {
            assertFalse(body("json", BodyFormat.JSON, CreatePoolRequest.getDefaultInstance())
                    .run(body.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
