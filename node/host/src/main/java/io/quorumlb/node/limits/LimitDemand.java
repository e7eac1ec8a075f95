package io.quorumlb.node.limits;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The parts of the configuration that take room in the kernel.
 *
 * @param neighbours the addresses of the members, routers and nodes on this node's links
 * @param served the VIPs, gateway and source addresses, each once
 * @param redirected those of them that have tc filters
 */
public record LimitDemand(List<IpAddress> neighbours, List<IpAddress> served, List<IpAddress> redirected) {
    public LimitDemand {
        neighbours = List.copyOf(neighbours);
        served = List.copyOf(served);
        redirected = List.copyOf(redirected);
    }

    long neighbours(IpFamily family) {
        return count(neighbours, family);
    }

    /** Returns an upper bound of the solicited-node multicast groups. */
    long groups() {
        return count(served, IpFamily.IPV6);
    }

    /** Returns the filters in the fullest bucket of a tc hash table. An address's last byte selects its bucket. */
    long fullestBucket() {
        return redirected.stream()
                .map(IpAddress::bytes)
                .collect(Collectors.groupingBy(
                        bytes -> Map.entry(bytes.length, bytes[bytes.length - 1]), Collectors.counting()))
                .values()
                .stream()
                .reduce(0L, Math::max);
    }

    private static long count(List<IpAddress> addresses, IpFamily family) {
        return addresses.stream().filter(address -> address.family() == family).count();
    }
}
