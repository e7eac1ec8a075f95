package io.quorumlb.lbctl.client;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** The endpoints of a cluster and the credentials presented to them. Sends secrets only to nodes, and only over TLS. */
public final class ClusterConnection {
    private static final int TOKEN_MAX = 4_096;

    private final List<Endpoint> endpoints;
    private final ConnectionSettings settings;
    private Optional<TlsDialer> tls;
    private final Optional<String> token;

    private ClusterConnection(
            List<Endpoint> endpoints, ConnectionSettings settings, Optional<TlsDialer> tls, Optional<String> token) {
        this.endpoints = List.copyOf(endpoints);
        this.settings = settings;
        this.tls = tls;
        this.token = token;
    }

    /**
     * Loads the files that the settings name. Does not connect yet.
     *
     * @param endpoints the parsed endpoints
     * @throws CommandFailure if the settings are inconsistent or a file is unusable
     */
    public static ClusterConnection of(List<Endpoint> endpoints, ConnectionSettings settings) {
        boolean hasCa = settings.get(ConnectionSettings.TLS_CA).isPresent();
        List<Endpoint> resolved = endpoints.stream()
                .map(endpoint -> endpoint.withDefaultScheme(hasCa ? Endpoint.Scheme.HTTPS : Endpoint.Scheme.HTTP))
                .toList();
        Optional<String> cert = settings.get(ConnectionSettings.TLS_CERT);
        if (cert.isPresent() != settings.get(ConnectionSettings.TLS_KEY).isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--tls-cert and --tls-key must be used together");
        }
        boolean secured = resolved.stream().anyMatch(Endpoint::secured);
        Optional<String> token =
                settings.get(ConnectionSettings.TOKEN_FILE).map(file -> readToken(new InputFile("token file", file)));
        resolved.stream()
                .filter(endpoint -> token.isPresent()
                        && !endpoint.secured()
                        && endpoint.socket().isEmpty())
                .findFirst()
                .ifPresent(endpoint -> {
                    throw new CommandFailure(
                            ExitCode.USAGE, "a token requires TLS: use https://%s or set --tls-ca".formatted(endpoint));
                });
        // The endpoints after the local socket are rarely used, so their TLS files are loaded on demand.
        boolean loadTlsNow = secured && resolved.getFirst().socket().isEmpty();
        return new ClusterConnection(
                resolved, settings, loadTlsNow ? Optional.of(new TlsDialer(settings)) : Optional.empty(), token);
    }

    private static String readToken(InputFile file) {
        String token = file.text(2 * TOKEN_MAX).strip();
        if (token.isEmpty() || token.length() > TOKEN_MAX || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw file.invalid(
                    "expected one line of 1..%d printable ASCII characters without spaces".formatted(TOKEN_MAX));
        }
        return token;
    }

    /** Returns the endpoints in failover order. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /**
     * Returns the Authorization header line, including CRLF. Empty without a token, and on a unix socket, where the
     * kernel identifies the caller.
     */
    String authorization(Endpoint endpoint) {
        return token.filter(_ -> endpoint.socket().isEmpty())
                .map("Authorization: Bearer %s\r\n"::formatted)
                .orElse("");
    }

    /** Returns why the client certificate was not presented to a node; empty if it was. */
    public Optional<String> withheldReason() {
        return tls.flatMap(TlsDialer::withheldReason);
    }

    /** Connects to a node and, for TLS, completes the handshake. */
    HttpWire open(Endpoint endpoint, InetSocketAddress address, TimeBudget budget) throws IOException {
        if (!endpoint.secured()) {
            return HttpWire.open(address, budget);
        }
        TlsDialer dialer = tls.orElseGet(() -> new TlsDialer(settings));
        tls = Optional.of(dialer);
        return dialer.open(endpoint, address, budget);
    }
}
