package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Our nftables table, which drops everything that the guarded interfaces receive before it reaches the kernel's network
 * stack. Packet sockets still see the frames. {@code nft list table netdev quorumlb_guard} shows the table.
 */
public final class IngressGuard {
    private static final NftTable TABLE = new NftTable("quorumlb_guard");
    private static final int HOOK_PRIORITY = -500;

    private IngressGuard() {}

    /**
     * Atomically replaces the table so that it guards exactly these interfaces.
     *
     * @throws LinuxException if an interface does not exist, or the kernel rejects the request
     */
    public static void load(Collection<String> interfaces) throws LinuxException {
        TABLE.load(
                List.of(new NftChain("ingress", new TreeSet<>(interfaces), HOOK_PRIORITY, NftChain.DROP, List.of())),
                "loading the ingress guard of " + String.join(", ", interfaces));
    }

    /**
     * Returns whether the table exists; false on a kernel without nftables.
     *
     * @throws LinuxException if the kernel rejects the query
     */
    public static boolean isLoaded() throws LinuxException {
        return TABLE.exists();
    }

    /** Removes the table if it exists. */
    public static void remove() throws LinuxException {
        TABLE.remove();
    }
}
