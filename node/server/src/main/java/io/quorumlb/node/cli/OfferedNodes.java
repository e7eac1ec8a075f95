package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.JoinOffer;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes of a join offer.
 *
 * @param self the node that the offer is for
 * @param addresses the address of every node
 * @param witnesses those of the nodes that forward nothing
 */
record OfferedNodes(NodeId self, SortedMap<NodeId, Ipv4Address> addresses, SortedSet<NodeId> witnesses) {
    static OfferedNodes of(JoinOffer offer) {
        var nodes = new OfferedNodes(new NodeId(offer.getNode()), new TreeMap<>(), new TreeSet<>());
        for (ClusterNode node : offer.getNodesList()) {
            nodes.addresses.put(new NodeId(node.getId()), Ipv4Address.parse(node.getAddress()));
            if (node.getWitness()) {
                nodes.witnesses.add(new NodeId(node.getId()));
            }
        }
        return nodes;
    }

    boolean isWitness() {
        return witnesses.contains(self);
    }

    Ipv4Address address() throws IOException {
        Ipv4Address address = addresses.get(self);
        if (address == null) {
            throw new IOException("the join offer does not list node " + self);
        }
        return address;
    }

    /** Returns the addresses of the other nodes that forward traffic. */
    List<Ipv4Address> otherForwarders() {
        SortedMap<NodeId, Ipv4Address> others = new TreeMap<>(addresses);
        others.remove(self);
        others.keySet().removeAll(witnesses);
        return List.copyOf(others.values());
    }
}
