package io.quorumlb.client;

import io.quorumlb.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The node on this host. Any user who can open its unix socket is an administrator and needs no certificate. The node
 * lists the other nodes' endpoints in a file next to the socket, for failover while it is down.
 *
 * @param socket the path of the node's API socket
 */
public record LocalNode(Path socket) {
    /** The default path of the API socket. */
    public static final String SOCKET = "/run/quorumlb/api.sock";

    /** The node at the default path. */
    public static final LocalNode DEFAULT = new LocalNode(Path.of(SOCKET));

    private static final String OTHERS_SUFFIX = ".others";
    private static final int BYTES_MAX = 64 << 10;

    /** Returns true if the socket exists and this user may open it. Does not check that the node is listening. */
    public boolean reachable() {
        return Files.isWritable(socket);
    }

    /** Returns the socket followed by the other nodes' endpoints. */
    public List<Endpoint> endpoints() {
        List<Endpoint> endpoints = new ArrayList<>();
        endpoints.add(Endpoint.local(socket));
        Path others = socket.resolveSibling(socket.getFileName() + OTHERS_SUFFIX);
        if (Files.isReadable(others)) {
            try {
                String text = TextFile.read(others, BYTES_MAX).strip();
                if (!text.isEmpty()) {
                    endpoints.addAll(Endpoint.parseAll(text.replace('\n', ',')));
                }
            } catch (IOException | IllegalArgumentException _) {
                // The other endpoints are only needed for failover.
            }
        }
        return Collections.unmodifiableList(endpoints);
    }
}
