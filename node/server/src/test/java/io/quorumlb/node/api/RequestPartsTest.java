package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorumlb.node.connection.BoundedRequests;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Site;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests within the size limit that would expand to many times that size in memory, and malformed requests. */
class RequestPartsTest {
    private final StandaloneNode node = StandaloneNode.leading();

    RequestPartsTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Sends bytes as they are. */
    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            throw new AssertionError("requests are not read here");
        }
    }

    private ApplyResponse apply(byte[] request) {
        MethodDescriptor<byte[], ApplyResponse> method = ControlServiceGrpc.getApplyMethod().toBuilder(
                        new Raw(), ControlServiceGrpc.getApplyMethod().getResponseMarshaller())
                .build();
        return ClientCalls.blockingUnaryCall(node.channel, method, CallOptions.DEFAULT, request);
    }

    /** Returns a dry run of a site with so many members that say nothing. */
    static byte[] members(int count) throws IOException {
        var site = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(site);
        for (int i = 0; i < count; i++) {
            out.writeTag(Site.MEMBERS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(0);
        }
        out.flush();
        var request = new ByteArrayOutputStream();
        out = CodedOutputStream.newInstance(request);
        out.writeBytes(ApplyRequest.SITE_FIELD_NUMBER, ByteString.copyFrom(site.toByteArray()));
        out.writeBool(ApplyRequest.DRY_RUN_FIELD_NUMBER, true);
        out.flush();
        return request.toByteArray();
    }

    private static String refused(StatusRuntimeException refusal) {
        assertEquals(Code.INVALID_ARGUMENT, refusal.getStatus().getCode(), refusal::toString);
        return String.valueOf(refusal.getStatus().getDescription());
    }

    @Test
    void tooManyPartsAreRejectedBeforeParsing() throws IOException {
        byte[] many = members(BoundedRequests.PARTS_MAX);
        assertTrue(many.length < 4 << 20);
        String message = refused(assertThrows(StatusRuntimeException.class, () -> apply(many)));
        assertTrue(message.contains("has more than 500000 parts"), message);
    }

    @Test
    void partsWithinTheLimitAreParsedAndValidated() throws IOException {
        byte[] some = members(BoundedRequests.PARTS_MAX / 10);
        String message = refused(assertThrows(StatusRuntimeException.class, () -> apply(some)));
        assertTrue(message.contains("members"), message);
    }

    @Test
    void malformedMessageIsReported() {
        byte[] garbage = {0x0a, 0x7f, 1};
        String message = refused(assertThrows(StatusRuntimeException.class, () -> apply(garbage)));
        assertTrue(message.startsWith("cannot parse the Apply request: "), message);
    }
}
