package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.pool.SlotMapping;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.EndHandovers;
import io.quorumlb.proto.v1.RecordUnconfirmed;
import io.quorumlb.proto.v1.SetFailedNodes;
import io.quorumlb.proto.v1.SnapshotLearningSlots;
import io.quorumlb.proto.v1.SnapshotListenerHandover;
import io.quorumlb.proto.v1.SnapshotListenerOrder;
import io.quorumlb.proto.v1.SnapshotPoolHandover;
import io.quorumlb.proto.v1.SnapshotUnconfirmedNode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Converts the handover commands and the committed handover state. */
final class HandoverCodec {
    private HandoverCodec() {}

    static EndHandovers toWire(Command.EndHandovers end) {
        return EndHandovers.newBuilder()
                .addAllPoolIds(end.pools())
                .setRevision(end.revision())
                .build();
    }

    static Command.EndHandovers fromWire(EndHandovers message) {
        return new Command.EndHandovers(new TreeSet<>(message.getPoolIdsList()), message.getRevision());
    }

    static RecordUnconfirmed toWire(Command.RecordUnconfirmed command) {
        return RecordUnconfirmed.newBuilder()
                .addAllNodes(names(command.nodes()))
                .build();
    }

    static Command.RecordUnconfirmed fromWire(RecordUnconfirmed message) {
        return new Command.RecordUnconfirmed(nodes("record_unconfirmed.nodes", message.getNodesList()));
    }

    static SetFailedNodes toWire(Command.SetFailedNodes command) {
        return SetFailedNodes.newBuilder().addAllNodes(names(command.nodes())).build();
    }

    static Command.SetFailedNodes fromWire(SetFailedNodes message) {
        return new Command.SetFailedNodes(nodes("set_failed_nodes.nodes", message.getNodesList()));
    }

    private static List<String> names(SortedSet<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    private static SortedSet<NodeId> nodes(String field, List<String> names) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        names.forEach(name -> nodes.add(WireField.parse(field, name, NodeId::new)));
        return nodes;
    }

    static void toWire(Handovers handovers, ClusterSnapshot.Builder message) {
        message.setConnectionTag(handovers.tag())
                .setHandoverRevision(handovers.revision())
                .setLastHandoverEpoch(handovers.lastEpoch())
                .addAllCutMemberIds(handovers.cut())
                .addAllFailedNodes(names(handovers.failedNodes()));
        handovers.pools().forEach((id, handover) -> message.addPoolHandovers(toWire(id, handover)));
        handovers.listeners().forEach((id, change) -> message.addListenerHandovers(toWire(id, change)));
        handovers
                .listenerOrders()
                .forEach((id, order) -> message.addListenerOrders(
                        SnapshotListenerOrder.newBuilder().setPoolId(id).addAllListenerIds(order)));
        handovers
                .unconfirmed()
                .forEach((node, revision) -> message.addUnconfirmedNodes(SnapshotUnconfirmedNode.newBuilder()
                        .setNode(node.value())
                        .setRevision(revision)));
    }

    static Handovers fromWire(ClusterSnapshot message) {
        SortedMap<Integer, PoolHandover> pools = new TreeMap<>();
        message.getPoolHandoversList()
                .forEach(one -> SnapshotCodec.put(pools, "pool_handovers", one.getPoolId(), fromWire(one)));
        SortedMap<Integer, SlotMappingChange> listeners = new TreeMap<>();
        message.getListenerHandoversList()
                .forEach(one -> SnapshotCodec.put(listeners, "listener_handovers", one.getListenerId(), fromWire(one)));
        SortedMap<Integer, List<Integer>> orders = new TreeMap<>();
        message.getListenerOrdersList()
                .forEach(one -> SnapshotCodec.put(
                        orders, "listener_orders", one.getPoolId(), List.copyOf(one.getListenerIdsList())));
        SortedMap<NodeId, Long> unconfirmed = new TreeMap<>();
        message.getUnconfirmedNodesList()
                .forEach(one -> unconfirmed.put(
                        WireField.parse("snapshot.unconfirmed_nodes.node", one.getNode(), NodeId::new),
                        one.getRevision()));
        return new Handovers(
                message.getConnectionTag(),
                WireField.number("snapshot.handover_revision", message.getHandoverRevision()),
                WireField.number("snapshot.last_handover_epoch", message.getLastHandoverEpoch()),
                IdMap.of(pools),
                IdMap.of(listeners),
                IdMap.of(orders),
                unconfirmed,
                new TreeSet<>(message.getCutMemberIdsList()),
                nodes("snapshot.failed_nodes", message.getFailedNodesList()));
    }

