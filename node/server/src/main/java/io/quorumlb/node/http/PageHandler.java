package io.quorumlb.node.http;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Serves the metrics, health and readiness pages. The metrics are rendered at most once a second. */
final class PageHandler implements Function<Request, Response> {
    private static final long FRESH_NANOS = 1_000_000_000L;
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final Pages pages;
    private final LongSupplier nanoTime;
    private final ReentrantLock renderLock = new ReentrantLock();
    private Optional<Rendered> metrics = Optional.empty();

    private record Rendered(String page, long atNanos) {}

    PageHandler(Pages pages, LongSupplier nanoTime) {
        this.pages = pages;
        this.nanoTime = nanoTime;
    }

    private String metrics() {
        renderLock.lock();
        try {
            if (metrics.filter(cached -> nanoTime.getAsLong() - cached.atNanos() < FRESH_NANOS)
                    .isEmpty()) {
                long now = nanoTime.getAsLong();
                metrics = Optional.of(new Rendered(pages.metrics().get(), now));
            }
            return metrics.get().page();
        } finally {
            renderLock.unlock();
        }
    }

    @Override
    public Response apply(Request request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Response.line(METHOD_NOT_ALLOWED, "only GET and HEAD are allowed")
                    .with("Allow", "GET, HEAD");
        }
        return switch (request.path()) {
            case "/metrics" ->
                pages.metricsHint()
                        .map(where -> Response.line(FORBIDDEN, where))
                        .orElseGet(() -> Response.text(OK, PROMETHEUS_TEXT, metrics()));
            case "/healthz" -> Response.line(OK, "alive");
            case "/readyz" ->
                pages.notReady()
                        .get()
                        .map(reason -> Response.line(UNAVAILABLE, "not ready: " + reason))
                        .orElseGet(() -> Response.line(OK, "ready"));
            default -> Response.line(NOT_FOUND, "not found; available: /metrics, /healthz, /readyz");
        };
    }
}
