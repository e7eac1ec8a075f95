package io.quorumlb.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The settings of a {@link QuorumlbClient}. Only the endpoints are required. Not thread-safe. */
public final class ClientBuilder {
    private List<Endpoint> endpoints = List.of();
    private Optional<Path> ca = Optional.empty();
    private Optional<TlsDialer.KeyFiles> identity = Optional.empty();
    private Optional<String> serverName = Optional.empty();
    private Optional<Supplier<String>> token = Optional.empty();
    private Duration timeout = Duration.ofSeconds(30);
    private int rounds = Integer.MAX_VALUE;
    private Consumer<EndpointFailure> listener = _ -> {};

    ClientBuilder() {}

    /**
     * Sets the nodes' HTTP API endpoints, in failover order.
     *
     * @param list as for {@link Endpoint#parseAll}
     * @throws IllegalArgumentException if an endpoint is malformed
     */
    public ClientBuilder endpoints(String list) {
        return endpoints(Endpoint.parseAll(list));
    }

    /** Sets the nodes' HTTP API endpoints, in failover order. */
    public ClientBuilder endpoints(List<Endpoint> list) {
        endpoints = List.copyOf(list);
        return this;
    }

    /**
     * Sets the PEM file with the CA certificates that verify the nodes. Endpoints without a scheme then use TLS. By
     * default, {@code https://} endpoints are verified with the JDK's trust store.
     */
    public ClientBuilder caCertificates(Path file) {
        ca = Optional.of(file);
        return this;
    }

    /**
     * Sets the PEM files of the client certificate. New connections pick up changes to these files and to the CA file.
     *
     * @param chain the certificate, followed by any intermediate CAs
     * @param key an unencrypted private key in PKCS #8, PKCS #1 or SEC1 format
     */
    public ClientBuilder clientCertificate(Path chain, Path key) {
        identity = Optional.of(new TlsDialer.KeyFiles(chain, key));
        return this;
    }

    /** Sets the host name expected in the nodes' certificates. The default is each endpoint's host. */
    public ClientBuilder serverName(String name) {
        serverName = Optional.of(name);
        return this;
    }

    /**
     * Sets a bearer token. It is sent only over TLS, and never to a unix socket.
     *
     * @throws IllegalArgumentException unless it is 1..4096 printable ASCII characters without spaces
     */
    public ClientBuilder token(String value) {
        String checked = Tokens.check(value);
        token = Optional.of(() -> checked);
        return this;
    }

    /** Sets a file with a bearer token. Every request reads the file, so the token can be rotated. */
    public ClientBuilder tokenFile(Path file) {
        token = Optional.of(() -> Tokens.read(file));
        return this;
    }

    /**
     * Sets the time that one request may spend waiting, including all retries; see {@link WaitLimit}. The default is 30 s. The time for which a request tells a
     * node to wait ({@code WaitForGeneration}, {@code ListChanges}) is added.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public ClientBuilder timeout(Duration limit) {
        if (!limit.isPositive()) {
            throw new IllegalArgumentException("timeout %s is not positive".formatted(limit));
        }
        timeout = limit;
        return this;
    }

    /**
     * Limits how often one request tries each endpoint. By default it retries with backoff until the timeout. An
     * attempt that an overloaded node rejects with a retry hint does not count.
     *
     * @throws IllegalArgumentException if the number is below 1
     */
    public ClientBuilder maxAttemptsPerEndpoint(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("%d attempts per endpoint: expected at least 1".formatted(attempts));
        }
        rounds = attempts;
        return this;
    }

    /**
     * Sets a listener for each failed attempt that the client retries. It runs on the requesting thread and must not
     * throw.
     */
    public ClientBuilder onRetry(Consumer<EndpointFailure> retryListener) {
        listener = retryListener;
        return this;
    }

    /**
     * Loads the credentials and returns the client. It connects on the first request.
     *
     * @throws IllegalArgumentException if there is no endpoint, or a token would be sent without TLS
     * @throws CredentialsException if a file is unusable
     */
    public QuorumlbClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("no endpoints are configured");
        }
        Endpoint.Scheme fallback = ca.isPresent() ? Endpoint.Scheme.HTTPS : Endpoint.Scheme.HTTP;
        List<Endpoint> resolved = endpoints.stream()
                .map(endpoint -> endpoint.withDefaultScheme(fallback))
                .toList();
        for (Endpoint endpoint : resolved) {
            if (token.isPresent() && endpoint.scheme() == Endpoint.Scheme.HTTP) {
                throw new IllegalArgumentException(
                        "a token requires TLS: use https://%s or set a CA".formatted(endpoint));
            }
        }
        var _ = token.map(Supplier::get);
        Optional<TlsDialer> tls = resolved.stream().anyMatch(Endpoint::secured)
                ? Optional.of(new TlsDialer(ca, identity, serverName))
                : Optional.empty();
        // The endpoints after a unix socket are rarely used, so TLS is set up on demand for them.
        if (tls.isPresent() && resolved.getFirst().scheme() != Endpoint.Scheme.UNIX) {
            tls.get().load();
        }
        List<NodeClient> nodes =
                resolved.stream().map(endpoint -> new NodeClient(endpoint, tls)).toList();
        return new QuorumlbClient(new Failover(nodes, token, rounds, listener), timeout);
    }
}
