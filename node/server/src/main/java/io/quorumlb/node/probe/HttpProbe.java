package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends an HTTP check's request over HTTP/1.1 and reads as much of the response as the result needs. */
final class HttpProbe {
    private static final int BAD_REQUEST = 400;
    private static final int VERSION_NOT_SUPPORTED = 505;
    private static final int HTTPS_PORT = 443;

    private HttpProbe() {}

    static ProbeResult run(ProbeStream stream, ProbeTarget target, MonitorCheck.Http check, Deadline deadline)
            throws IOException {
        stream.write(request(target, check).getBytes(StandardCharsets.US_ASCII));
        // The request asks the server to close after its response.
        stream.beforeClose(stream::drain);
        StatusLine line = new StatusLine();
        byte[] bytes = new byte[StatusLine.LENGTH_MAX];
        while (true) {
            int length = stream.read(bytes);
            if (length < 0) {
                throw new ProbeFailure("closed without a response");
            }
            switch (line.add(bytes, length)) {
                case StatusLine.ParseResult.Incomplete _ -> {
                    // Keep reading until the line is complete or the deadline passes.
                }
                case StatusLine.ParseResult.NotHttp _ -> throw notHttp1(bytes, length);
                case StatusLine.ParseResult.Status(int code) -> {
                    return result(stream, check, code, line.received(), deadline);
                }
            }
        }
    }

    private static ProbeFailure notHttp1(byte[] bytes, int length) {
        return WrongProtocol.isHttp2(bytes, length)
                ? new ProbeFailure(
                        ProbeFailure.Kind.WANTS_HTTP_2, "supports only HTTP/2, and the HTTP/2 request failed")
                : new ProbeFailure(WrongProtocol.isTls(bytes, length) ? WrongProtocol.TLS : "not HTTP");
    }

    private static ProbeResult result(
            ProbeStream stream, MonitorCheck.Http check, int code, byte[] received, Deadline deadline)
            throws IOException {
        ExpectedHttpResponse expectation = check.expected();
        var response = new Http1Response(stream, received);
        String header = expectation.weightHeader();
        var head = new HttpResult(expectation, code, header.isEmpty() ? List.of() : response.header(header), deadline);
        if (head.needsBody()) {
            var search = new BodySearch(expectation.body());
            response.search(code, search);
            return head.withBody(search);
        }
        ProbeResult result = head.withoutBody();
        if (result.success()) {
            return result;
        }
        if (code == VERSION_NOT_SUPPORTED) {
            throw new ProbeFailure(ProbeFailure.Kind.WANTS_HTTP_2, result.text());
        }
        boolean wantsTls =
                check.tls().isEmpty() && code == BAD_REQUEST && WrongProtocol.demandsTls(received, received.length);
        return wantsTls ? Prober.failed(result.text() + ": " + WrongProtocol.TLS) : result;
    }

    private static String request(ProbeTarget target, MonitorCheck.Http check) {
        StringBuilder request = new StringBuilder("%s %s HTTP/1.1\r\n"
                .formatted(check.request().method(), check.request().path()));
        headers(target, check)
                .forEach((name, value) ->
                        request.append(name).append(": ").append(value).append("\r\n"));
        return request.append("Connection: close\r\n\r\n").toString();
    }

    /** Returns the request headers for any HTTP version, in the order in which they are sent. */
    static Map<String, String> headers(ProbeTarget target, MonitorCheck.Http check) {
        HttpHeaders configured = check.request().headers();
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Host", configured.get("Host").orElseGet(() -> host(target, check)));
        headers.put("User-Agent", configured.get("User-Agent").orElse("quorumlb"));
        headers.put("Accept", configured.get("Accept").orElse("*/*"));
        if (check.request().method() == HttpMethod.POST) {
            headers.put("Content-Length", "0");
        }
        configured.values().forEach((name, value) -> {
            if (headers.keySet().stream().noneMatch(name::equalsIgnoreCase)) {
                headers.put(name, value);
            }
        });
        return headers;
    }

    /** Returns the Host header that a browser would send for the TLS name, or the address if there is no name. */
    private static String host(ProbeTarget target, MonitorCheck.Http check) {
        int port = target.destination().port();
        return check.tls()
                .map(tls -> tls.name())
                .filter(name -> !name.isEmpty())
                .map(name -> port == HTTPS_PORT ? name : name + ":" + port)
                .orElseGet(() -> target.destination().toString());
    }
}
