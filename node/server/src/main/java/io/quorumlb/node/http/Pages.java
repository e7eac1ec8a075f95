package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the HTTP port answers; asked at each request, from any thread.
 *
 * @param metrics all meters in Prometheus' text format 0.0.4
 * @param elsewhere where to get the metrics instead, for people; empty if here
 * @param notReady why the node takes no traffic, for people; empty if it does
 */
public record Pages(Supplier<String> metrics, Optional<String> elsewhere, Supplier<Optional<String>> notReady) {
    /** Makes pages that everybody gets here. */
    public Pages(Supplier<String> metrics, Supplier<Optional<String>> notReady) {
        this(metrics, Optional.empty(), notReady);
    }
}
