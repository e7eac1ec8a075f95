package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves {@code GET /join/NAME} without authentication. An offer is useless without its token. */
public final class JoinOfferHandler implements Function<Request, Response> {
    private static final String PATH = "/join/";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final BiFunction<String, Request, Optional<byte[]>> offers;
    private final Function<Request, Response> next;

    /**
     * Creates the handler.
     *
     * @param offers returns the offer with the given name for a request
     * @param next handles all other requests
     */
    public JoinOfferHandler(BiFunction<String, Request, Optional<byte[]>> offers, Function<Request, Response> next) {
        this.offers = offers;
        this.next = next;
    }

    @Override
    public Response apply(Request request) {
        if (!request.path().startsWith(PATH)) {
            return next.apply(request);
        }
        return offers.apply(request.path().substring(PATH.length()), request)
                .map(encrypted -> Response.of(OK, "application/octet-stream", encrypted))
                .orElseGet(() -> Response.line(NOT_FOUND, "unknown or expired join offer"));
    }
}
