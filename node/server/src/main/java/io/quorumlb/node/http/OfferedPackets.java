package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves {@code GET /join/NAME} without authentication. An offer is useless without its token. */
public final class OfferedPackets implements Function<Request, Answer> {
    private static final String PATH = "/join/";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final BiFunction<String, Request, Optional<byte[]>> packets;
    private final Function<Request, Answer> others;

    /**
     * Creates the handler.
     *
     * @param packets returns the offer with the given name for a request
     * @param others handles all other requests
     */
    public OfferedPackets(BiFunction<String, Request, Optional<byte[]>> packets, Function<Request, Answer> others) {
        this.packets = packets;
        this.others = others;
    }

    @Override
    public Answer apply(Request request) {
        if (!request.path().startsWith(PATH)) {
            return others.apply(request);
        }
        return packets.apply(request.path().substring(PATH.length()), request)
                .map(locked -> Answer.of(OK, "application/octet-stream", locked))
                .orElseGet(() -> Answer.line(NOT_FOUND, "unknown or expired join offer"));
    }
}
