package io.quorumlb.node.core.takeover.state;

import io.quorumlb.net.IpAddress;
import java.util.List;

/**
 * The echo requests of one round and segment that compete for the router's rate limit on equal terms: each address gets
 * the same number, and their order is shuffled.
 *
 * @param controls this node's gateway addresses, at least one; a reply shows that the router has passed a request
 * @param suspects one address of each silent owner
 * @param copies the number of requests to each address
 */
public record EchoTrial(List<IpAddress> controls, List<IpAddress> suspects, int copies) {

    public EchoTrial {
        controls = List.copyOf(controls);
        suspects = List.copyOf(suspects);
    }
}
