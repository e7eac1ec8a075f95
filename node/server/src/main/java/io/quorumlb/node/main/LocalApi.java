package io.quorumlb.node.main;

import io.quorumlb.node.http.Answer;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.LocalEndpoint;
import io.quorumlb.node.http.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API on a unix socket: whoever may open it administers the node. Beside it a file names the other nodes, for {@code lbctl}
 * when this one is down. A node runs without it where it cannot be opened.
 */
final class LocalApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalApi.class);
    private static final String GROUP = "quorumlb";
    private static final String OTHERS = ".others";

    private final Optional<LocalEndpoint> endpoint;

    private LocalApi(Optional<LocalEndpoint> endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * Opens the socket that the configuration names.
     *
     * @param scheme how other nodes' JSON ports are reached, http or https
     */
    static LocalApi start(NodeConfiguration configuration, String scheme, Function<Request, Answer> answers) {
        return new LocalApi(configuration.socket().flatMap(socket -> open(configuration, socket, scheme, answers)));
    }

    private static Optional<LocalEndpoint> open(
            NodeConfiguration configuration, Path socket, String scheme, Function<Request, Answer> answers) {
        try {
            LocalEndpoint opened = LocalEndpoint.start(socket, GROUP, answers, HttpLimits.USUAL);
            Files.writeString(socket.resolveSibling(socket.getFileName() + OTHERS), others(configuration, scheme));
            LOG.info("the API listens on {} for administrators of this machine", socket);
            return Optional.of(opened);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "lbctl needs an endpoint on this machine, there is no socket for it: {}; 'socket' in the configuration names another, or says 'off'",
                    e.getMessage());
            return Optional.empty();
        }
    }

    private static String others(NodeConfiguration configuration, String scheme) {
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
