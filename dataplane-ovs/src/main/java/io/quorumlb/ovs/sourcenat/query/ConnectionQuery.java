package io.quorumlb.ovs.sourcenat.query;

import io.quorumlb.net.ConnectionFilter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request for one page of the open connections in a node's switch. An {@linkplain ConnectionFilter#isExact exact}
 * filter also finds handshakes and recently closed connections.
 *
 * @param after the last connection of the previous page
 * @param limit the size of the page, 0..{@value #LIMIT_MAX}
 * @param stamping true to give every matching connection a stamp now, so that a reset can name them
 */
public record ConnectionQuery(
        ConnectionFilter filter, Optional<ListedConnection.Key> after, int limit, boolean stamping) {
    /** One more than the largest page, which shows whether another follows. */
    public static final int LIMIT_MAX = 10_001;

    /** The time after which a node abandons a query. */
    public static final Duration TIME_MAX = Duration.ofSeconds(20);

    /**
     * A node's response.
     *
     * @param page in the order of the keys
     * @param lasting the number of open copied connections that match, on all pages
     * @param young the same for those without a copy
     * @param stamp no matching connection has a later stamp; empty for a node without source NAT
     */
    public record Result(List<ListedConnection> page, long lasting, long young, OptionalInt stamp) {
        /** The response of a node without source NAT. */
        public static final Result NONE = new Result(List.of(), 0, 0, OptionalInt.empty());

        public Result {
            page = List.copyOf(page);
        }
    }

    /** Checks the limit. */
    public ConnectionQuery {
        if (limit < 0 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "limit %s is outside 0..%d".formatted(Integer.toUnsignedString(limit), LIMIT_MAX));
        }
    }
}
