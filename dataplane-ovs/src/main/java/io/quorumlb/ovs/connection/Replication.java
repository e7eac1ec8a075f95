package io.quorumlb.ovs.connection;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Tunnel;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a switch exchanges copies of connections with the other nodes.
 *
 * @param tag the cluster's random tag, without which a copy is not accepted
 * @param receivers one path to each other node
 * @param senders every path on which copies are accepted; a node may have several
 * @param filling true while the table lacks entries that a peer is about to supply. The switch then drops the packets
 *     of unknown connections instead of guessing their member
 * @param crowded true while Linux's conntrack table is running out of room. The kernel datapath then creates only
 *     entries that Linux may evict, so that the host can still open connections
 */
public record Replication(long tag, List<Peer> receivers, List<Peer> senders, boolean filling, boolean crowded) {
    public Replication {
        receivers = List.copyOf(receivers);
        senders = List.copyOf(senders);
    }

    /** Creates the replication of a node with room in its conntrack table. */
    public Replication(long tag, List<Peer> receivers, List<Peer> senders, boolean filling) {
        this(tag, receivers, senders, filling, false);
    }

    /**
     * A path to another node.
     *
     * @param port the OpenFlow port towards the link
     * @param local this node's MAC address on the link
     * @param remote the other node's MAC address on the link
     * @param tunnel present if the link is routed. The frames that come out of it continue as if from the link
     */
    public record Peer(int port, MacAddress local, MacAddress remote, Optional<PeerTunnel> tunnel) {
        /** Creates a path on a common link. */
        public Peer(int port, MacAddress local, MacAddress remote) {
            this(port, local, remote, Optional.empty());
        }

        /** Returns the actions that address a frame to the node and send it. */
        public List<Action> send() {
            return Stream.concat(
                            Stream.of(
                                    new Action.SetField(Field.ETH_SRC, local.value()),
                                    new Action.SetField(Field.ETH_DST, remote.value())),
                            output().stream())
                    .toList();
        }

        /** Returns the actions that send a frame which has both MAC addresses already. */
        public List<Action> output() {
            return tunnel.<List<Action>>map(through -> List.of(
                            new Action.SetField(Field.ETH_DST, Tunnel.PEER_MAC.value()),
                            new Action.SetField(
                                    Field.TUN_DST,
                                    Integer.toUnsignedLong(((Ipv4Address) through.destination()).bits())),
                            new Action.SetField(Field.TUN_ID, through.key()),
                            new Action.Output(through.port())))
                    .orElseGet(() -> List.of(new Action.Output(port)));
        }
    }

    /** Returns this replication with another fill state. */
    public Replication withFilling(boolean other) {
        return new Replication(tag, receivers, senders, other, crowded);
    }

    /** Omits the tag, which must not reach a log. */
    @Override
    public String toString() {
        return "Replication[receivers=%s, senders=%s, filling=%b, crowded=%b]"
                .formatted(receivers, senders, filling, crowded);
    }
}
