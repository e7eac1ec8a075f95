package io.quorumlb.node.http;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Serves the metrics, health and readiness pages. The metrics are rendered at most once a second. */
final class PageHandler implements Function<Request, Answer> {
    private static final long FRESH_NANOS = 1_000_000_000L;
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final Pages pages;
    private final LongSupplier nanoTime;
    private final ReentrantLock making = new ReentrantLock();
    private Optional<Made> metrics = Optional.empty();

    private record Made(String page, long atNanos) {}

    PageHandler(Pages pages, LongSupplier nanoTime) {
        this.pages = pages;
        this.nanoTime = nanoTime;
    }

    private String metrics() {
        making.lock();
        try {
            if (metrics.filter(made -> nanoTime.getAsLong() - made.atNanos() < FRESH_NANOS)
                    .isEmpty()) {
                long now = nanoTime.getAsLong();
                metrics = Optional.of(new Made(pages.metrics().get(), now));
            }
            return metrics.get().page();
        } finally {
            making.unlock();
        }
    }

    @Override
    public Answer apply(Request request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Answer.line(METHOD_NOT_ALLOWED, "only GET and HEAD are allowed")
                    .with("Allow", "GET, HEAD");
        }
        return switch (request.path()) {
            case "/metrics" ->
                pages.elsewhere()
                        .map(where -> Answer.line(FORBIDDEN, where))
                        .orElseGet(() -> Answer.text(OK, PROMETHEUS_TEXT, metrics()));
            case "/healthz" -> Answer.line(OK, "alive");
            case "/readyz" ->
                pages.notReady()
                        .get()
                        .map(reason -> Answer.line(UNAVAILABLE, "not ready: " + reason))
                        .orElseGet(() -> Answer.line(OK, "ready"));
            default -> Answer.line(NOT_FOUND, "not found; available: /metrics, /healthz, /readyz");
        };
    }
}
