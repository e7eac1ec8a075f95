package io.quorumlb.node.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Generates the RPC reference page in Markdown. */
final class RpcReference {
    private static final String INTRODUCTION = """
            # RPC reference

            <!-- Generated from proto/src/main/proto by 'make docs'. Do not edit. -->

            This page lists every RPC, message and field of the package `quorumlb.v1`. The [API overview](api.md) has the
            conventions, and [openapi.json](openapi.json) describes the same API for the JSON port. In JSON, field names
            are in lowerCamelCase and 64-bit integers are strings.
            """;

    private final ApiSchema schema;
    private final StringBuilder page = new StringBuilder(INTRODUCTION);

    private RpcReference(ApiSchema schema) {
        this.schema = schema;
    }

    static String generate(ApiSchema schema) {
        var reference = new RpcReference(schema);
        List<ServiceDescriptor> services = List.of(ApiSchema.CONTROL, ApiSchema.DEV);
        services.forEach(reference::service);
        var types = ApiSchema.types(services.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .toList())
                .values();
        reference.paragraph("## Messages");
        types.stream().filter(Descriptor.class::isInstance).forEach(type -> reference.message((Descriptor) type));
        reference.paragraph("## Enums");
        types.stream()
                .filter(EnumDescriptor.class::isInstance)
                .forEach(type -> reference.enumeration((EnumDescriptor) type));
        return reference.page.toString();
    }

    private void service(ServiceDescriptor service) {
        heading("##", service);
        List<MethodDescriptor> methods = service.getMethods().stream()
                .sorted(Comparator.comparing(MethodDescriptor::getName))
                .toList();
        table("RPC", "Role", "Summary");
        methods.forEach(method -> row(link(method), ApiSchema.roles(method), schema.summary(method)));
        for (MethodDescriptor method : methods) {
            heading("###", method);
            paragraph("Role: %s. Request: %s. Response: %s%s."
                    .formatted(
                            ApiSchema.roles(method),
                            link(method.getInputType()),
                            method.isServerStreaming() ? "a stream of " : "",
                            link(method.getOutputType())));
        }
    }

    private void message(Descriptor message) {
        heading("###", message);
        if (message.getFields().isEmpty()) {
            paragraph("No fields.");
            return;
        }
        table("Field", "Type", "Description");
        message.getFields().forEach(field -> row("`" + field.getName() + "`", type(field), schema.describe(field)));
    }

    private void enumeration(EnumDescriptor type) {
        heading("###", type);
        table("Value", "Number", "Description");
        type.getValues()
                .forEach(value ->
                        row("`" + value.getName() + "`", Integer.toString(value.getNumber()), schema.describe(value)));
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            return "map from %s to %s".formatted(type(entry.getFirst()), type(entry.getLast()));
        }
        String type = switch (field.getJavaType()) {
            case MESSAGE -> link(field.getMessageType());
            case ENUM -> link(field.getEnumType());
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        if (field.getRealContainingOneof() != null) {
            return "%s (oneof `%s`)"
                    .formatted(type, field.getRealContainingOneof().getName());
        }
        return (field.isRepeated() ? "repeated " : field.toProto().getProto3Optional() ? "optional " : "") + type;
    }

    private static String link(GenericDescriptor element) {
        return ApiSchema.isOwn(element)
                ? "[%s](#%s)".formatted(element.getName(), element.getName().toLowerCase(Locale.ROOT))
                : element.getFullName();
    }

    private void heading(String level, GenericDescriptor element) {
        paragraph(level + " " + element.getName());
        paragraph(schema.describe(element));
    }

    private void paragraph(String text) {
        if (!text.isEmpty()) {
            page.append('\n').append(text).append('\n');
        }
    }

    private void table(String... columns) {
        page.append('\n');
        row(columns);
        page.append("|---".repeat(columns.length)).append("|\n");
    }

    private void row(String... cells) {
        Stream.of(cells)
                .forEach(cell ->
                        page.append("| ").append(cell.replace("|", "\\|")).append(' '));
        page.append("|\n");
    }
}
