package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves {@code GET /metrics} to authenticated callers on the API port. */
public final class AuthenticatedMetrics implements Function<Request, Response> {
    private static final String PATH = "/metrics";
    private static final int UNAUTHORIZED = 401;

    private final Function<Request, Optional<String>> rejection;
    private final PageHandler pages;
    private final Function<Request, Response> next;

    /**
     * Creates the handler.
     *
     * @param metrics supplies all metrics in the Prometheus text format 0.0.4
     * @param rejection returns the reason for rejecting a request; empty if the caller is authenticated
     * @param next handles all other requests
     */
    public AuthenticatedMetrics(
            Supplier<String> metrics, Function<Request, Optional<String>> rejection, Function<Request, Response> next) {
        this.rejection = rejection;
        this.pages = new PageHandler(new Pages(metrics, Optional::empty), System::nanoTime);
        this.next = next;
    }

    @Override
    public Response apply(Request request) {
        if (!request.path().equals(PATH)) {
            return next.apply(request);
        }
        return rejection
                .apply(request)
                .map(reason -> Response.line(UNAUTHORIZED, reason).with("WWW-Authenticate", "Bearer"))
                .orElseGet(() -> pages.apply(request));
    }
}
