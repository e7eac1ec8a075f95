package io.quorumlb.node.setup;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.MacAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The desired attachment of the node to one network.
 *
 * @param name {@code uplink} or a segment name
 * @param physical the host's physical interface, which becomes a bridge port
 * @param interfaceName the node's internal port in that network, created by the switch
 * @param addresses the internal port's addresses, at least one
 * @param mac the internal port's MAC address
 */
public record NetworkLink(
        String name, String physical, String interfaceName, SortedSet<InterfacePrefix> addresses, MacAddress mac) {
    private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;

    /** Copies the addresses. */
    public NetworkLink {
        addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
    }

    /**
     * Returns the default MAC address, which is stable and differs for each node and network.
     *
     * @param names the cluster ID, node ID and network name
     */
    public static MacAddress macOf(Collection<String> names) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256")
                    .digest(String.join("/", names).getBytes(StandardCharsets.UTF_8));
            long value = 0;
            for (int i = 0; i < 5; i++) {
                value = value << Byte.SIZE | Byte.toUnsignedLong(digest[i]);
            }
            return new MacAddress(LOCALLY_ADMINISTERED | value);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
