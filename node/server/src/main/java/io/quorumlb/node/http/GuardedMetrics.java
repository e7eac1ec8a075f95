package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves {@code GET /metrics} to authenticated callers on the API port. */
public final class GuardedMetrics implements Function<Request, Answer> {
    private static final String PATH = "/metrics";
    private static final int UNAUTHORIZED = 401;

    private final Function<Request, Optional<String>> refusal;
    private final PageHandler pages;
    private final Function<Request, Answer> others;

    /**
     * Creates the handler.
     *
     * @param metrics supplies all metrics in the Prometheus text format 0.0.4
     * @param refusal returns the reason for rejecting a request; empty if the caller is authenticated
     * @param others handles all other requests
     */
    public GuardedMetrics(
            Supplier<String> metrics, Function<Request, Optional<String>> refusal, Function<Request, Answer> others) {
        this.refusal = refusal;
        this.pages = new PageHandler(new Pages(metrics, Optional::empty), System::nanoTime);
        this.others = others;
    }

    @Override
    public Answer apply(Request request) {
        if (!request.path().equals(PATH)) {
            return others.apply(request);
        }
        return refusal.apply(request)
                .map(reason -> Answer.line(UNAUTHORIZED, reason).with("WWW-Authenticate", "Bearer"))
                .orElseGet(() -> pages.apply(request));
    }
}
