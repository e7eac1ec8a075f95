package io.quorumlb.node.probe;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * Calls grpc.health.v1.Health/Check. It avoids gRPC's own channels: each is a connection pool with its own threads, and
 * a reused connection would not test the handshake.
 */
final class GrpcProbe implements Http2Call.Listener {
    /** gRPC prefixes each message with a compression flag and a four-byte length. */
    private static final int PREFIX = 5;

    private static final int MESSAGE_MAX = 1024;
    private static final int HTTP_OK = 200;

    private int httpStatus;
    private ByteString data = ByteString.EMPTY;

    /** The headers received after all data. */
    private Optional<Http2Headers> trailers = Optional.empty();

    private GrpcProbe() {}

    static ProbeResult run(ProbeStream stream, ProbeTarget target, MonitorCheck.Grpc check, Deadline deadline)
            throws IOException {
        var call = new Http2Call(stream, "gRPC", headers(target, check, deadline), request(check.service()));
        var response = new GrpcProbe();
        while (!call.hasEnded()) {
            call.read(response);
        }
        return response.result(check.service(), deadline);
    }

    private static Http2Headers headers(ProbeTarget target, MonitorCheck.Grpc check, Deadline deadline)
            throws IOException {
        String authority = check.tls()
                .map(tls -> tls.name())
                .filter(name -> !name.isEmpty())
                .orElseGet(() -> target.destination().toString());
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme(check.tls().isPresent() ? "https" : "http")
                .path("/grpc.health.v1.Health/Check")
                .authority(authority)
                .add("te", "trailers")
                .add("content-type", "application/grpc")
                .add("user-agent", "quorumlb")
                .add("grpc-accept-encoding", "gzip")
                .add("grpc-timeout", deadline.remainingMillis() + "m");
    }

    private static byte[] request(String service) {
        byte[] message =
                HealthCheckRequest.newBuilder().setService(service).build().toByteArray();
        return ByteBuffer.allocate(PREFIX + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    @Override
    public void headers(Http2Headers headers) {
        httpStatus = headers.getInt(Http2Headers.PseudoHeaderName.STATUS.value(), httpStatus);
        trailers = Optional.of(headers);
    }

    @Override
    public void data(byte[] bytes) throws ProbeFailure {
        trailers = Optional.empty();
        data = data.concat(ByteString.copyFrom(bytes));
        if (data.size() > MESSAGE_MAX) {
            throw new ProbeFailure("not a gRPC health service: the response exceeds %d bytes".formatted(MESSAGE_MAX));
        }
    }

    private ProbeResult result(String service, Deadline deadline) throws IOException {
        if (httpStatus != HTTP_OK) {
            return Prober.failed("HTTP status %d, not gRPC".formatted(httpStatus));
        }
        Http2Headers last = trailers.orElseThrow(() -> new ProbeFailure("responds over HTTP/2, but not with gRPC"));
        Status.Code code = Status.fromCodeValue(last.getInt("grpc-status", Status.Code.UNKNOWN.value()))
                .getCode();
        return switch (code) {
            case OK -> {
                ServingStatus status = HealthCheckResponse.parseFrom(message()).getStatus();
                yield new ProbeResult(status == ServingStatus.SERVING, status.name())
                        .withResponse(status.name())
                        .withLatency(deadline.elapsedMillis());
            }
            case UNIMPLEMENTED -> Prober.failed("no health service (UNIMPLEMENTED)");
            case NOT_FOUND -> Prober.failed("unknown service '%s' (NOT_FOUND)".formatted(service));
            default ->
                Prober.failed(
                        "gRPC status %s: %s".formatted(code, Objects.requireNonNullElse(last.get("grpc-message"), "")));
        };
    }

    private byte[] message() throws IOException {
        if (data.size() < PREFIX) {
            return new byte[0];
        }
        InputStream encoded = data.substring(PREFIX).newInput();
        try (InputStream message = data.byteAt(0) == 0 ? encoded : new GZIPInputStream(encoded)) {
            return message.readNBytes(MESSAGE_MAX);
        }
    }
}
