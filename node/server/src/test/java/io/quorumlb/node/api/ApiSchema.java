package io.quorumlb.node.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.quorumlb.proto.v1.AccessProto;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.Role;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public API's descriptors with their descriptions. Generated descriptors carry no comments, so these are read from
 * the .proto files.
 */
final class ApiSchema {
    static final ServiceDescriptor CONTROL =
            ApplyRequest.getDescriptor().getFile().findServiceByName("ControlService");
    static final ServiceDescriptor DEV = FailRequest.getDescriptor().getFile().findServiceByName("DevService");

    private static final String PACKAGE = "quorumlb.v1";
    private static final Pattern BLOCK = Pattern.compile("(?:message|enum|service) (\\w+) \\{.*");
    private static final Pattern MEMBER = Pattern.compile("rpc (\\w+)\\(.*|(?:[^=]* )?(\\w+) = \\d+.*");

    /** Descriptions of the fields that mean the same in every request or response, keyed by message suffix. */
    private static final Map<String, String> COMMON_FIELDS = Map.of(
            "Request.options", "Request ID and preconditions.",
            "Request.pool", "Pool name.",
            "Request.member", "Member name.",
            "Request.page_size", "As in ListSegmentsRequest.",
            "Request.page_token", "As in ListSegmentsRequest.",
            "Response.id", "The ID assigned to the object.",
            "Response.revision", "Configuration revision: the result of a write, or the one that a read reflects.",
            "Response.answered_by", "The responding node.");

    private final Map<String, String> comments = new HashMap<>();

    ApiSchema() {
        try (Stream<Path> files = Files.list(Repository.path("proto/src/main/proto/quorumlb/v1"))) {
            for (Path file : files.toList()) {
                readComments(Files.readAllLines(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readComments(List<String> lines) {
        Deque<String> scopes = new ArrayDeque<>(List.of(PACKAGE));
        List<String> comment = new ArrayList<>();
        for (String raw : lines) {
            String line = raw.strip();
            if (line.startsWith("//")) {
                comment.add(line.substring(2).strip());
                continue;
            }
            String scope = scopes.element();
            Matcher block = BLOCK.matcher(line);
            Matcher member = MEMBER.matcher(line);
            if (block.matches()) {
                scope += "." + block.group(1);
                comments.put(scope, String.join(" ", comment));
            } else if (member.matches()) {
                comments.put(scope + "." + member.group(member.group(1) != null ? 1 : 2), String.join(" ", comment));
            }
            comment.clear();
            if (line.endsWith("{")) {
                scopes.push(scope);
            } else if (line.equals("}")) {
                scopes.pop();
            }
        }
    }

    /** Returns the description of a service, RPC, message, field, enum or enum value; empty if it has none. */
    String describe(GenericDescriptor element) {
        String name = element instanceof EnumValueDescriptor value
                ? value.getType().getFullName() + "." + value.getName()
                : element.getFullName();
        String comment = comments.get(name);
        if (comment == null) {
            throw new IllegalStateException(name + " was not found in the .proto files");
        }
        return element instanceof FieldDescriptor field ? describe(field, comment) : comment;
    }

    private static String describe(FieldDescriptor field, String comment) {
        String key = field.getFullName().replaceFirst(".*(Request|Response)\\.", "$1.");
        boolean embedsObject = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !key.endsWith(".options");
        var options = field.getOptions();
        return Stream.of(
                        comment.isEmpty() && !embedsObject ? COMMON_FIELDS.getOrDefault(key, "") : comment,
                        options.hasExtension(AccessProto.raisedRole)
                                ? "Requires the %s role.".formatted(name(options.getExtension(AccessProto.raisedRole)))
                                : "",
                        options.hasExtension(AccessProto.loweredRole)
                                ? "Requires only the %s role."
                                        .formatted(name(options.getExtension(AccessProto.loweredRole)))
                                : "")
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Returns the first sentence of an RPC's description. */
    String summary(MethodDescriptor method) {
        return describe(method).split("(?<=\\.) ", 2)[0];
    }

    static String role(MethodDescriptor method) {
        return name(method.getOptions().getExtension(AccessProto.requiredRole));
    }

    /** Returns the required role, and the tenant if it may call the method too. */
    static String roles(MethodDescriptor method) {
        return role(method) + (method.getOptions().getExtension(AccessProto.tenantAllowed) ? " or tenant" : "");
    }

    private static String name(Role role) {
        return role.name().substring("ROLE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Returns the project's messages and enums that the RPCs use, directly or not, keyed by name. */
    static SortedMap<String, GenericDescriptor> types(List<MethodDescriptor> methods) {
        SortedMap<String, GenericDescriptor> types = new TreeMap<>();
        for (MethodDescriptor method : methods) {
            collect(method.getInputType(), types);
            collect(method.getOutputType(), types);
        }
        return types;
    }

    private static void collect(Descriptor message, SortedMap<String, GenericDescriptor> types) {
        if (!isOwn(message) || (!message.getOptions().getMapEntry() && types.put(message.getName(), message) != null)) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                collect(field.getMessageType(), types);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                EnumDescriptor type = field.getEnumType();
                types.put(type.getName(), type);
            }
        }
    }

    /** Returns false for protobuf's well-known types. */
    static boolean isOwn(GenericDescriptor type) {
        return type.getFile().getPackage().equals(PACKAGE);
    }
}
