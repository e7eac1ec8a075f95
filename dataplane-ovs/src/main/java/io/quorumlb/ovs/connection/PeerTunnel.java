package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;

/**
 * The VXLAN tunnel to a node that shares no link with this one. It runs between the hosts' own addresses, so it works
 * whatever routes the nodes announce.
 *
 * @param port the OpenFlow port of the switch's VXLAN tunnels
 * @param key the VXLAN network identifier, which a sender outside the cluster has to guess
 * @param local this host's address
 * @param remote the other host's address
 * @param standIn its address on the probe network, for the packets that pass the switch on their way to or from the tunnel
 * @param destination the remote address on the kernel datapath, where the host routes the outer packets; else the stand-in
 */
public record PeerTunnel(
        int port, int key, IpAddress local, IpAddress remote, IpAddress standIn, IpAddress destination) {
    private static final long GOLDEN_RATIO = 0x9e37_79b9_7f4a_7c15L;
    private static final int KEY_BITS = 24;

    /** Returns the key of a cluster with this connection tag. */
    public static int keyOf(long tag) {
        return (int) ((tag * GOLDEN_RATIO) >>> (Long.SIZE - KEY_BITS));
    }

    /** Omits the key, which must not reach a log. */
    @Override
    public String toString() {
        return "PeerTunnel[port=%d, local=%s, remote=%s]".formatted(port, local, remote);
    }
}
