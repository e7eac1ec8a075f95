package io.quorumlb.ovs.hash;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The fixed set of test packets used to compare the hashes of switches. It covers TCP and UDP in both address families.
 */
public final class Corpus {
    /** Number of tuples in a node's fingerprint. */
    public static final int FINGERPRINT_TUPLES = 1_200;

    /** Slot count used for the fingerprint. */
    public static final int SLOTS = 65_536;

    /** Salt of the datapath hash in the fingerprint. */
    public static final int DATAPATH_BASIS = 1;

    private static final int BASES = 65_535;

    private static final long GOLDEN_GAMMA = 0x9e37_79b9_7f4a_7c15L;

    private Corpus() {}

    /** Returns the first tuples of the corpus, split evenly among TCP and UDP in both families. */
    public static List<Tuple> tuples(int count) {
        List<Tuple> tuples = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            tuples.add(tuple(index));
        }
        return Collections.unmodifiableList(tuples);
    }

    /** Returns the salt of the flow table hash for the tuple at this index. */
    public static int tableBasis(int index) {
        return 1 + index % BASES;
    }

    private static Tuple tuple(int index) {
        long source = splitMix64(4L * index);
        long destination = splitMix64(4L * index + 1);
        long ports = splitMix64(4L * index + 2);
        long low = splitMix64(4L * index + 3);
        boolean isIpv6 = (index & 1) != 0;
        int protocol = (index & 2) != 0 ? Tuple.UDP : Tuple.TCP;
        return new Tuple(
                isIpv6 ? ipv6(source, low) : ipv4(source),
                isIpv6 ? ipv6(destination, Long.rotateLeft(low, 17)) : ipv4(destination),
                protocol,
                1 + (int) (ports >>> 48) % 65_535,
                1 + (int) (ports >>> 16 & 0xffff) % 65_535);
    }

    /** Unicast addresses: 16.0.0.0 to 127.255.255.255. */
    private static IpAddress ipv4(long bits) {
        return new Ipv4Address((int) (0x1000_0000 + (bits >>> 33) % 0x7000_0000L));
    }

    private static IpAddress ipv6(long high, long low) {
        return new Ipv6Address(0x2000_0000_0000_0000L | high >>> 3, low);
    }

    /** Returns the n-th output of Steele, Lea and Flood's SplitMix64. */
    private static long splitMix64(long n) {
        long z = (n + 1) * GOLDEN_GAMMA;
        z = (z ^ (z >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return z ^ (z >>> 31);
    }
}
