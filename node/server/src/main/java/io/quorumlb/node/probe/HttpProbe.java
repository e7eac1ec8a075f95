package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.http.BadResponseException;
import io.quorumlb.http.ResponseHead;
import io.quorumlb.http.ResponseReader;
import io.quorumlb.http.ResponseRules;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends an HTTP check's request over HTTP/1.1 and reads as much of the response as the result needs. */
final class HttpProbe {
    private static final int BAD_REQUEST = 400;
    private static final int VERSION_NOT_SUPPORTED = 505;
    private static final int HTTPS_PORT = 443;

    /** The stream limits the total size. */
    private static final ResponseRules RULES = new ResponseRules(
            ResponseRules.Syntax.LENIENT, 1024, ResponseRules.UNLIMITED, ResponseRules.UNLIMITED, 16 * 1024);

    /** The start of an error response in which a demand for TLS is recognised. */
    private static final int TLS_DEMAND_BYTES = 1024;

    private HttpProbe() {}

    static ProbeResult run(ProbeStream stream, ProbeTarget target, MonitorCheck.Http check, Deadline deadline)
            throws IOException {
        stream.write(request(target, check).getBytes(StandardCharsets.US_ASCII));
        // The request asks the server to close after its response.
        stream.beforeClose(stream::drain);
        var response = new ResponseReader(stream::read, RULES);
        int code;
        try {
            code = response.readFinalStatus();
        } catch (EOFException _) {
            throw new ProbeFailure("closed without a response");
        } catch (BadResponseException _) {
            throw notHttp1(response.lastRead());
        }
        return result(response, check, code, deadline);
    }

    private static ProbeFailure notHttp1(byte[] bytes) {
        return WrongProtocol.isHttp2(bytes, bytes.length)
                ? new ProbeFailure(
                        ProbeFailure.Kind.WANTS_HTTP_2, "supports only HTTP/2, and the HTTP/2 request failed")
                : new ProbeFailure(WrongProtocol.isTls(bytes, bytes.length) ? WrongProtocol.TLS : "not HTTP");
    }

    private static ProbeResult result(ResponseReader response, MonitorCheck.Http check, int code, Deadline deadline)
            throws IOException {
        byte[] start = response.lastRead();
        ExpectedHttpResponse expectation = check.expected();
        String header = expectation.weightHeader();
        List<String> weights =
                header.isEmpty() ? List.of() : readHeaders(response).values(header);
        var head = new HttpResult(expectation, code, weights, deadline);
        if (head.needsBody()) {
            if (header.isEmpty()) {
                var _ = readHeaders(response);
            }
            return head.withBody(search(response, expectation.body()), check.request());
        }
        ProbeResult result = head.withoutBody();
        if (result.success()) {
            return result;
        }
        if (code == VERSION_NOT_SUPPORTED) {
            throw new ProbeFailure(ProbeFailure.Kind.WANTS_HTTP_2, result.text());
        }
        boolean wantsTls = check.tls().isEmpty()
                && code == BAD_REQUEST
                && WrongProtocol.demandsTls(start, Math.min(start.length, TLS_DEMAND_BYTES));
        return wantsTls ? Prober.failed(result.text() + ": " + WrongProtocol.TLS) : result;
    }

    /** A member may close the connection within its headers. */
    private static ResponseHead readHeaders(ResponseReader response) throws IOException {
        try {
            return response.readHeaders();
        } catch (EOFException _) {
            return response.head();
        }
    }

    private static BodySearch search(ResponseReader response, String text) throws IOException {
        List<String> encodings = new ArrayList<>(response.head().values("Content-Encoding"));
        encodings.addAll(response.head().values("Transfer-Encoding"));
        return BodySearch.run(text, encodings, response.body(Long.MAX_VALUE)::readPart);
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
