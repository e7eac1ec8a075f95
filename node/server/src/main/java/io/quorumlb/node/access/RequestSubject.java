package io.quorumlb.node.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Extracts the object that a request addresses, for the audit. Reads only names, no other content. */
final class RequestSubject {
    private static final List<String> NAMES =
            List.of("pool", "member", "listener", "segment", "name", "node", "id", "to");
    private static final String OPTIONS = "options";
    private static final String REVISION = "revision";

    private RequestSubject() {}

    /** Returns the object's name, for example web/be1, or a revision; empty if the request names nothing. */
    static String of(Message request) {
        if (request instanceof MoveVipRequest move) {
            // The request's node is the destination, not the object.
            return move.getAddress().isEmpty() ? "" : "vip " + move.getAddress();
        }
        List<String> names = names(request);
        if (names.isEmpty()) {
            for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
                if (isMessage(field) && !field.getName().equals(OPTIONS) && request.hasField(field)) {
                    names.addAll(names((Message) request.getField(field)));
                }
            }
        }
        return names.isEmpty() ? revision(request) : String.join("/", names);
    }

    private static String revision(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(REVISION);
        return field != null && request.getField(field) instanceof Long number && number != 0
                ? REVISION + " " + Long.toUnsignedString(number)
                : "";
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE && !field.isRepeated();
    }

    private static List<String> names(Message message) {
        List<String> names = new ArrayList<>();
        for (String name : NAMES) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            // A member's segment is its location, not part of its name.
            boolean isLocation = name.equals("segment") && !names.isEmpty();
            if (field != null && field.getJavaType() == JavaType.STRING && !field.isRepeated() && !isLocation) {
                String value = (String) message.getField(field);
                if (!value.isEmpty()) {
                    names.add(value);
                }
            }
        }
        return names;
    }

    /** Returns the request's write options; empty for a read. */
    static Optional<WriteOptions> options(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(OPTIONS);
        return field != null && isMessage(field) && request.getField(field) instanceof WriteOptions options
                ? Optional.of(options)
                : Optional.empty();
    }
}
