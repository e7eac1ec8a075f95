package io.quorumlb.ovs.pipeline.intent;

import java.util.Comparator;
import java.util.List;

/**
 * The parts of an intent that follow from the node's links, whatever they serve.
 *
 * @param vlanAware whether the switch removes priority tags and drops the frames of other VLANs; the released flows
 *     ignore tags
 * @param idle the dedicated ports whose segment does not exist yet. They carry only the node's local traffic, so that
 *     it can probe the addresses of a new segment
 * @param routes the routes that replies take instead of the next hop, sorted by port and prefix
 */
public record Links(boolean vlanAware, List<Port> idle, List<ClientRoute> routes) {
    /** Adds nothing to the released flows. */
    public static final Links NONE = new Links(false, List.of(), List.of());

    public Links {
        idle = List.copyOf(idle);
        routes = routes.stream()
                .sorted(Comparator.comparingInt(ClientRoute::port).thenComparing(ClientRoute::prefix))
                .toList();
    }
}
