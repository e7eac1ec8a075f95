package io.quorumlb.node.probe;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Sends an HTTP check's request over HTTP/2 and reads as much of the response as the result needs. */
final class Http2Probe implements Http2Call.Listener {
    private static final int FINAL_MIN = 200;

    private final String weightHeader;
    private List<String> weights = List.of();
    private List<String> encodings = List.of();
    private byte[] part = new byte[0];
    private int status;

    private Http2Probe(ExpectedHttpResponse expected) {
        this.weightHeader = expected.weightHeader().toLowerCase(Locale.ROOT);
    }

    static ProbeResult run(ProbeStream stream, ProbeTarget target, MonitorCheck.Http check, Deadline deadline)
            throws IOException {
        ExpectedHttpResponse expectation = check.expected();
        var call = new Http2Call(stream, "HTTP/2", headers(target, check), new byte[0]);
        var response = new Http2Probe(expectation);
        while (response.status < FINAL_MIN) {
            if (call.hasEnded()) {
                throw new ProbeFailure("HTTP/2 response without a status");
            }
            call.read(response);
        }
        var head = new HttpResult(expectation, response.status, response.weights, deadline);
        if (!head.needsBody()) {
            return head.withoutBody();
        }
        return head.withBody(
                BodySearch.run(expectation.body(), response.encodings, () -> response.nextPart(call)), check.request());
    }

    private byte[] nextPart(Http2Call call) throws IOException {
        part = new byte[0];
        while (part.length == 0 && !call.hasEnded()) {
            call.read(this);
        }
        return part;
    }

    private static Http2Headers headers(ProbeTarget target, MonitorCheck.Http check) {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method(check.request().method().name())
                .scheme(check.tls().isPresent() ? "https" : "http")
                .path(check.request().path());
        HttpProbe.headers(target, check).forEach((original, value) -> {
            String name = original.toLowerCase(Locale.ROOT);
            switch (name) {
                case "host" -> headers.authority(value);
                case "keep-alive", "proxy-connection" -> {
                    // HTTP/2 forbids them (RFC 9113, 8.2.2).
                }
                default -> headers.add(name, value);
            }
        });
        return headers;
    }

    @Override
    public void headers(Http2Headers headers) {
        if (status < FINAL_MIN) {
            weights = weightHeader.isEmpty() ? List.of() : values(headers, weightHeader);
            encodings = values(headers, "content-encoding");
        }
        status = headers.getInt(Http2Headers.PseudoHeaderName.STATUS.value(), status);
    }

    @Override
    public void data(byte[] bytes) {
        part = bytes;
    }

    private static List<String> values(Http2Headers headers, String name) {
        return headers.getAll(name).stream().map(CharSequence::toString).toList();
    }
}
