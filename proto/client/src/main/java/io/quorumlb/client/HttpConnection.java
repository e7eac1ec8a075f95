package io.quorumlb.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorumlb.client.EndpointFailure.Kind;
import io.quorumlb.http.BadResponseException;
import io.quorumlb.http.ResponseHead;
import io.quorumlb.http.ResponseReader;
import io.quorumlb.http.ResponseRules;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A keep-alive connection to one node's HTTP API port. Requests and responses are binary protobuf. Only {@link #abort}
 * may be called concurrently.
 *
 * <p>The request body is sent only after the node accepts the headers ({@code Expect: 100-continue}). A frozen node's
 * kernel still accepts the TCP connection, but the node never receives the body and so cannot execute the request when
 * it resumes. The body is always chunked, because the node would not wait for a body of length zero.
 */
final class HttpConnection implements AutoCloseable {
    /** Only a node's HTTP API responds with this media type. */
    private static final String PROTOBUF = "application/x-protobuf";

    private static final int CONTINUE = 100;
    private static final int OK = 200;

    /** The status with which a TLS-only port rejects plain text (RFC 2817). */
    private static final int UPGRADE_REQUIRED = 426;

    private static final int SERVER_ERROR = 500;

    /** Added to the server-side deadline so that the client times out first. */
    private static final Duration GRACE = Duration.ofMillis(500);

    /** {@code Grpc-Timeout} has at most eight digits. */
    private static final long TIMEOUT_MILLIS_MAX = 99_999_999;

    private static final ResponseRules RULES =
            new ResponseRules(ResponseRules.Syntax.STRICT, 8 << 10, 8 << 10, 100, ResponseRules.UNLIMITED);
    private static final int BODY_MAX = 16 << 20;

    /** The first byte of a TLS alert, which a TLS server sends in response to plain text. */
    private static final byte TLS_ALERT = 0x15;

    private final Endpoint endpoint;
    private final SocketAddress address;
    private final Optional<TlsDialer> tls;
    private final ByteTransport transport;
    private final ResponseReader reader;
    private WaitLimit readLimit = WaitLimit.of(Duration.ZERO);
    private boolean reusable;

    /** Creates the connection. The socket is opened by the first exchange. */
    HttpConnection(Endpoint endpoint, SocketAddress address, Optional<TlsDialer> tls) {
        this.endpoint = endpoint;
        this.address = address;
        this.tls = tls;
        transport =
                endpoint.scheme() == Endpoint.Scheme.UNIX ? new UnixSocketTransport() : new TcpTransport(endpoint, tls);
        reader = new ResponseReader(this::read, RULES);
    }

    private int read(byte[] buffer) throws IOException {
        return transport.read(buffer, readLimit);
    }

    SocketAddress address() {
        return address;
    }

    /** Returns true if the last exchange left the connection open for another one. */
    boolean isReusable() {
        return reusable;
    }

    /**
     * Sends one request and waits for the response.
     *
     * @param connect the limit for reaching the node
     * @param responseTimeout the time allowed for the response, evaluated after the node is reached
     * @throws CredentialsException if the TLS files are unusable; nothing was sent
     */
    CallAttempt exchange(
            Request request, Optional<String> token, WaitLimit connect, Supplier<Duration> responseTimeout) {
        boolean connected = reusable;
        reusable = false;
        readLimit = connect;
        ResponseHead first;
        try {
            if (!connected) {
                transport.connect(address, connect);
            }
            transport.write(head(request, token, responseTimeout.get()), connect);
            var _ = reader.readStatus();
            first = reader.readHeaders();
        } catch (IOException e) {
            return connectFailure(e, connect.total());
        }
        return first.status() == CONTINUE
                ? sendBody(request.body(), connect, responseTimeout.get())
                : earlyResponse(first);
    }

