package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.probe.HttpVersions.Version;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Runs health probes against members. Thread-safe.
 *
 * <p>The JDK's HTTP client is unsuitable: it binds a source address per client rather than per request, it pools
 * connections (a reused one does not test the handshake), and it has no single timeout for connect, send and receive.
 */
public final class Prober {
    /** Limits the detail to a table row; part of its text comes from the member. */
    static final int DETAIL_MAX = 200;

    private final TlsEngines engines;
    private final IcmpProbe icmp = new IcmpProbe();
    private final HttpVersions versions = new HttpVersions();
    private final GracefulCloser closer = new GracefulCloser(System::nanoTime);

    /** Creates a prober without client certificates. */
    public Prober() {
        this.engines = new TlsEngines(Optional.empty());
    }

    /** Creates a prober that reads client certificates from a directory. */
    public Prober(Path certificates) {
        this.engines = new TlsEngines(Optional.of(certificates));
    }

    /**
     * Runs one probe and returns its result. Blocks for at most the monitor's timeout.
     *
     * <p>An HTTP probe needs an expected status and, if configured, the expected text. A TLS probe needs a handshake
     * with a certificate that the monitor trusts. A gRPC probe needs SERVING from the health service. A TCP probe needs
     * a SYN-ACK; it cannot detect a frozen process, because the kernel responds until clients have filled the listen
     * backlog. A UDP probe needs a response that contains the expected bytes; an unreachable port fails immediately,
     * and silence fails unless the monitor allows it.
     *
     * <p>A failure on the path or at the member is a failed probe, with the reason as its detail. A failure before
     * anything was sent is a local error and does not count as a probe.
     */
    public ProbeAttempt<ProbeResult> probe(ProbeTarget target) {
        return FurtherPorts.probe(target, this::probeMonitor);
    }

