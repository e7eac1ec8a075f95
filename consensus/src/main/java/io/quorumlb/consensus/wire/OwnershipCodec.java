package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.AssignVips;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.NodeLinks;
import io.quorumlb.proto.v1.SegmentLink;
import io.quorumlb.proto.v1.SetNodeLinks;
import io.quorumlb.proto.v1.SnapshotVipOwner;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the committed VIP owners and node links, and the commands that change them. */
public final class OwnershipCodec {
    private OwnershipCodec() {}

    static void toWire(Ownership ownership, ClusterSnapshot.Builder message) {
        ownership
                .vips()
                .forEach((vip, owner) -> message.addVipOwners(SnapshotVipOwner.newBuilder()
                        .setAddress(vip.toString())
                        .setOwner(owner.node().value())
                        .setRevision(owner.revision())
                        .setPreviousOwner(
                                owner.previousOwner().map(NodeId::value).orElse(""))));
        message.setLastVipRevision(ownership.lastRevision()).addAllNodeLinks(nodeLinks(ownership.links()));
    }

    static Ownership fromWire(ClusterSnapshot message) {
        long lastRevision = WireField.number("snapshot.last_vip_revision", message.getLastVipRevision());
        SortedMap<IpAddress, VipOwner> owners = new TreeMap<>();
        for (SnapshotVipOwner entry : message.getVipOwnersList()) {
            IpAddress vip = WireField.parse("snapshot.vip_owners.address", entry.getAddress(), IpAddress::parse);
            var owner = new VipOwner(
                    WireField.parse("snapshot.vip_owners.owner", entry.getOwner(), NodeId::new),
                    entry.getRevision(),
                    Optional.of(entry.getPreviousOwner())
                            .filter(name -> !name.isEmpty())
                            .map(name -> WireField.parse("snapshot.vip_owners.previous_owner", name, NodeId::new)));
            if (owners.put(vip, owner) != null) {
                throw new IllegalArgumentException("snapshot.vip_owners names %s twice".formatted(vip));
            }
        }
        return new Ownership(owners, lastRevision, nodeLinks("snapshot.node_links", message.getNodeLinksList()));
    }

    static AssignVips toWire(Command.AssignVips command) {
        var message = AssignVips.newBuilder()
                .addAllLost(names(command.lost()))
                .setReason(command.reason())
                .setAtMillis(command.atMillis());
        for (VipAssignment assignment : command.assignments()) {
            var entry = message.addAssignmentsBuilder()
                    .setAddress(assignment.vip().toString())
                    .setOwner(assignment.owner().value());
            assignment.plannedFrom().ifPresent(entry::setPlannedFrom);
        }
        return message.build();
    }

    static Command.AssignVips fromWire(AssignVips message) {
        return new Command.AssignVips(
                message.getAssignmentsList().stream()
                        .map(entry -> new VipAssignment(
                                WireField.parse(
                                        "assign_vips.assignments.address", entry.getAddress(), IpAddress::parse),
                                WireField.parse("assign_vips.assignments.owner", entry.getOwner(), NodeId::new),
                                entry.hasPlannedFrom()
                                        ? OptionalLong.of(entry.getPlannedFrom())
                                        : OptionalLong.empty()))
                        .toList(),
                new TreeSet<>(nodes("assign_vips.lost", message.getLostList())),
                message.getReason(),
                message.getAtMillis());
    }

    static SetNodeLinks toWire(Command.SetNodeLinks command) {
        return SetNodeLinks.newBuilder().addAllNodes(nodeLinks(command.links())).build();
    }

    static Command.SetNodeLinks fromWire(SetNodeLinks message) {
        return new Command.SetNodeLinks(nodeLinks("set_node_links.nodes", message.getNodesList()));
    }

    /** Returns one node's links as messages. */
    public static List<SegmentLink> links(SortedMap<String, NodeLink> links) {
        return links.entrySet().stream()
                .map(link -> SegmentLink.newBuilder()
                        .setSegment(link.getKey())
                        .setMac(link.getValue().mac().toString())
                        .setShared(link.getValue().shared())
                        .build())
                .toList();
    }

    /**
     * Returns one node's links by segment name.
     *
     * @throws IllegalArgumentException naming the field and its value
     */
    public static SortedMap<String, NodeLink> links(String field, List<SegmentLink> messages) {
        SortedMap<String, NodeLink> links = new TreeMap<>();
        for (SegmentLink message : messages) {
            var link = new NodeLink(
                    WireField.parse(field + ".mac", message.getMac(), MacAddress::parse), message.getShared());
            if (links.put(message.getSegment(), link) != null) {
                throw new IllegalArgumentException("%s names segment %s twice".formatted(field, message.getSegment()));
            }
        }
        return links;
    }

    private static List<NodeLinks> nodeLinks(SortedMap<NodeId, SortedMap<String, NodeLink>> links) {
        return links.entrySet().stream()
                .map(node -> NodeLinks.newBuilder()
                        .setNode(node.getKey().value())
                        .addAllLinks(links(node.getValue()))
                        .build())
                .toList();
    }

    private static SortedMap<NodeId, SortedMap<String, NodeLink>> nodeLinks(String field, List<NodeLinks> messages) {
        SortedMap<NodeId, SortedMap<String, NodeLink>> links = new TreeMap<>();
        for (NodeLinks message : messages) {
            NodeId node = WireField.parse(field + ".node", message.getNode(), NodeId::new);
            if (links.put(node, links(field + ".links", message.getLinksList())) != null) {
                throw new IllegalArgumentException("%s names node %s twice".formatted(field, node));
            }
        }
        return links;
    }

    private static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    private static List<NodeId> nodes(String field, List<String> names) {
        return names.stream()
                .map(name -> WireField.parse(field, name, NodeId::new))
                .toList();
    }
}
