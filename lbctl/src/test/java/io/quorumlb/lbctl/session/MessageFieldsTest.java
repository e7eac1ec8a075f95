package io.quorumlb.lbctl.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.io.InputStream;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MessageFieldsTest {
    private static final Set<String> VIEW_SHOWS_WARNINGS =
            Set.of("GetClusterStatus", "ListServices", "ListClientConnections");

    /** The Java client relies on the same naming rule to recognize reads. */
    @Test
    void shortcutAgreesWithTheDescriptorsOfEveryRpc() {
        for (MethodDescriptor<?, ?> method :
                ControlServiceGrpc.getServiceDescriptor().getMethods()) {
            assertAgrees((Message) method.parseRequest(InputStream.nullInputStream()), "options");
            if (!VIEW_SHOWS_WARNINGS.contains(method.getBareMethodName())) {
                assertAgrees((Message) method.parseResponse(InputStream.nullInputStream()), "warnings");
            }
        }
    }

    private static void assertAgrees(Message message, String field) {
        assertEquals(
                Optional.ofNullable(message.getDescriptorForType().findFieldByName(field)),
                MessageFields.find(message, field));
    }
}
