package io.quorumlb.node.runtime;

import io.grpc.ServerServiceDefinition;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.access.JoinOffers;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.http.AuthenticatedMetrics;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.JoinOfferHandler;
import io.quorumlb.node.http.Pages;
import io.quorumlb.node.http.Request;
import io.quorumlb.node.http.Response;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.webui.WebUi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node's HTTP listeners: the JSON API on one port, metrics and health on another. */
final class HttpPorts implements AutoCloseable {
    static final Ipv4Address LOOPBACK = Ipv4Address.parse("127.0.0.1");

    private final NodeConfiguration configuration;
    private final ClientAccess access;
    private final Supplier<String> metrics;
    private final List<HttpEndpoint> open = new ArrayList<>();
    private Optional<LocalApi> local = Optional.empty();

    private HttpPorts(NodeConfiguration configuration, ClientAccess access, Supplier<String> metrics) {
        this.configuration = configuration;
        this.access = access;
        this.metrics = metrics;
    }

    /**
     * Opens the ports.
     *
     * @param control the API service, wrapped in access control
     * @param handshakeInterval the time between two TLS handshakes; empty without TLS
     * @param offers the pending join offers for new nodes
     * @param metrics supplies all metrics in the Prometheus text format
     * @throws IOException if a port cannot be opened; all ports are closed then
     */
    static HttpPorts start(
            NodeConfiguration configuration,
            ClientAccess access,
            PeerAccess peers,
            ServerServiceDefinition control,
            Optional<Supplier<Duration>> handshakeInterval,
            JoinOffers offers,
            Supplier<String> metrics,
            StateWatch watch)
            throws IOException {
        offers.servedAt(
                configuration.ports().json(),
                () -> watch.current().cluster().nodes().members(),
                access::record);
        var ports = new HttpPorts(configuration, access, metrics);
        try {
            ports.openApi(control, handshakeInterval, offers);
            ports.openMetrics(() -> notReady(watch.current()), ports.remoteMetricsHint(peers));
        } catch (IOException e) {
            ports.close();
            throw e;
        }
        return ports;
    }

    private void openApi(
            ServerServiceDefinition control, Optional<Supplier<Duration>> handshakeInterval, JoinOffers offers)
            throws IOException {
        SortedSet<Ipv4Address> addresses = new TreeSet<>(List.of(LOOPBACK));
        if (!access.loopbackOnly()) {
            addresses.add(configuration.address());
        }
        // On non-loopback addresses, clients may use any name from their own DNS.
        var names = new HostNames(
                configuration.hostNames(),
                access.loopbackOnly() ? HostNames.UnknownNames.REJECTED : HostNames.UnknownNames.SERVED);
        Function<Request, Response> gateway = new JoinOfferHandler(
                (name, request) -> offers.take(
                        name,
                        String.valueOf(request.from()),
                        request.header(JoinOfferHandler.ADDRESSES).orElse("")),
                new WebUi(new JsonGateway(control, names)));
        local = Optional.of(LocalApi.start(configuration, access.tls().isPresent() ? "https" : "http", gateway));
        open.add(HttpEndpoint.start(
                addresses,
                configuration.ports().json(),
                access.tls().isPresent() ? new AuthenticatedMetrics(metrics, this::rejection, gateway) : gateway,
                access.tls(),
                HttpLimits.DEFAULT,
                handshakeInterval));
    }

    private Optional<String> rejection(Request request) {
        return access.authenticatePage(
                request.path(), request.header("Authorization"), request.session(), request.from());
    }

    /** Opens the metrics and health port. Local clients always get the metrics. */
    private void openMetrics(Supplier<Optional<String>> notReady, Optional<String> remoteMetricsHint)
            throws IOException {
        int port = configuration.ports().http();
        if (!configuration.address().equals(LOOPBACK)) {
            open.add(HttpEndpoint.start(new TreeSet<>(List.of(LOOPBACK)), port, new Pages(metrics, notReady)));
        }
        open.add(HttpEndpoint.start(
                new TreeSet<>(List.of(configuration.address())),
                port,
                new Pages(metrics, remoteMetricsHint, notReady)));
    }

    /**
     * Returns the response for remote plain-text scrapes if they are denied: when peer TLS is required and the API port
     * offers TLS.
     */
    private Optional<String> remoteMetricsHint(PeerAccess peers) {
        return peers.tls().acceptsPlaintext()
                        || access.tls().isEmpty()
                        || configuration.address().equals(LOOPBACK)
                ? Optional.empty()
                : Optional.of(
                        "remote clients must fetch the metrics over TLS: https://%s:%d/metrics, with a client certificate or a token"
                                .formatted(
                                        configuration.address(),
                                        configuration.ports().json()));
    }

    private static Optional<String> notReady(NodeState state) {
        return state.ready() ? Optional.empty() : Optional.of(state.notReadyReason());
    }

    /** Returns the listening addresses of each port. */
    @Override
    public String toString() {
        return "json=%s http=%s"
                .formatted(
                        open.getFirst().listening(),
                        open.stream()
                                .skip(1)
                                .flatMap(pages -> pages.listening().stream())
                                .toList());
    }

    @Override
    public void close() {
        local.ifPresent(LocalApi::close);
        open.forEach(HttpEndpoint::close);
    }
}
