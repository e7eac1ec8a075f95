package io.quorumlb.lbctl.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.io.InputStream;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MessageFieldsTest {
    /** The Java client relies on the same naming rule to recognize reads. */
    @Test
    void shortcutAgreesWithTheDescriptorsOfEveryRpc() {
        for (MethodDescriptor<?, ?> method :
                ControlServiceGrpc.getServiceDescriptor().getMethods()) {
            assertAgrees((Message) method.parseRequest(InputStream.nullInputStream()), "options");
            assertAgrees((Message) method.parseResponse(InputStream.nullInputStream()), "warnings");
        }
    }

    private static void assertAgrees(Message message, String field) {
        assertEquals(
                Optional.ofNullable(message.getDescriptorForType().findFieldByName(field)),
                MessageFields.find(message, field));
    }
}
