package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.ovs.flow.SwitchPort;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32;

/**
 * The paths of the health checks that go to a VIP at a member's MAC address.
 *
 * @param port the internal port of the {@link ProbeNetwork}
 * @param paths one for each member host and VIP
 * @param peerGateways the other nodes' own gateway addresses, from which they probe, each with its node's MAC address
 */
public record VipProbes(SwitchPort port, SortedSet<Path> paths, SortedMap<IpAddress, MacAddress> peerGateways) {
    public VipProbes {
        paths = Collections.unmodifiableSortedSet(new TreeSet<>(paths));
        peerGateways = Collections.unmodifiableSortedMap(new TreeMap<>(peerGateways));
    }

    /**
     * The path to one VIP on one host. Members that share a MAC address share the path, because their replies are
     * indistinguishable.
     *
     * @param segment the name of the member's segment
     * @param member the member's MAC address
     * @param vip the destination address on the wire
     * @param source the source address on the wire; one of this node's in the segment
     */
    public record Path(String segment, MacAddress member, IpAddress vip, IpAddress source) implements Comparable<Path> {
        private static final Comparator<Path> ORDER = Comparator.comparing(Path::segment)
                .thenComparingLong(path -> path.member.value())
                .thenComparing(Path::vip)
                .thenComparing(Path::source);

        @Override
        public int compareTo(Path other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * Returns the stand-in address of each path. It is a hash of the member's MAC address and the VIP, so it survives a
     * restart and other changes, and a peer that relays a reply computes the same one.
     */
    public SortedMap<Path, IpAddress> standIns() {
        SortedMap<Path, IpAddress> standIns = new TreeMap<>();
        SortedSet<IpAddress> taken = new TreeSet<>();
        for (Path path : paths.stream().limit(ProbeNetwork.STAND_INS).toList()) {
            var hash = new CRC32();
            hash.update(
                    ByteBuffer.allocate(Long.BYTES).putLong(path.member.value()).array());
            hash.update(path.vip.bytes());
            int number = (int) (hash.getValue() % ProbeNetwork.STAND_INS);
            while (!taken.add(ProbeNetwork.standIn(path.vip.family(), number))) {
                number++;
            }
            standIns.put(path, ProbeNetwork.standIn(path.vip.family(), number));
        }
        return standIns;
    }
}
