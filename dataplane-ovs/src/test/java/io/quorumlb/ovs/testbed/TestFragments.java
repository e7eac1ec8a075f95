package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.IpFragment;
import io.quorumlb.ovs.packet.TransportFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;

/** Builds the fragments of a UDP datagram from the client of a {@link FlatNetwork} to its first VIP. */
public final class TestFragments {
    public static final int PORT = 80;

    private TestFragments() {}

    /**
     * Returns the frames in order, addressed to a node. The UDP checksum is not valid.
     *
     * @param id the source port and the packet's ID
     */
    public static List<byte[]> fromClient(IpFamily family, int node, int id, int bytes) {
        byte[] headers = new TransportFrame(
                        FlatFixture.nodeMac(node),
                        FlatFixture.clientMac(),
                        FlatFixture.client(family),
                        FlatFixture.vip(family),
                        Tuple.UDP,
                        id,
                        PORT)
                .bytes();
        byte[] whole = new byte[headers.length + bytes];
        new Random(id).nextBytes(whole);
        ByteBuffer frame = ByteBuffer.wrap(whole).put(headers);
        if (family == IpFamily.IPV4) {
            frame.putShort(18, (short) id);
        }
        return IpFragment.split(whole, id);
    }
}
