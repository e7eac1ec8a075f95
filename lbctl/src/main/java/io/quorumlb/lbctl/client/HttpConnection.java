package io.quorumlb.lbctl.client;

import com.google.protobuf.ByteString;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A keep-alive connection to one node's HTTP API port. Requests and responses are binary protobuf.
 *
 * <p>The request body is sent only after the node accepts the headers ({@code Expect: 100-continue}). A frozen node's
 * kernel still accepts the TCP connection, but the node never receives the body and so cannot execute the request when
 * it resumes. The body is always chunked, because the node would not wait for a body of length zero.
 */
final class HttpConnection implements AutoCloseable {
    /** The status with which a TLS-only port rejects plain text (RFC 2817). */
    private static final int UPGRADE_REQUIRED = 426;

    private static final int CONTINUE = 100;
    private static final int SERVER_ERROR = 500;

    /** Added to the server-side deadline so that the client times out first. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final Endpoint endpoint;
    private final ClusterConnection connection;
    private Optional<HttpWire> idle = Optional.empty();

    /** The resolved addresses of the host, next candidate first; empty until the first call. */
    private final Deque<InetAddress> addresses = new ArrayDeque<>();

    /** Creates the connection. The socket is opened by the first call. */
    HttpConnection(Endpoint endpoint, ClusterConnection connection) {
        this.endpoint = endpoint;
        this.connection = connection;
    }

    /** A socket on which the server has responded to the request headers. */
    private record Established(HttpWire wire, HttpWire.Head firstHead) {}

    /**
     * Sends one request and waits for the response.
     *
     * @param path the full method name
     * @param message the serialized request
     * @param connectTimeout the time allowed to reach the node
     * @param responseTimeout the time allowed for the response, evaluated after the node is reached
     * @return the node's response, or the reason why there is none
     */
    CallAttempt<HttpReply> exchange(
            String path, ByteString message, Duration connectTimeout, Supplier<Duration> responseTimeout) {
        TimeBudget connect = new TimeBudget(connectTimeout);
        Established established;
        try {
            established = establish(head(path, responseTimeout.get()), connect);
        } catch (IOException e) {
            return new CallAttempt.NotExecuted<>(describeConnectFailure(e, connectTimeout));
        }
        return established.firstHead().status() == CONTINUE
                ? sendBody(established.wire(), message, responseTimeout.get())
                : earlyResponse(established, connect);
    }

