package io.quorumlb.node.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.rpc.Code;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Generates the OpenAPI 3.1 document of the JSON port. The resource {@code openapi-base.yaml} has the parts that are
 * not in the .proto files: authentication, errors and the paths that are not RPCs.
 */
final class OpenApiDocument {
    private final ApiSchema schema;

    private OpenApiDocument(ApiSchema schema) {
        this.schema = schema;
    }

    static ObjectNode generate(ApiSchema schema) throws IOException {
        ObjectNode document;
        try (InputStream base = OpenApiDocument.class.getResourceAsStream("openapi-base.yaml")) {
            document = (ObjectNode) YAMLMapper.shared().readTree(Objects.requireNonNull(base));
        }
        var generator = new OpenApiDocument(schema);
        for (MethodDescriptor method : unaryMethods()) {
            document.withObject("/paths").putObject(path(method)).set("post", generator.operation(method, document));
        }
        ApiSchema.types(unaryMethods())
                .forEach((name, type) ->
                        document.withObject("/components/schemas").set(name, generator.type(type)));
        ArrayNode codes = document.withArray("/components/schemas/Error/properties/error/properties/status/enum");
        Stream.of(Code.values())
                .filter(code -> code != Code.OK && code != Code.UNRECOGNIZED)
                .forEach(code -> codes.add(code.name()));
        return document;
    }

    static List<MethodDescriptor> unaryMethods() {
        return ApiSchema.CONTROL.getMethods().stream()
                .filter(method -> !method.isServerStreaming())
                .toList();
    }

    static String path(MethodDescriptor method) {
        return "/%s/%s".formatted(method.getService().getFullName(), method.getName());
    }

    private ObjectNode operation(MethodDescriptor method, ObjectNode document) {
        ObjectNode operation = object().put("operationId", method.getName())
                .put("summary", schema.summary(method))
                .put("description", schema.describe(method))
                .put("x-required-role", ApiSchema.role(method));
        operation.putArray("parameters").add(reference("parameters", "GrpcTimeout"));
        operation.putObject("requestBody").set("content", content(method.getInputType()));
        ObjectNode responses = operation.putObject("responses");
        responses.putObject("200").put("description", "Success.").set("content", content(method.getOutputType()));
        document.withObject("/components/responses")
                .propertyNames()
                .forEach(name -> responses.set(name.substring("Error".length()), reference("responses", name)));
        return operation;
    }

    private static ObjectNode content(Descriptor message) {
        ObjectNode content = object();
        content.putObject("application/json").set("schema", reference("schemas", message.getName()));
        return content;
    }

    private ObjectNode type(GenericDescriptor type) {
        return type instanceof Descriptor message ? message(message) : enumeration((EnumDescriptor) type);
    }

    private ObjectNode message(Descriptor message) {
        ObjectNode type = described(object().put("type", "object"), schema.describe(message));
        ObjectNode properties = type.putObject("properties");
        for (FieldDescriptor field : message.getFields()) {
            String oneof = field.getRealContainingOneof() == null
                    ? ""
                    : " At most one %s field is set."
                            .formatted(field.getRealContainingOneof().getName());
            properties.set(field.getJsonName(), described(field(field), schema.describe(field) + oneof));
        }
        return type;
    }

    private ObjectNode enumeration(EnumDescriptor enumeration) {
        ObjectNode type = object().put("type", "string");
        enumeration.getValues().forEach(value -> type.withArrayProperty("enum").add(value.getName()));
        String values = enumeration.getValues().stream()
                .filter(value -> !schema.describe(value).isEmpty())
                .map(value -> "\n- `%s`: %s".formatted(value.getName(), schema.describe(value)))
                .collect(Collectors.joining());
        return described(type, schema.describe(enumeration) + "\n" + values);
    }

    private static ObjectNode field(FieldDescriptor field) {
        if (field.isMapField()) {
            return object().put("type", "object")
                    .set("additionalProperties", value(field.getMessageType().findFieldByName("value")));
        }
        return field.isRepeated() ? object().put("type", "array").set("items", value(field)) : value(field);
    }

    /** Follows the proto3 JSON mapping. */
    private static ObjectNode value(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> object().put("type", "string");
            case BOOL -> object().put("type", "boolean");
            case DOUBLE -> object().put("type", "number").put("format", "double");
            case UINT32 ->
                object().put("type", "integer")
                        .put("format", "int64")
                        .put("minimum", 0)
                        .put("maximum", 0xffff_ffffL);
            case UINT64 ->
                object().put("type", "string").put("format", "uint64").put("pattern", "^[0-9]+$");
            case INT64 -> object().put("type", "string").put("format", "int64").put("pattern", "^-?[0-9]+$");
            case BYTES -> object().put("type", "string").put("contentEncoding", "base64");
            case ENUM -> reference("schemas", field.getEnumType().getName());
            case MESSAGE ->
                field.getMessageType().getFullName().equals("google.protobuf.FieldMask")
                        ? object().put("type", "string").put("format", "google-fieldmask")
                        : reference("schemas", field.getMessageType().getName());
            default -> throw new IllegalArgumentException("add a mapping for the type of " + field.getFullName());
        };
    }

    private static ObjectNode described(ObjectNode node, String description) {
        return description.isBlank() ? node : node.put("description", description.strip());
    }

    private static ObjectNode reference(String section, String name) {
        return object().put("$ref", "#/components/%s/%s".formatted(section, name));
    }

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }
}
