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

/** How clients reach this node's API: with or without TLS, who they are, what they may do, and what was refused. */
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
     * Opens the access that the settings ask for; says in the log if it is open to everybody.
     *
     * @param ends is told again and again when the node's certificate ends; never without TLS
     * @throws IOException naming the file that cannot be used
     */
    public static Access open(AccessSettings settings, NodeId self, Consumer<Instant> ends) throws IOException {
        var calls = new OpenCalls();
        return switch (settings) {
            case AccessSettings.Loopback _ -> {
                LOG.warn("clients are served on loopback only, without TLS, and may do everything there: "
                        + "the configuration has no section 'access'");
                yield new Access(settings, self, Optional.empty(), calls);
            }
            case AccessSettings.Open _ -> {
                LOG.warn("everybody who reaches this node may do everything, without TLS: "
                        + "the configuration says 'access: open'");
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

    /** Returns the service behind the guard. */
    public ServerServiceDefinition guarded(BindableService service) {
        return ServerInterceptors.intercept(service, guard);
    }

    /**
     * Returns why somebody who asks for a page gets nothing, and notes it; empty if the node knows who it is.
     *
     * @param page what is asked for
     * @param authorization header of the request
     * @param session of its connection; empty without TLS
     */
    public Optional<String> refusal(
            String page, Optional<String> authorization, Optional<SSLSession> session, SocketAddress from) {
        Metadata headers = new Metadata();
        authorization.ifPresent(value -> headers.put(Recognition.AUTHORIZATION, value));
        return guard.refusal(page, headers, session, from);
    }

    /** Returns the node's side of a gRPC connection. */
    public ServerCredentials grpc() {
        return files.map(AccessFiles::grpc).orElseGet(InsecureServerCredentials::create);
    }

    /** Returns the node's side of TLS; empty if there is none. */
    public Optional<SSLContext> tls() {
        return files.map(AccessFiles::context);
    }

    /** Returns true if clients are served on loopback only. */
    public boolean loopbackOnly() {
        return settings instanceof AccessSettings.Loopback;
    }

    /** Returns the node's files with secrets that everybody on this machine may read. */
    public List<Path> readableSecrets() {
        return files.map(AccessFiles::openToAll).orElseGet(List::of);
    }

    /** Returns what was refused since the start, and writes that failed: the latest thousand kinds, in no order. */
    public List<AuditRecord> refused() {
        return refused.records();
    }

    /** Returns who was refused where only nodes speak with each other, in no order. */
    public List<AuditRecord> strangers() {
        return refused.records().stream()
                .filter(record -> PEER_PORTS.contains(record.getMethod()))
                .toList();
    }

    /** Adds a record to this node's in-memory audit, for an operation that is not in the Raft log. */
    public void record(AuditRecord record) {
        refused.note(record.toBuilder().setNode(self.value()).build());
    }

    /** Notes somebody who was refused where only nodes speak with each other. */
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

    /** Stops looking at the files; what is being served goes on. */
    @Override
    public void close() {
        files.ifPresent(AccessFiles::close);
    }
}