    private byte[] head(String path, Duration responseTimeout) {
        return HttpWire.ascii("POST /%s HTTP/1.1\r\nHost: %s\r\nContent-Type: %s\r\nGrpc-Timeout: %dm\r\n"
                        .formatted(
                                path,
                                endpoint.hostHeader(),
                                HttpReply.PROTOBUF,
                                responseTimeout.plus(GRACE).toMillis())
                + connection.authorization(endpoint)
                + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
    }

    private Established establish(byte[] head, TimeBudget connect) throws IOException {
        Optional<HttpWire> reused = idle;
        idle = Optional.empty();
        if (reused.isPresent()) {
            try {
                return sendHead(reused.get(), head, connect);
            } catch (IOException _) {
                // The node closed the idle connection. The request body was not sent, so reconnecting is safe.
            }
        }
        if (endpoint.socket().isPresent()) {
            return sendHead(HttpWire.open(endpoint.socket().get()), head, connect);
        }
        if (addresses.isEmpty()) {
            addresses.addAll(List.of(InetAddress.getAllByName(endpoint.host())));
        }
        for (int left = addresses.size(); ; left--) {
            // Each address may be a different node, so each gets an equal share of the remaining time.
            var share = new TimeBudget(connect.remaining().dividedBy(left));
            try {
                var address = new InetSocketAddress(addresses.getFirst(), endpoint.port());
                return sendHead(connection.open(endpoint, address, share), head, share);
            } catch (IOException e) {
                nextAddress();
                if (left == 1) {
                    throw e;
                }
            }
        }
    }

    /** Returns the number of resolved addresses; 0 before the first call. */
    int addresses() {
        return addresses.size();
    }

    /** Switches to the next address, also for later calls. */
    void nextAddress() {
        close();
        addresses.addLast(addresses.removeFirst());
    }

    private static Established sendHead(HttpWire wire, byte[] head, TimeBudget connect) throws IOException {
        try {
            wire.send(head);
            return new Established(wire, wire.readHead(connect));
        } catch (IOException e) {
            wire.close();
            throw e;
        }
    }

    private String describeConnectFailure(IOException e, Duration limit) {
        return switch (e) {
            case SocketTimeoutException _ -> "no response within " + DurationText.exact(limit.toMillis());
            case ConnectException _ -> "connection refused";
            case SocketException _ when endpoint.socket().isPresent() -> "cannot open the socket: " + e.getMessage();
            case UnknownHostException _ -> "unknown host";
            case TlsFailure tls -> tls.describe();
            case ProtocolException _ -> wrongPortHint(String.valueOf(e.getMessage()));
            default ->
                // With TLS 1.3 a node rejects the client certificate only after the handshake.
                String.valueOf(e.getMessage()).startsWith("Received fatal alert")
                        ? new TlsFailure(String.valueOf(e.getMessage())).describe()
                        : "connection closed before the request was sent";
        };
    }

    private static String wrongPortHint(String problem) {
        return problem + ": is this a node's HTTP API port (default 7403)?";
    }

    /** Reads a response that arrived before the body was sent; the request cannot have been executed. */
    private static CallAttempt<HttpReply> earlyResponse(Established established, TimeBudget connect) {
        try (HttpWire wire = established.wire()) {
            HttpReply reply = reply(wire, established.firstHead(), connect);
            return reply.fromNode() ? new CallAttempt.Responded<>(reply) : unexpectedStatus(reply.status());
        } catch (IOException _) {
            return unexpectedStatus(established.firstHead().status());
        }
    }

    private static CallAttempt<HttpReply> unexpectedStatus(int status) {
        return new CallAttempt.NotExecuted<>(
                status == UPGRADE_REQUIRED
                        ? new TlsFailure(TlsFailure.TLS_REQUIRED).describe()
                        : wrongPortHint("responded with HTTP %d".formatted(status)));
    }

    private CallAttempt<HttpReply> sendBody(HttpWire wire, ByteString message, Duration responseTimeout) {
        TimeBudget budget = new TimeBudget(responseTimeout);
        try {
            wire.send(chunks(message));
            HttpWire.Head head = wire.readHead(budget);
            while (head.interim()) {
                head = wire.readHead(budget);
            }
            HttpReply reply = reply(wire, head, budget);
            if (head.header("connection").equalsIgnoreCase("close")) {
                wire.close();
            } else {
                idle = Optional.of(wire);
            }
            if (reply.fromNode()) {
                return new CallAttempt.Responded<>(reply);
            }
            // A proxy may have forwarded the request before it failed.
            return reply.status() >= SERVER_ERROR
                    ? new CallAttempt.Lost<>("responded with HTTP %d".formatted(reply.status()))
                    : unexpectedStatus(reply.status());
        } catch (SocketTimeoutException _) {
            wire.close();
            return new CallAttempt.Lost<>("no response within " + DurationText.exact(responseTimeout.toMillis()));
        } catch (IOException _) {
            wire.close();
            return new CallAttempt.Lost<>("connection closed before the response arrived");
        }
    }

    private static byte[] chunks(ByteString message) {
        ByteString body = message.isEmpty()
                ? ByteString.EMPTY
                : text("%x\r\n".formatted(message.size())).concat(message).concat(text("\r\n"));
        return body.concat(text("0\r\n\r\n")).toByteArray();
    }

    private static ByteString text(String ascii) {
        return ByteString.copyFrom(HttpWire.ascii(ascii));
    }

    private static HttpReply reply(HttpWire wire, HttpWire.Head head, TimeBudget budget) throws IOException {
        return new HttpReply(head.status(), head.header("content-type"), wire.readBody(head, budget));
    }

    @Override
    public void close() {
        idle.ifPresent(HttpWire::close);
        idle = Optional.empty();
    }
}
