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
 * One network that the node is attached to, as its operator wants it.
 *
 * @param name {@code uplink}, or that of a segment
 * @param physical the machine's interface with the cable, which becomes a port of the switch
 * @param interfaceName the node's own interface there, made by the switch
 * @param addresses of the own interface, at least one
 * @param mac of the own interface
 */
public record NetworkLink(
        String name, String physical, String interfaceName, SortedSet<InterfacePrefix> addresses, MacAddress mac) {
    private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;

    /** Copies the addresses. */
    public NetworkLink {
        addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
    }

    /**
     * Returns the MAC address of a node that is given none: always the same one, and another one for each node and network.
     *
     * @param names of cluster, node and network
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
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
