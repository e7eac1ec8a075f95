package io.quorumlb.node.webhook;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real HTTP receiver on loopback. */
public final class LoopbackReceiver implements AutoCloseable {
    /** A request, and the status of its response. */
    public record Received(String target, Headers headers, String body, int status) {
        public JsonNode data() {
            return new JsonMapper().readTree(body).path("data");
        }
    }

    /** The status of the next responses. */
    public volatile int status = 204;

    private final BlockingQueue<Received> requests = new LinkedBlockingQueue<>();
    private final HttpServer server;

    private LoopbackReceiver(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                var request = new Received(
                        exchange.getRequestURI().toString(),
                        exchange.getRequestHeaders(),
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                        status);
                requests.add(request);
                exchange.getResponseHeaders().add("Location", "/elsewhere");
                exchange.sendResponseHeaders(request.status(), -1);
            }
        });
        server.start();
    }

    public static LoopbackReceiver plain() throws IOException {
        return new LoopbackReceiver(HttpServer.create());
    }

    static LoopbackReceiver tls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new LoopbackReceiver(server);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Waits for the next request. */
    public Received next() throws InterruptedException {
        return Objects.requireNonNull(requests.poll(100, TimeUnit.SECONDS), "no request arrived");
    }

    int waiting() {
        return requests.size();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
