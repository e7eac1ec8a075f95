package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the objects and fields that a write changes, for its audit record. */
public final class AuditChanges {
    private static final int NAMED_MAX = 3;

    /** The audit trail is part of every snapshot, so a large rebalance records only its first moves. */
    private static final int VIPS_MAX = 32;

    private AuditChanges() {}

    /** Returns a command's changes to nodes, VIP owners, primaries, webhooks and cluster settings, which no revision records. */
    public static List<AuditChange> outsideConfiguration(ClusterState before, Command command) {
        if (command instanceof Command.OnWebhooks(var change)) {
            return WebhookAudit.changes(before.webhooks(), change);
        }
        if (command instanceof Command.PromoteMember promote) {
            return primary(before, promote);
        }
        if (command instanceof Command.AssignVips assign) {
            return vipOwners(before, assign);
        }
        if (!(command instanceof Command.SetNode
                || command instanceof Command.RemoveNode
                || command instanceof Command.SetMaintenance
                || command instanceof Command.SetSlotFunction
                || command instanceof Command.SetFailoverTime
                || command instanceof Command.SetProvisionalTakeover)) {
            return List.of();
        }
        ClusterState after = StateMachine.apply(before, command).state();
        var nodes = new TreeSet<NodeId>();
        for (ClusterState state : List.of(before, after)) {
            nodes.addAll(state.nodes().members().keySet());
            nodes.addAll(state.nodes().maintenance().keySet());
        }
        List<AuditChange> fields = new ArrayList<>();
        fields.add(new AuditChange(
                "cluster", "slot_function", lowerCaseName(before.slotFunction()), lowerCaseName(after.slotFunction())));
        fields.add(new AuditChange("cluster", "provisional_takeover", takeover(before), takeover(after)));
        fields.add(new AuditChange(
                "cluster",
                "failover_time",
                before.failoverTime().millis() + "ms",
                after.failoverTime().millis() + "ms"));
        for (NodeId node : nodes) {
            fields.add(nodeField(
                    before, after, node, "address", one -> one.address().toString()));
            fields.add(nodeField(before, after, node, "role", one -> lowerCaseName(one.role())));
            fields.add(nodeField(before, after, node, "witness", one -> one.witness() ? "true" : ""));
            fields.add(nodeField(before, after, node, "disk", ClusterNode::disk));
            if (after.nodes().members().containsKey(node)
                    || !before.nodes().members().containsKey(node)) {
                fields.add(new AuditChange(
                        "node " + node, "maintenance", maintenance(before, node), maintenance(after, node)));
            }
        }
        return fields.stream()
                .filter(field -> !field.before().equals(field.after()))
                .toList();
    }

    private static List<AuditChange> vipOwners(ClusterState before, Command.AssignVips assign) {
        return assign.assignments().stream()
                .map(move -> new AuditChange(
                        "vip " + move.vip(),
                        "owner",
                        before.ownership()
                                .owner(move.vip())
                                .map(owner -> owner.node().value())
                                .orElse(""),
                        move.owner().value()))
                .filter(field -> !field.before().equals(field.after()))
                .limit(VIPS_MAX)
                .toList();
    }

    private static List<AuditChange> primary(ClusterState before, Command.PromoteMember promote) {
        String current = before.model()
                .pool(promote.pool())
                .flatMap(pool -> before.generation(pool.id()))
                .flatMap(PoolGeneration::primary)
                .flatMap(before.model().members()::find)
                .map(Member::name)
                .orElse("");
        return current.equals(promote.member())
                ? List.of()
                : List.of(new AuditChange("pool " + promote.pool(), "primary", current, promote.member()));
    }

    private static AuditChange nodeField(
            ClusterState before, ClusterState after, NodeId node, String field, Function<ClusterNode, String> value) {
        Function<ClusterState, String> of =
                state -> Optional.ofNullable(state.nodes().members().get(node))
                        .map(value)
                        .orElse("");
        return new AuditChange("node " + node, field, of.apply(before), of.apply(after));
    }

    private static String takeover(ClusterState state) {
        return state.provisionalTakeoverDisabled() ? "off" : "on";
    }

    private static String maintenance(ClusterState state, NodeId node) {
        return state.nodes()
                .maintenance(node)
                .map(on -> on.reason().isEmpty() ? "on" : "on (%s)".formatted(on.reason()))
                .orElse("off");
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the changes that a revision made; none if the configurations before and after it are not both given. */
    public static List<ObjectChange> ofRevision(
            SortedMap<Long, Configuration> configurations, long revision, RevisionChanges.Detail detail) {
        Configuration before = configurations.get(revision - 1);
        Configuration after = configurations.get(revision);
        return before == null || after == null ? List.of() : RevisionChanges.between(before, after, detail);
    }

    /** Returns the changed fields of objects. */
    public static List<AuditChange> fields(List<ObjectChange> changes) {
        List<AuditChange> fields = new ArrayList<>();
        for (ObjectChange change : changes) {
            String object = name(change);
            if (change.getVerb() != ChangeVerb.CHANGE_VERB_SET) {
                boolean created = change.getVerb() == ChangeVerb.CHANGE_VERB_CREATE;
                fields.add(new AuditChange(object, "exists", String.valueOf(!created), String.valueOf(created)));
            }
            change.getFieldsList()
                    .forEach(field ->
                            fields.add(new AuditChange(object, field.getField(), field.getBefore(), field.getAfter())));
        }
        return fields;
    }

    /** Names the first changed objects, for example {@code listener www}. */
    public static String objects(List<ObjectChange> changes) {
        String named = changes.stream().limit(NAMED_MAX).map(AuditChanges::name).collect(Collectors.joining(", "));
        return changes.size() > NAMED_MAX ? "%s and %d more".formatted(named, changes.size() - NAMED_MAX) : named;
    }

    private static String name(ObjectChange change) {
        return WireEnums.OBJECT_KIND.fromWire("kind", change.getKind()).displayName() + " " + change.getName();
    }
}