    private byte[] head(Request request, Optional<String> token, Duration responseTimeout) {
        // On a unix socket the kernel identifies the caller.
        String authorization = token.filter(_ -> endpoint.secured())
                .map("Authorization: Bearer %s\r\n"::formatted)
                .orElse("");
        return latin1("POST /" + request.method() + " HTTP/1.1\r\nHost: " + endpoint.hostHeader()
                + "\r\nContent-Type: " + PROTOBUF
                + "\r\nGrpc-Timeout: " + Math.min(responseTimeout.plus(GRACE).toMillis(), TIMEOUT_MILLIS_MAX) + "m\r\n"
                + authorization
                + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
    }

    private CallAttempt connectFailure(IOException e, Duration timeout) {
        String message = String.valueOf(e.getMessage());
        return switch (e) {
            case SocketTimeoutException _ -> failed(Kind.UNREACHABLE, noResponse(timeout));
            case ConnectException _ -> failed(Kind.UNREACHABLE, "connection refused");
            case SocketException _
            when endpoint.scheme() == Endpoint.Scheme.UNIX ->
                failed(Kind.UNREACHABLE, "cannot open the socket: " + message);
            case TlsFailure failure -> new CallAttempt.Failed(failure.at(endpoint));
            case BadResponseException bad -> notHttp(bad);
            // With TLS 1.3 a node rejects the client certificate only after the handshake.
            default ->
                TlsFailure.isAlert(message)
                        ? new CallAttempt.Failed(TlsFailure.of(message).at(endpoint))
                        : failed(Kind.UNREACHABLE, "connection closed before the request was sent");
        };
    }

    private CallAttempt notHttp(BadResponseException e) {
        if (e.problem() == BadResponseException.Problem.HEADERS) {
            return wrongPort("sent malformed HTTP headers");
        }
        return e.problem() == BadResponseException.Problem.NOT_HTTP && reader.lastRead()[0] == TLS_ALERT
                ? new CallAttempt.Failed(TlsFailure.required().at(endpoint))
                : wrongPort("does not speak HTTP/1.1");
    }

    /** Reads a response that arrived before the body was sent; the request cannot have been executed. */
    private CallAttempt earlyResponse(ResponseHead head) {
        if (!isFromNode(head)) {
            return unexpectedStatus(head.status());
        }
        try {
            return decode(head, readBody());
        } catch (IOException _) {
            return failed(Kind.UNREACHABLE, "connection closed before the request was sent");
        }
    }

    private CallAttempt sendBody(ByteString body, WaitLimit connect, Duration timeout) {
        Duration allowed = connect.used().plus(timeout);
        readLimit = connect.next(timeout);
        try {
            transport.write(chunked(body), readLimit);
            ResponseHead head = reader.readFinalHead();
            if (!isFromNode(head)) {
                // A proxy may have forwarded the request before it failed.
                return head.status() >= SERVER_ERROR
                        ? failed(Kind.UNKNOWN_OUTCOME, "responded with HTTP " + head.status())
                        : unexpectedStatus(head.status());
            }
            CallAttempt attempt = decode(head, readBody());
            // Only a new handshake can present a renewed certificate.
            boolean unauthenticated =
                    attempt instanceof CallAttempt.Rejected(var error) && error.code() == Status.Code.UNAUTHENTICATED;
            reusable = !unauthenticated && !head.value("connection").equalsIgnoreCase("close");
            return attempt;
        } catch (SocketTimeoutException _) {
            return failed(Kind.UNKNOWN_OUTCOME, noResponse(allowed));
        } catch (IOException _) {
            return failed(Kind.UNKNOWN_OUTCOME, "connection closed before the response arrived");
        }
    }

    private ByteString readBody() throws IOException {
        return ByteString.copyFrom(reader.body(BODY_MAX).readAll());
    }

    private static boolean isFromNode(ResponseHead head) {
        return head.value("content-type").equals(PROTOBUF);
    }

    private CallAttempt decode(ResponseHead head, ByteString body) {
        if (head.status() == OK) {
            return new CallAttempt.Responded(body);
        }
        RejectedException error;
        try {
            error = RejectedException.of(
                    com.google.rpc.Status.parseFrom(body), tls.flatMap(TlsDialer::certificateProblem));
        } catch (InvalidProtocolBufferException _) {
            return failed(
                    Kind.UNKNOWN_OUTCOME, "responded with HTTP %d and an unreadable body".formatted(head.status()));
        }
        return switch (error.code()) {
            case UNAVAILABLE -> {
                EndpointFailure failure = nodeError(Kind.UNAVAILABLE, error);
                yield error.retryAfter()
                        .<CallAttempt>map(delay -> new CallAttempt.Shed(failure, delay))
                        .orElseGet(() -> new CallAttempt.Failed(failure));
            }
            case UNKNOWN, DEADLINE_EXCEEDED -> new CallAttempt.Failed(nodeError(Kind.UNKNOWN_OUTCOME, error));
            default -> new CallAttempt.Rejected(error);
        };
    }

    private EndpointFailure nodeError(Kind kind, RejectedException error) {
        String firstLine = error.getMessage().strip().lines().findFirst().orElseThrow();
        return new EndpointFailure(endpoint, kind, firstLine, Optional.of(error.code()));
    }

    private CallAttempt unexpectedStatus(int status) {
        if (status == UPGRADE_REQUIRED) {
            return new CallAttempt.Failed(TlsFailure.required().at(endpoint));
        }
        // A server error may come from a proxy whose node is restarting.
        return status >= SERVER_ERROR
                ? failed(Kind.UNREACHABLE, wrongPortHint("responded with HTTP " + status))
                : wrongPort("responded with HTTP " + status);
    }

    private CallAttempt wrongPort(String problem) {
        return failed(Kind.MISCONFIGURED, wrongPortHint(problem));
    }

    private static String wrongPortHint(String problem) {
        return problem + ": is this a node's HTTP API port (default 7403)?";
    }

    private CallAttempt failed(Kind kind, String message) {
        return new CallAttempt.Failed(new EndpointFailure(endpoint, kind, message));
    }

    private static String noResponse(Duration timeout) {
        // A node's share is rarely a round number.
        long step = timeout.toSeconds() > 0 ? 100 : 1;
        long millis = Math.max(1, (timeout.toMillis() + step / 2) / step * step);
        return "no response within " + (millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms");
    }

    private static byte[] chunked(ByteString message) {
        ByteString body = message.isEmpty()
                ? ByteString.EMPTY
                : ascii(Integer.toHexString(message.size()) + "\r\n")
                        .concat(message)
                        .concat(ascii("\r\n"));
        return body.concat(ascii("0\r\n\r\n")).toByteArray();
    }

    private static ByteString ascii(String text) {
        return ByteString.copyFrom(latin1(text));
    }

    private static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Makes the exchange in progress, and any later one, fail immediately. */
    void abort() {
        transport.abort();
    }

    @Override
    public void close() {
        transport.close();
    }
}
