package io.quorumlb.consensus.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.machine.state.AuditTrail;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.SnapshotRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts write metadata and the request cache. */
public final class OriginCodec {
    private static final int CONTENT_DIGITS = 32;

    private OriginCodec() {}

    /** Returns a command's content digest. Equal commands have equal digests. */
    public static String content(Command command) {
        return content(EntryCodec.toWire(command));
    }

    /** Returns a request message's content digest, which does not depend on the order of map entries. */
    public static String content(MessageLite request) {
        return StateDigest.of(serializeDeterministically(request)).hex().substring(0, CONTENT_DIGITS);
    }

    private static byte[] serializeDeterministically(MessageLite message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen: the array has the message's serialized size", e);
        }
        return bytes;
    }

    static io.quorumlb.proto.v1.Origin toWire(Origin origin) {
        var message = io.quorumlb.proto.v1.Origin.newBuilder()
                .setRequestId(origin.request().value())
                .setContent(origin.content())
                .setStampMillis(origin.stampMillis());
        origin.expectedRevision().ifPresent(message::setExpectedRevision);
        origin.expectedObjectRevision().ifPresent(message::setExpectedObjectRevision);
        origin.response().ifPresent(response -> message.setResponse(ByteString.copyFrom(response.bytes())));
        origin.author().ifPresent(author -> AuditCodec.toWire(author, message));
        return message.build();
    }

    static Origin fromWire(io.quorumlb.proto.v1.Origin message) {
        return new Origin(
                WireField.parse("origin.request_id", message.getRequestId(), RequestId::new),
                message.getContent(),
                WireField.number("origin.stamp_millis", message.getStampMillis()),
                message.hasExpectedRevision()
                        ? OptionalLong.of(WireField.number("origin.expected_revision", message.getExpectedRevision()))
                        : OptionalLong.empty(),
                message.hasExpectedObjectRevision()
                        ? OptionalLong.of(WireField.number(
                                "origin.expected_object_revision", message.getExpectedObjectRevision()))
                        : OptionalLong.empty(),
                AuditCodec.author(message),
                message.hasResponse() ? response(message.getResponse()) : Optional.empty());
    }

    private static Optional<StoredResponse> response(ByteString bytes) {
        return Optional.of(new StoredResponse(bytes.toByteArray()));
    }

    static void toWire(RequestCache requests, ClusterSnapshot.Builder message) {
        message.setClockMillis(requests.clockMillis());
        requests.minutes()
                .forEach((minute, done) -> done.forEach((request, result) -> {
                    var stored = SnapshotRequest.newBuilder()
                            .setRequestId(request.value())
                            .setContent(result.content())
                            .setMinute(minute)
                            .setCaller(result.caller())
                            .setDone(OutcomeCodec.toWire(result.done()));
                    result.response().ifPresent(response -> stored.setResponse(ByteString.copyFrom(response.bytes())));
                    message.addRequests(stored);
                }));
        requests.audit().records().forEach(record -> message.addAudit(AuditCodec.toWire(record)));
    }

    static RequestCache fromWire(ClusterSnapshot message) {
        SortedMap<Long, SortedMap<RequestId, RequestCache.CachedResult>> minutes = new TreeMap<>();
        for (SnapshotRequest request : message.getRequestsList()) {
            var result = new RequestCache.CachedResult(
                    request.getContent(),
                    OutcomeCodec.fromWire(request.getDone()),
                    request.hasResponse() ? response(request.getResponse()) : Optional.empty(),
                    request.getCaller());
            var id = WireField.parse("snapshot.requests.request_id", request.getRequestId(), RequestId::new);
            minutes.computeIfAbsent(
                            WireField.number("snapshot.requests.minute", request.getMinute()), _ -> new TreeMap<>())
                    .put(id, result);
        }
        return new RequestCache(
                WireField.number("snapshot.clock_millis", message.getClockMillis()),
                minutes,
                new AuditTrail(message.getAuditList().stream()
                        .map(AuditCodec::fromWire)
                        .toList()));
    }
}
