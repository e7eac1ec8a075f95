package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.network.SharedLinkCheck.Status;
import java.util.ArrayList;
import java.util.List;

/** The metrics of the shared links' tc filters. A node without a shared link has none. */
final class SharedLinkMeters {
    private final MultiGauge up;
    private final MultiGauge addresses;

    SharedLinkMeters(MeterRegistry registry) {
        up = MultiGauge.builder("quorumlb.shared.link.up")
                .description("1 while the tc filters connect the shared interface with the switch and can be changed")
                .register(registry);
        addresses = MultiGauge.builder("quorumlb.shared.link.addresses")
                .description(
                        "VIPs, gateway and source addresses of the shared interface, by the state of their tc filters: redirected or missing")
                .register(registry);
    }

    void update(List<Status> links) {
        List<Row<?>> upRows = new ArrayList<>();
        List<Row<?>> addressRows = new ArrayList<>();
        for (Status link : links) {
            Tags tags = Tags.of("interface", link.interfaceName());
            upRows.add(Row.of(tags, link.problem().isEmpty() ? 1 : 0));
            addressRows.add(Row.of(tags.and("state", "redirected"), link.redirected()));
            addressRows.add(Row.of(tags.and("state", "missing"), link.missing()));
        }
        up.register(upRows, true);
        addresses.register(addressRows, true);
    }
}
