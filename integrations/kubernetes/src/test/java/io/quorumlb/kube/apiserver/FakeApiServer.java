package io.quorumlb.kube.apiserver;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeListBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** An API server on loopback with one Lease and some Nodes. It accepts watches, and sends no change on them. */
final class FakeApiServer implements AutoCloseable {
    private static final KubernetesSerialization JSON = new KubernetesSerialization();

    final KubernetesClient client;
    volatile boolean failing;

    private final HttpServer server;
    private final SortedMap<String, Node> nodes = new TreeMap<>();
    private Optional<Lease> lease = Optional.empty();
    private int version = 1;
    private int lists;

    FakeApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        Config config = Config.empty();
        config.setMasterUrl("http://127.0.0.1:%d/".formatted(server.getAddress().getPort()));
        config.setRequestRetryBackoffLimit(0);
        config.setRequestTimeout(120_000);
        client = new KubernetesClientBuilder().withConfig(config).build();
    }

    synchronized void putNode(String name) {
        nodes.put(
                name,
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withResourceVersion(Integer.toString(++version))
                        .endMetadata()
                        .build());
    }

    synchronized void deleteNode(String name) {
        version++;
        nodes.remove(name);
    }

    synchronized int lists() {
        return lists;
    }

    synchronized Lease lease() {
        return lease.orElseThrow();
    }

    synchronized void putLease(Lease next) {
        next.getMetadata().setResourceVersion(Integer.toString(++version));
        lease = Optional.of(next);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        if (failing) {
            fail(exchange, 500);
        } else if (exchange.getRequestURI().getPath().contains("/leases")) {
            handleLease(exchange);
        } else if (!String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true")) {
            lists++;
            var list = new NodeListBuilder()
                    .withNewMetadata()
                    .withResourceVersion(Integer.toString(version))
                    .endMetadata()
                    .withItems(List.copyOf(nodes.values()));
            respond(exchange, 200, list.build());
        } else if (exchange.getRequestHeaders().containsKey("Sec-WebSocket-Key")) {
            // The client falls back to a streamed response.
            fail(exchange, 200);
        } else {
            exchange.sendResponseHeaders(200, 0);
            // The client counts a streamed watch as open after its first event.
            String bookmark = """
                    {"type": "BOOKMARK", "object": {"apiVersion": "v1", "kind": "Node", "metadata": {"resourceVersion": "%d"}}}
                    """.formatted(version);
            exchange.getResponseBody().write(bookmark.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
        }
    }

    private void handleLease(HttpExchange exchange) throws IOException {
        if (!exchange.getRequestMethod().equals("GET")) {
            Lease next = JSON.unmarshal(exchange.getRequestBody(), Lease.class);
            Optional<String> current = lease.map(old -> old.getMetadata().getResourceVersion());
            if (!current.equals(Optional.ofNullable(next.getMetadata().getResourceVersion()))) {
                fail(exchange, 409);
                return;
            }
            // A merge patch keeps the fields that it omits.
            lease.ifPresent(old -> next.getSpec()
                    .setHolderIdentity(Objects.requireNonNullElse(
                            next.getSpec().getHolderIdentity(), old.getSpec().getHolderIdentity())));
            putLease(next);
        }
        if (lease.isPresent()) {
            respond(exchange, 200, lease.get());
        } else {
            fail(exchange, 404);
        }
    }

    private static void fail(HttpExchange exchange, int code) throws IOException {
        respond(exchange, code, new StatusBuilder().withCode(code).build());
    }

    private static void respond(HttpExchange exchange, int code, Object body) throws IOException {
        try (exchange) {
            byte[] bytes = JSON.asJson(body).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        client.close();
        server.stop(0);
    }
}
