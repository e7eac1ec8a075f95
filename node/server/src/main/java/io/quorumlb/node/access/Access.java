package io.quorumlb.node.access;

import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RefusedPeer;
import io.quorumlb.net.PlainText;
import io.quorumlb.proto.v1.AuditRecord;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Access control for the client API: TLS, authentication, authorisation and the audit of rejected calls. */
public final class Access implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Access.class);

    private static final int MESSAGE_MAX = 400;
    private static final List<String> PEER_PORTS = List.of("raft", "peer");

    private final AccessSettings settings;
    private final NodeId self;
    private final Optional<AccessFiles> files;
    private final RefusedCalls refused = new RefusedCalls(System::currentTimeMillis);
    private final AccessGuard guard;

    private Access(AccessSettings settings, NodeId self, Optional<AccessFiles> files, OpenCalls calls) {
        this.settings = settings;
        this.self = self;
        this.files = files;
        Recognition recognition = files.<Recognition>map(known -> known).orElseGet(Everybody::new);
        this.guard = new AccessGuard(self, recognition, refused, new CallLimits(), calls);
    }

    /**
     * Sets up access control, and logs a warning if clients are not authenticated.
     *
     * @param ends periodically receives the expiry of the node's certificate; never called without TLS
     * @throws IOException if a file cannot be used; names the file
     */
    public static Access open(AccessSettings settings, NodeId self, Consumer<Instant> ends) throws IOException {
        var calls = new OpenCalls();
        return switch (settings) {
            case AccessSettings.Loopback _ -> {
                LOG.warn("serving clients on loopback only, without TLS or authentication: "
                        + "the configuration has no 'access' section");
                yield new Access(settings, self, Optional.empty(), calls);
            }
            case AccessSettings.Open _ -> {
                LOG.warn("any client that reaches this node has full access, without TLS: "
                        + "the configuration has 'access: open'");
                yield new Access(settings, self, Optional.empty(), calls);
            }
            case AccessSettings.Secured secured -> {
                Consumer<Instant> looked = notAfter -> {
                    ends.accept(notAfter);
                    calls.askAgain();
                };
                yield new Access(settings, self, Optional.of(AccessFiles.open(secured, Instant::now, looked)), calls);
            }
        };
    }

    /** Wraps the service in the access control interceptor. */
    public ServerServiceDefinition guarded(BindableService service) {
        return ServerInterceptors.intercept(service, guard);
    }

    /**
     * Authenticates a plain HTTP request. Returns and audits the reason for a rejection; empty if the caller is
     * authenticated.
     *
     * @param page the requested path
     * @param authorization the request's Authorization header
     * @param session the connection's TLS session; empty without TLS
     */
    public Optional<String> refusal(
            String page, Optional<String> authorization, Optional<SSLSession> session, SocketAddress from) {
        Metadata headers = new Metadata();
        authorization.ifPresent(value -> headers.put(Recognition.AUTHORIZATION, value));
        return guard.refusal(page, headers, session, from);
    }

    /** Returns the gRPC server credentials. */
    public ServerCredentials grpc() {
        return files.map(AccessFiles::grpc).orElseGet(InsecureServerCredentials::create);
    }

    /** Returns the server's TLS context; empty without TLS. */
    public Optional<SSLContext> tls() {
        return files.map(AccessFiles::context);
    }

    /** Returns true if clients are served on loopback only. */
    public boolean loopbackOnly() {
        return settings instanceof AccessSettings.Loopback;
    }

    /** Returns the node's secret files that are world-readable. */
    public List<Path> readableSecrets() {
        return files.map(AccessFiles::openToAll).orElseGet(List::of);
    }

    /** Returns the rejected calls and failed writes since the start: the latest 1,000 distinct records, unordered. */
    public List<AuditRecord> refused() {
        return refused.records();
    }

    /** Returns the rejections on the Raft and peer ports, unordered. */
    public List<AuditRecord> strangers() {
        return refused.records().stream()
                .filter(record -> PEER_PORTS.contains(record.getMethod()))
                .toList();
    }

    /** Adds a record to this node's in-memory audit, for an operation that is not in the Raft log. */
    public void record(AuditRecord record) {
        refused.note(record.toBuilder().setNode(self.value()).build());
    }

    /** Audits a rejection on the Raft or peer port. */
    public void note(RefusedPeer stranger) {
        refused.note(AuditRecord.newBuilder()
                .setAddress(PlainText.of(stranger.address(), AccessGuard.ADDRESS_MAX))
                .setMethod(stranger.port())
                .setNode(self.value())
                .setStatus(
                        switch (stranger.reason()) {
                            case PLAIN_TEXT, CERTIFICATE -> Status.Code.UNAUTHENTICATED.name();
                            case MALFORMED -> Status.Code.INVALID_ARGUMENT.name();
                            default -> Status.Code.PERMISSION_DENIED.name();
                        })
                .setMessage(PlainText.of(stranger.message(), MESSAGE_MAX))
                .build());
    }

    /** Stops polling the files. Open connections are not affected. */
    @Override
    public void close() {
        files.ifPresent(AccessFiles::close);
    }
}
