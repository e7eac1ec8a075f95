package io.quorumlb.node.http;

import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves {@code GET /join/NAME} without authentication. An offer is useless without its token. */
public final class JoinOfferHandler implements Function<Request, Response> {
    /** The path of an offer, without its name. */
    public static final String PATH = "/join/";

    /** The request header with the joining host's IPv4 addresses, separated by commas. */
    public static final String ADDRESSES = "Quorumlb-Addresses";

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final BiFunction<String, Request, byte[]> offers;
    private final Function<Request, Response> next;

    /**
     * Creates the handler.
     *
     * @param offers returns the offer with the given name for a request, or throws {@link NoSuchElementException} with the reason why there is none
     * @param next handles all other requests
     */
    public JoinOfferHandler(BiFunction<String, Request, byte[]> offers, Function<Request, Response> next) {
        this.offers = offers;
        this.next = next;
    }

    @Override
    public Response apply(Request request) {
        if (!request.path().startsWith(PATH)) {
            return next.apply(request);
        }
        try {
            byte[] encrypted = offers.apply(request.path().substring(PATH.length()), request);
            return Response.of(OK, "application/octet-stream", encrypted);
        } catch (NoSuchElementException e) {
            return Response.line(NOT_FOUND, String.valueOf(e.getMessage()));
        }
    }
}
