package io.quorumlb.node.runtime;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.LocalEndpoint;
import io.quorumlb.node.http.Request;
import io.quorumlb.node.http.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the API on a unix socket. Any user who can open the socket is an administrator. A file next to it lists the
 * other nodes, so that {@code lbctl} can fail over when this node is down. If the socket cannot be opened, the node
 * runs without it.
 */
final class LocalApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalApi.class);
    private static final String GROUP = "quorumlb";
    private static final String PEERS_SUFFIX = ".others";

    private final Optional<LocalEndpoint> endpoint;

    private LocalApi(Optional<LocalEndpoint> endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * Opens the configured socket.
     *
     * @param scheme the scheme of the other nodes' JSON ports, http or https
     */
    static LocalApi start(NodeConfiguration configuration, String scheme, Function<Request, Response> handler) {
        return new LocalApi(configuration.socket().flatMap(socket -> open(configuration, socket, scheme, handler)));
    }

    private static Optional<LocalEndpoint> open(
            NodeConfiguration configuration, Path socket, String scheme, Function<Request, Response> handler) {
        try {
            LocalEndpoint opened = LocalEndpoint.start(socket, GROUP, handler, HttpLimits.DEFAULT);
            Files.writeString(
                    socket.resolveSibling(socket.getFileName() + PEERS_SUFFIX), peerEndpoints(configuration, scheme));
            LOG.info("API listening on {} for local administrators", socket);
            return Optional.of(opened);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "cannot open the API socket, so lbctl needs --endpoints on this host: {}; set 'socket' in the configuration to another path or to 'off'",
                    e.getMessage());
            return Optional.empty();
        }
    }

    private static String peerEndpoints(NodeConfiguration configuration, String scheme) {
        return configuration.nodes().entrySet().stream()
                .filter(node -> !node.getKey().equals(configuration.self()))
                .map(node -> "%s://%s:%d\n"
                        .formatted(
                                scheme, node.getValue(), configuration.ports().json()))
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        endpoint.ifPresent(LocalEndpoint::close);
    }
}
