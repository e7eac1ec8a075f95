package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Optional;

/** Finds the fields that many API messages share. */
final class MessageFields {
    private MessageFields() {}

    /**
     * Returns the field {@code options} of a request or {@code warnings} of a response. Get and List RPCs need neither,
     * which spares their commands the API's descriptors: building those takes a quarter of a start.
     */
    static Optional<FieldDescriptor> find(Message message, String name) {
        String type = message.getClass().getSimpleName();
        return type.startsWith("Get") || type.startsWith("List")
                ? Optional.empty()
                : Optional.ofNullable(message.getDescriptorForType().findFieldByName(name));
    }
}