    private static SnapshotPoolHandover toWire(int poolId, PoolHandover handover) {
        var message = SnapshotPoolHandover.newBuilder()
                .setPoolId(poolId)
                .setEpoch(handover.epoch())
                .setRevision(handover.revision())
                .setSinceMillis(handover.sinceMillis())
                .addAllFormerOwners(handover.formerOwners())
                .addAllPreviousOwners(owners(handover.previousOwners()))
                .addAllFailOpenOwners(owners(handover.failOpenOwners()));
        handover.learning()
                .forEach((revision, slots) -> message.addLearning(
                        SnapshotLearningSlots.newBuilder().setRevision(revision).addAllSlots(slots)));
        handover.deleted().values().forEach(member -> message.addDeleted(SnapshotCodec.toWire(member)));
        return message.build();
    }

    private static PoolHandover fromWire(SnapshotPoolHandover message) {
        SortedMap<Long, List<Integer>> learning = new TreeMap<>();
        message.getLearningList().forEach(one -> learning.put(one.getRevision(), List.copyOf(one.getSlotsList())));
        SortedMap<Integer, TableMember> deleted = new TreeMap<>();
        message.getDeletedList()
                .forEach(one ->
                        deleted.put(one.getId(), SnapshotCodec.fromWire("snapshot.pool_handovers.deleted", one)));
        return new PoolHandover(
                WireField.number("snapshot.pool_handovers.epoch", message.getEpoch()),
                WireField.number("snapshot.pool_handovers.revision", message.getRevision()),
                message.getSinceMillis(),
                table(message.getPoolId(), message.getPreviousOwnersList()),
                learning,
                deleted,
                new TreeSet<>(message.getFormerOwnersList()),
                table(message.getPoolId(), message.getFailOpenOwnersList()));
    }

    private static List<Integer> owners(Optional<SlotTable> table) {
        return table.stream()
                .flatMap(present -> IntStream.range(0, present.slots()).mapToObj(present::owner))
                .toList();
    }

    private static Optional<SlotTable> table(int poolId, List<Integer> owners) {
        return owners.isEmpty() ? Optional.empty() : Optional.of(SlotTable.of(poolId, owners.size(), owners::get));
    }

    private static SnapshotListenerHandover toWire(int listenerId, SlotMappingChange change) {
        var message = SnapshotListenerHandover.newBuilder()
                .setListenerId(listenerId)
                .setPreviousPoolId(change.previous().pool())
                .setPreviousFailOpen(change.previous().failOpen())
                .setPreviousHash(WireEnums.HASH_FIELDS.toWire(change.previous().hash()))
                .setPreviousFunction(
                        WireEnums.SLOT_FUNCTION.toWire(change.previous().function()))
                .addAllPoolIds(change.pools())
                .setLearningRevision(change.learningRevision());
        change.held()
                .ifPresent(held -> message.setHeldPoolId(held.pool())
                        .setHeldHash(WireEnums.HASH_FIELDS.toWire(held.hash()))
                        .setHeldFunction(WireEnums.SLOT_FUNCTION.toWire(held.function()))
                        .setHeldRevision(held.revision()));
        return message.build();
    }

    private static SlotMappingChange fromWire(SnapshotListenerHandover message) {
        return new SlotMappingChange(
                new SlotMapping(
                        message.getPreviousPoolId(),
                        message.getPreviousFailOpen(),
                        WireEnums.HASH_FIELDS.fromWire(
                                "snapshot.listener_handovers.previous_hash", message.getPreviousHash()),
                        WireEnums.SLOT_FUNCTION.fromWire(
                                "snapshot.listener_handovers.previous_function", message.getPreviousFunction())),
                new TreeSet<>(message.getPoolIdsList()),
                message.getLearningRevision(),
                message.getHeldPoolId() == 0
                        ? Optional.empty()
                        : Optional.of(new SlotMappingChange.Held(
                                message.getHeldPoolId(),
                                WireEnums.HASH_FIELDS.fromWire(
                                        "snapshot.listener_handovers.held_hash", message.getHeldHash()),
                                WireEnums.SLOT_FUNCTION.fromWire(
                                        "snapshot.listener_handovers.held_function", message.getHeldFunction()),
                                message.getHeldRevision())));
    }
}
