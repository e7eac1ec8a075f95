package io.quorumlb.kube.model;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The options that the reconcile function depends on.
 *
 * @param clusterId marks this controller's objects in quorumlb
 * @param addressPools in the order of allocation
 * @param manualPools names of the pools that serve only Services that request them
 * @param routedSegment the segment whose router leads to Nodes outside all segments; empty selects the first with a router
 * @param proxyHealthPort the port of kube-proxy's health endpoint; empty lets each pool find a check that passes
 * @param drain the time for which a removed Node or a former pool keeps its connections
 */
public record Settings(
        String clusterId,
        List<AddressPool> addressPools,
        List<String> manualPools,
        ForwardingChoice forwarding,
        Optional<String> routedSegment,
        Optional<Integer> proxyHealthPort,
        Duration probeInterval,
        Duration probeTimeout,
        Duration drain) {
    /** Checks the values. The messages name the command line options. */
    public Settings {
        require(
                clusterId.matches("[a-z0-9]([a-z0-9-]{0,14}[a-z0-9])?"),
                "--cluster-id '%s' must be 1..16 characters of a-z, 0-9 and inner hyphens",
                clusterId);
        proxyHealthPort.ifPresent(
                port -> require(port >= 1 && port <= 65_535, "--proxy-health-port %d is outside 1..65535", port));
        require(
                probeInterval.toMillis() >= 200 && probeInterval.toMillis() <= 3_600_000,
                "--probe-interval %dms is outside 200ms..1h",
                probeInterval.toMillis());
        require(
                probeTimeout.toMillis() >= 10 && probeTimeout.compareTo(probeInterval) <= 0,
                "--probe-timeout %dms must be from 10ms to the probe interval, %dms",
                probeTimeout.toMillis(),
                probeInterval.toMillis());
        checkPools(addressPools, manualPools);
    }

    private static void checkPools(List<AddressPool> pools, List<String> manual) {
        SortedSet<String> names = new TreeSet<>();
        pools.forEach(pool -> require(
                names.add(pool.name()),
                "--address-pool '%s' is given twice: separate its ranges with commas",
                pool.name()));
        manual.forEach(name ->
                require(names.contains(name), "--manual-pool '%s' is none of the address pools %s", name, names));
        List<AddressRange> ranges = pools.stream()
                .flatMap(pool -> pool.ranges().stream())
                .sorted(Comparator.comparing(AddressRange::first))
                .toList();
        for (int i = 1; i < ranges.size(); i++) {
            require(
                    !ranges.get(i - 1).contains(ranges.get(i).first()),
                    "--address-pool ranges %s and %s overlap",
                    ranges.get(i - 1),
                    ranges.get(i));
        }
    }

    private static void require(boolean valid, String format, Object... values) {
        if (!valid) {
            throw new IllegalArgumentException(format.formatted(values));
        }
    }
}
