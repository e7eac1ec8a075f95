package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.FoundCluster;
import io.quorumlb.proto.v1.NodeMaintenance;
import io.quorumlb.proto.v1.SetClusterPorts;
import io.quorumlb.proto.v1.SetMaintenance;
import io.quorumlb.proto.v1.SetNode;
import io.quorumlb.proto.v1.SnapshotOutOfService;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts the committed node state and the membership commands. */
public final class NodesCodec {
    private NodesCodec() {}

    static void toWire(ClusterNodes nodes, ClusterSnapshot.Builder message) {
        nodes.members().values().forEach(node -> message.addNodes(toWire(node)));
        message.addAllOutOfService(reasons(nodes.outOfService()));
        nodes.maintenance().forEach((node, maintenance) -> message.addMaintenance(toWire(node, maintenance)));
        if (!nodes.ports().equals(ClusterPorts.DEFAULT)) {
            message.addAllClusterPorts(nodes.ports().numbers());
        }
    }

    static ClusterNodes fromWire(ClusterSnapshot message) {
        SortedMap<NodeId, ClusterNode> members = new TreeMap<>();
        message.getNodesList().stream()
                .map(node -> fromWire("snapshot.nodes", node))
                .forEach(node -> members.put(node.id(), node));
        return new ClusterNodes(
                members,
                reasons("snapshot.out_of_service", message.getOutOfServiceList()),
                maintenance(message.getMaintenanceList()),
                message.getClusterPortsCount() == 0
                        ? ClusterPorts.DEFAULT
                        : new ClusterPorts(message.getClusterPortsList()));
    }

    static FoundCluster toWire(Command.BootstrapCluster bootstrap) {
        return FoundCluster.newBuilder()
                .addAllNodes(bootstrap.nodes().stream().map(NodesCodec::toWire).toList())
                .build();
    }

    static Command.BootstrapCluster fromWire(FoundCluster message) {
        return new Command.BootstrapCluster(message.getNodesList().stream()
                .map(node -> fromWire("found_cluster.nodes", node))
                .toList());
    }

    static SetClusterPorts toWire(Command.SetClusterPorts set) {
        return SetClusterPorts.newBuilder().addAllPorts(set.ports().numbers()).build();
    }

    static Command.SetClusterPorts fromWire(SetClusterPorts message) {
        return new Command.SetClusterPorts(new ClusterPorts(message.getPortsList()));
    }

    static SetNode toWire(Command.SetNode set) {
        SetNode.Builder message = SetNode.newBuilder().setAfter(toWire(set.after()));
        set.before().ifPresent(before -> message.setBefore(toWire(before)));
        return message.build();
    }

    static Command.SetNode fromWire(SetNode message) {
        return new Command.SetNode(
                message.hasBefore() ? Optional.of(fromWire("set_node.before", message.getBefore())) : Optional.empty(),
                fromWire("set_node.after", message.getAfter()));
    }

    /** Returns a node as a message. */
    public static io.quorumlb.proto.v1.ClusterNode toWire(ClusterNode node) {
        return io.quorumlb.proto.v1.ClusterNode.newBuilder()
                .setId(node.id().value())
                .setAddress(node.address().toString())
                .setRole(WireEnums.VOTING_ROLE.toWire(node.role()))
                .setDisk(node.disk())
                .setEnrollment(node.enrollment().value())
                .setWitness(node.witness())
                .build();
    }

    /**
     * Returns the node of a message.
     *
     * @throws IllegalArgumentException naming the field and its value
     */
    public static ClusterNode fromWire(String field, io.quorumlb.proto.v1.ClusterNode message) {
        return new ClusterNode(
                WireField.parse(field + ".id", message.getId(), NodeId::new),
                WireField.parse(field + ".address", message.getAddress(), IpAddress::parse),
                WireEnums.VOTING_ROLE.fromWire(field + ".role", message.getRole()),
                message.getDisk(),
                WireField.parse(field + ".enrollment", message.getEnrollment(), Enrollment::new),
                message.getWitness());
    }

    /** Returns a node's maintenance as a message. */
    public static NodeMaintenance toWire(NodeId node, Maintenance maintenance) {
        return NodeMaintenance.newBuilder()
                .setNode(node.value())
                .setReason(maintenance.reason())
                .setSinceMillis(maintenance.sinceMillis())
                .setBy(maintenance.by())
                .build();
    }

    private static SortedMap<NodeId, Maintenance> maintenance(List<NodeMaintenance> messages) {
        SortedMap<NodeId, Maintenance> nodes = new TreeMap<>();
        messages.forEach(message -> nodes.put(
                WireField.parse("snapshot.maintenance.node", message.getNode(), NodeId::new),
                new Maintenance(
                        message.getReason(),
                        WireField.number("snapshot.maintenance.since_millis", message.getSinceMillis()),
                        message.getBy())));
        return nodes;
    }

    static SetMaintenance toWire(Command.SetMaintenance set) {
        return SetMaintenance.newBuilder()
                .setNode(set.node().value())
                .setService(WireEnums.SERVICE.toWire(set.service()))
                .setReason(set.reason())
                .setBy(set.by())
                .addAllStaying(set.staying().stream().map(NodeId::value).toList())
                .setStayingMin(set.stayingMin())
                .build();
    }

    static Command.SetMaintenance fromWire(SetMaintenance message) {
        return new Command.SetMaintenance(
                WireField.parse("set_maintenance.node", message.getNode(), NodeId::new),
                WireEnums.SERVICE.fromWire("set_maintenance.service", message.getService()),
                message.getReason(),
                message.getBy(),
                message.getStayingList().stream()
                        .map(node -> WireField.parse("set_maintenance.staying", node, NodeId::new))
                        .collect(Collectors.toCollection(TreeSet::new)),
                message.getStayingMin());
    }

    private static List<SnapshotOutOfService> reasons(SortedMap<NodeId, String> nodes) {
        return nodes.entrySet().stream()
                .map(node -> SnapshotOutOfService.newBuilder()
                        .setNode(node.getKey().value())
                        .setReason(node.getValue())
                        .build())
                .toList();
    }

    private static SortedMap<NodeId, String> reasons(String field, List<SnapshotOutOfService> messages) {
        SortedMap<NodeId, String> nodes = new TreeMap<>();
        messages.forEach(message ->
                nodes.put(WireField.parse(field + ".node", message.getNode(), NodeId::new), message.getReason()));
        return nodes;
    }
}
