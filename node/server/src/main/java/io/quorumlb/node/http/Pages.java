package io.quorumlb.node.http;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The content of the metrics and health port. The suppliers are called per request, from any thread.
 *
 * @param metrics supplies all metrics in the Prometheus text format 0.0.4
 * @param metricsHint if present, metrics are denied here and this message says where to get them
 * @param notReady supplies the reason why the node is not forwarding; empty if it is
 */
public record Pages(Supplier<String> metrics, Optional<String> metricsHint, Supplier<Optional<String>> notReady) {
    /** Creates pages whose metrics any client may read. */
    public Pages(Supplier<String> metrics, Supplier<Optional<String>> notReady) {
        this(metrics, Optional.empty(), notReady);
    }
}
