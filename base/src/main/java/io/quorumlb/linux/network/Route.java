package io.quorumlb.linux.network;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A route in the kernel's main table.
 *
 * @param interfaceName output interface
 * @param destination destination prefix; length 0 for the default route
 * @param gateway next hop; empty for a directly connected network
 * @param metric among routes to one prefix, the lowest metric wins
 */
public record Route(String interfaceName, InterfacePrefix destination, Optional<IpAddress> gateway, int metric) {
    private static final Pattern TEXT = Pattern.compile("(\\S+) via (\\S+) metric ([0-9]{1,10})");

    /** Parses the output of {@link #text()}; empty if the text has another form. */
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

    /** Formats a route that has a gateway, for example {@code 10.0.0.0/8 via 192.0.2.1 metric 0}. */
    public String text() {
        return "%s via %s metric %s".formatted(destination, gateway.orElseThrow(), Integer.toUnsignedString(metric));
    }
}
