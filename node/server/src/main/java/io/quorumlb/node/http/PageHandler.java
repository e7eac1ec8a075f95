package io.quorumlb.node.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Serves the metrics, health and readiness pages. The metrics are rendered at most once a second. */
final class PageHandler implements Function<Request, Response> {
    private static final long FRESH_NANOS = 1_000_000_000L;
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final int GZIP_BUFFER_BYTES = 64 << 10;

    /** The coding, unless its weight is 0. */
    private static final Pattern GZIP = Pattern.compile("(?i)\\bgzip\\b(?! *; *q=0[.0]* *(,|$))");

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

    /** Prometheus accepts gzip, which leaves a twentieth of a large page. */
    private static Response encode(Request request, String page) {
        if (request.header("Accept-Encoding").filter(GZIP.asPredicate()).isEmpty()) {
            return Response.text(OK, PROMETHEUS_TEXT, page);
        }
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed, GZIP_BUFFER_BYTES) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            gzip.write(page.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Response.of(OK, PROMETHEUS_TEXT, compressed.toByteArray()).with("Content-Encoding", "gzip");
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
                        .orElseGet(() -> encode(request, metrics()));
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
