package io.quorumlb.kube.runtime;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Serves {@code /healthz}, {@code /readyz} and {@code /metrics}. */
public final class HealthServer implements AutoCloseable {
    private final HttpServer server;

    /** Starts listening. */
    public HealthServer(InetSocketAddress address, Controller controller) throws IOException {
        server = HttpServer.create(address, 0);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", exchange -> {
            try (exchange) {
                switch (exchange.getRequestURI().getPath()) {
                    case "/healthz" -> check(exchange, controller.livenessProblem());
                    case "/readyz" -> check(exchange, controller.readinessProblem());
                    case "/metrics" -> respond(exchange, 200, controller.renderMetrics());
                    default -> respond(exchange, 404, "not found: use /healthz, /readyz or /metrics\n");
                }
            }
        });
        server.start();
    }

    private static void check(HttpExchange exchange, Optional<String> problem) throws IOException {
        respond(exchange, problem.isEmpty() ? 200 : 503, problem.orElse("ok") + "\n");
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