    private ProbeAttempt<ProbeResult> probeMonitor(ProbeTarget target) {
        // Without its secret a check could pass on a member that the real check rejects.
        Optional<String> omitted = target.monitor().check().omittedSecret();
        if (omitted.isPresent()) {
            return new ProbeAttempt.Sent<>(failed(omitted.get()));
        }
        Supplier<ProbeAttempt<ProbeResult>> probe =
                () -> target.vips().isEmpty() ? check(target) : new VipProbe(target, this::check).run();
        Deadline deadline = start(target);
        ProbeAttempt<ProbeResult> attempt = target.checksHost() ? HostProbe.alongside(target, probe) : probe.get();
        return target.checksPort()
                        && attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result)
                        && !result.response().isEmpty()
                ? new ProbeAttempt.Sent<>(requireOpenPort(target, result, deadline))
                : attempt;
    }

    private static ProbeResult requireOpenPort(ProbeTarget target, ProbeResult result, Deadline deadline) {
        try {
            TcpConnector.probeHalfOpen(target.source(), target.key(), deadline);
            return result;
        } catch (IOException e) {
            return failed("port %d: %s; the check: %s".formatted(target.key().port(), reason(e), result.text()));
        }
    }

    private ProbeAttempt<ProbeResult> check(ProbeTarget target) {
        try {
            return new ProbeAttempt.Sent<>(
                    switch (target.monitor().check()) {
                        case MonitorCheck.Http http -> http(target, http);
                        case MonitorCheck.Grpc grpc -> grpc(target, grpc);
                        case MonitorCheck.Tls(ProbeTls tls) -> tls(target, tls);
                        case MonitorCheck.Tcp() -> tcp(target);
                        case MonitorCheck.Dialogue dialogue -> dialogue(target, dialogue);
                        case MonitorCheck.Icmp() -> icmp.run(target);
                        case MonitorCheck.Dns dns -> dns(target, dns);
                        case MonitorCheck.None() ->
                            throw new IllegalArgumentException("the monitor type none has no probe");
                        case MonitorCheck.Udp udp -> UdpProbe.run(target, udp, start(target));
                    });
        } catch (LocalSendException e) {
            return new ProbeAttempt.NotSent<>(e.getMessage());
        } catch (TlsSetupException e) {
            return new ProbeAttempt.NotSent<>(e.getMessage());
        } catch (IOException e) {
            boolean silent = target.monitor().check() instanceof MonitorCheck.Udp
                    ? !(e instanceof PortUnreachableException)
                    : ProbeFailure.kindOf(e) == ProbeFailure.Kind.SILENT;
            return new ProbeAttempt.Sent<>(silent ? silent(reason(e)) : failed(reason(e), e));
        }
    }

    /**
     * Starts the timeout. Create the TLS engine first, so that loading the trusted CAs does not count against the
     * member.
     */
    private static Deadline start(ProbeTarget target) {
        return Deadline.startingNow(target.monitor().timeout());
    }

    private static ProbeResult tcp(ProbeTarget target) throws IOException {
        Deadline deadline = start(target);
        try {
            TcpConnector.probeHalfOpen(target.source(), target.socketAddress(), deadline);
            return new ProbeResult(true, "connected").withLatency(deadline.elapsedMillis());
        } catch (IOException e) {
            throw ProbeFailure.ofConnect(e);
        }
    }

    private ProbeResult dialogue(ProbeTarget target, MonitorCheck.Dialogue check) throws IOException {
        Optional<SSLEngine> engine = check.tls().isEmpty()
                ? Optional.empty()
                : Optional.of(engines.engine(check.tls().get(), Optional.empty()));
        Deadline deadline = start(target);
        try (var connection = new ProbeConnection(target, deadline, closer)) {
            connection.startTls(engine);
            return DialogueProbe.run(connection, check.steps(), deadline);
        }
    }

    private ProbeResult dns(ProbeTarget target, MonitorCheck.Dns check) throws IOException {
        Deadline deadline = start(target);
        var probe = new DnsProbe(check, ThreadLocalRandom.current().nextInt(1 << Short.SIZE), deadline);
        Optional<ProbeResult> result = probe.overUdp(target);
        if (result.isPresent()) {
            return result.get();
        }
        try (var connection = new ProbeConnection(target, deadline, closer)) {
            return probe.overTcp(connection);
        } catch (LocalSendException e) {
            throw e;
        } catch (IOException e) {
            return failed("truncated over UDP, and over TCP: " + reason(e), e);
        }
    }

    private ProbeResult tls(ProbeTarget target, ProbeTls tls) throws IOException {
        SSLEngine engine = engines.engine(tls, Optional.empty());
        Deadline deadline = start(target);
        try (var connection = new ProbeConnection(target, deadline, closer)) {
            try {
                String version = connection.startTls(engine).version();
                return new ProbeResult(true, version).withLatency(deadline.elapsedMillis());
            } catch (IOException e) {
                // TLS 1.3 rejects a client without a certificate after the handshake, TLS 1.2 during it.
                if (connection.isExhausted() || !engines.requestedClientCertificate(engine)) {
                    throw e;
                }
                return new ProbeResult(true, "TLS up to the client certificate").withLatency(deadline.elapsedMillis());
            }
        }
    }

    private ProbeResult grpc(ProbeTarget target, MonitorCheck.Grpc check) throws IOException {
        Optional<SSLEngine> engine = engine(check.tls(), Version.HTTP_2);
        Deadline deadline = start(target);
        try {
            return call(target, check, engine, deadline);
        } catch (ProbeFailure e) {
            if (ProbeFailure.kindOf(e) != ProbeFailure.Kind.NOT_PROCESSED) {
                throw e;
            }
            return retry(e, deadline, () -> call(target, check, engine(check.tls(), Version.HTTP_2), deadline));
        }
    }

    private ProbeResult call(ProbeTarget target, MonitorCheck.Grpc check, Optional<SSLEngine> engine, Deadline deadline)
            throws IOException {
        try (var connection = new ProbeConnection(target, deadline, closer)) {
            connection.startTls(engine);
            return GrpcProbe.run(connection, target, check, deadline);
        }
    }

    private ProbeResult http(ProbeTarget target, MonitorCheck.Http check) throws IOException {
        Version first = versions.first(target);
        Optional<SSLEngine> engine = engine(check.tls(), first);
        Deadline deadline = start(target);
        var connection = new ProbeConnection(target, deadline, closer);
        try (connection) {
            connection.startTls(engine);
            return request(connection, target, check, first, deadline);
        } catch (IOException e) {
            Version second = HttpVersions.after(first, check, e).orElseThrow(() -> e);
            return retry(e, deadline, () -> {
                try (var next = new ProbeConnection(target, deadline, closer)) {
                    next.startTls(engine(check.tls(), second));
                    return request(next, target, check, second, deadline);
                }
            });
        }
    }

    private ProbeResult request(
            ProbeStream stream, ProbeTarget target, MonitorCheck.Http check, Version version, Deadline deadline)
            throws IOException {
        ProbeResult result = switch (version) {
            case HTTP_1_1 -> HttpProbe.run(stream, target, check, deadline);
            case HTTP_2 -> Http2Probe.run(stream, target, check, deadline);
        };
        versions.record(target, version, result.success());
        return result;
    }

    private interface SecondConnection {
        ProbeResult probe() throws IOException;
    }

    /** Tries a second connection if time is left. If that fails too, the first failure is the one reported. */
    private static ProbeResult retry(IOException first, Deadline deadline, SecondConnection second) throws IOException {
        try {
            var _ = deadline.remainingMillis();
            return second.probe();
        } catch (IOException e) {
            first.addSuppressed(e);
            throw first;
        }
    }

    private Optional<SSLEngine> engine(Optional<ProbeTls> tls, Version version) throws TlsSetupException {
        return tls.isEmpty() ? Optional.empty() : Optional.of(engines.engine(tls.get(), Optional.of(version.alpn())));
    }

    static ProbeResult failed(String detail) {
        return new ProbeResult(false, PlainText.of(detail, DETAIL_MAX));
    }

    /** Returns a failure of a host that has responded, as a timeout if its cause is one. */
    static ProbeResult failed(String detail, IOException cause) {
        return ProbeFailure.kindOf(cause) == ProbeFailure.Kind.TIMEOUT
                ? ProbeResult.timeout(PlainText.of(detail, DETAIL_MAX), true)
                : failed(detail);
    }

    /** Returns a failure in which nothing arrived from the member's host. */
    static ProbeResult silent(String detail) {
        return ProbeResult.timeout(PlainText.of(detail, DETAIL_MAX), false);
    }

    static String reason(IOException e) {
        return switch (e) {
            case ProbeFailure failure -> failure.getMessage();
            case NoRouteToHostException _ -> "no route to host";
            case PortUnreachableException _ -> "port unreachable";
            case ConnectException refused when TcpConnector.isRefusal(refused) -> "connection refused";
            default -> String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        };
    }
}
