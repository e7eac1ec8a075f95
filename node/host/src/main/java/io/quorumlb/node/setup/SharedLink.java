package io.quorumlb.node.setup;

import io.quorumlb.linux.redirect.SharedInterface;
import java.util.Locale;

/**
 * The desired attachment of the node to a network through an interface that the host keeps.
 *
 * @param name {@code uplink} or a segment name
 * @param interfaceName the host's interface
 */
public record SharedLink(String name, String interfaceName) {
    /** An interface name has at most 15 characters, and the prefix takes five. */
    private static final int SUFFIX_MAX = 10;

    /** Returns the name of the veth end that is a port of the bridge. */
    public String switchEnd() {
        return "qlbs-" + suffix();
    }

    /** Returns the name of the veth end to which the tc filters redirect. */
    public String hostEnd() {
        return "qlbh-" + suffix();
    }

    /** Returns the interface together with its veth pair. */
    public SharedInterface device() {
        return new SharedInterface(interfaceName, hostEnd(), switchEnd());
    }

    private String suffix() {
        return name.length() <= SUFFIX_MAX
                ? name
                : name.substring(0, 4) + String.format(Locale.ROOT, "_%05x", name.hashCode() & 0xfffff);
    }
}
