package io.quorumlb.linux;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A route of the kernel's main table.
 *
 * @param interfaceName where it leads out
 * @param destination network; of length 0 for the default route
 * @param gateway next hop; empty if the network is the interface's own
 * @param metric the lowest of several for one network is used
 */
public record Route(String interfaceName, InterfacePrefix destination, Optional<IpAddress> gateway, int metric) {
    private static final Pattern TEXT = Pattern.compile("(\\S+) via (\\S+) metric ([0-9]{1,10})");

    /** Returns the route of an interface that {@link #text()} has written; empty if it has not. */
    public static Optional<Route> parse(String interfaceName, String text) {
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Route(
                interfaceName,
                InterfacePrefix.parse(matcher.group(1)),
                Optional.of(IpAddress.parse(matcher.group(2))),
                Integer.parseUnsignedInt(matcher.group(3))));
    }

    /** Returns {@code 10.0.0.0/8 via 192.0.2.1 metric 0}, for a route with a gateway. */
    public String text() {
        return "%s via %s metric %s".formatted(destination, gateway.orElseThrow(), Integer.toUnsignedString(metric));
    }
}
