package io.quorumlb.node.json;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.StringValue;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.Code;
import com.google.rpc.ErrorDetailsProto;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints messages as proto3 JSON, including default values. */
final class JsonText {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .alwaysPrintFieldsWithNoPresence()
            .sortingMapKeys()
            .usingTypeRegistry(TypeRegistry.newBuilder()
                    .add(ErrorDetailsProto.getDescriptor().getMessageTypes())
                    .build());

    /** Matches an escape sequence. The group captures characters that JSON does not need to escape. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(0027|003c|003d|003e|0026)|.)");

    private static final int HEX = 16;

    private JsonText() {}

    /** Returns the JSON of a message without Any fields, followed by a newline. */
    static String of(Message message) {
        return print(message) + "\n";
    }

    /** Returns an error body: {@code {"error": {"code": ..., "status": ..., "message": ..., "details": [...]}}}. */
    static String of(GatewayException error) {
        Code code = Code.forNumber(error.status().getCode());
        return "{\"error\": {\"code\": %d, \"status\": \"%s\", \"message\": %s, \"details\": [%s]}}\n"
                .formatted(
                        error.httpStatus(),
                        code == null ? Code.UNKNOWN : code,
                        print(StringValue.of(error.status().getMessage())),
                        error.status().getDetailsList().stream()
                                .map(JsonText::detail)
                                .collect(Collectors.joining(", ")));
    }

    /** Prints an error detail; only its type URL if the type is unknown. */
    private static String detail(Any detail) {
        try {
            return unescapeHtml(PRINTER.print(detail));
        } catch (InvalidProtocolBufferException _) {
            return "{\"@type\": %s}".formatted(print(StringValue.of(detail.getTypeUrl())));
        }
    }

    /** Reverts the HTML-safe escaping that protobuf's printer applies to quotes and similar characters. */
    private static String unescapeHtml(String json) {
        Matcher escape = ESCAPE.matcher(json);
        return escape.replaceAll(found -> {
            String code = found.group(1);
            return Matcher.quoteReplacement(
                    code == null ? found.group() : Character.toString(Integer.parseInt(code, HEX)));
        });
    }

    private static String print(MessageOrBuilder message) {
        try {
            return unescapeHtml(PRINTER.print(message));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("only an Any can fail to print, and this message has none", e);
        }
    }
}
