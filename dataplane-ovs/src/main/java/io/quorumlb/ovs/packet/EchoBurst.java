package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.List;

/**
 * Echo requests to one host on a link, which show the loss and the largest frame of the path to it.
 *
 * @param source the node's local address, of the target's family
 * @param mac the target's MAC address
 * @param small the number of requests that fill the shortest frame
 * @param sizes the IP packet size of each further request, at most the interface's MTU
 * @param hopLimit the TTL of the requests
 */
public record EchoBurst(
        IpAddress source, IpAddress target, MacAddress mac, int small, List<Integer> sizes, int hopLimit) {
    /** The time that the replies have. */
    public static final Duration TIMEOUT = Duration.ofMillis(300);

    public EchoBurst {
        sizes = List.copyOf(sizes);
    }

    /** Creates a burst with the usual hop limit. */
    public EchoBurst(IpAddress source, IpAddress target, MacAddress mac, int small, List<Integer> sizes) {
        this(source, target, mac, small, sizes, EchoRequest.TTL);
    }

    /** The task that a round of bursts belongs to. The rounds of different tasks may overlap. */
    public enum Purpose {
        LINK_QUALITY,
        LIVENESS
    }

    /**
     * The replies to a burst.
     *
     * @param small the number of small requests that got a reply
     * @param largest the largest of the sizes that got a reply; 0 if none did
     * @param slowest the longest round-trip time of a reply; zero without a reply
     */
    public record Result(EchoBurst burst, int small, int largest, Duration slowest) {}
}
