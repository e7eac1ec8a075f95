package io.quorumlb.node.api.config;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlan.Conflict;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.access.RoleWarnings;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.UndoObstacle;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UndoResponse;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans Undo: reverts one revision by committing a new one. */
final class UndoHandler {
    private UndoHandler() {}

    static WritePlan plan(UndoRequest request, PlanContext context) {
        requireRevision(request);
        return switch (UndoPlanner.of(context.cluster(), request.getRevision())) {
            case UndoPlan.Unknown _ -> throw RevisionsHandler.unknownRevision(context.cluster(), request.getRevision());
            case UndoPlan.Blocked(var conflicts) -> plan(unchanged(context), List.of(), conflicts);
            case UndoPlan.Possible(Command command) -> plan(request, command, context);
        };
    }

    private static WritePlan plan(UndoRequest request, Command command, PlanContext context) {
        List<String> subjects = pools(context.cluster(), request.getRevision());
        ConfigChange change;
        try {
            change = GuardOverrides.simulate(
                    context,
                    command,
                    subjects,
                    request.getOverrideGuard() ? GuardOverrides.Scope.ALL : GuardOverrides.Scope.RETURNING);
        } catch (StatusRuntimeException e) {
            Status status = ErrorHints.addTo(e, context.cluster()).getStatus();
            if (status.getCode() == Status.Code.ABORTED || status.getCode() == Status.Code.CANCELLED) {
                throw e;
            }
            return plan(
                    unchanged(context), List.of(), List.of(new Conflict(String.valueOf(status.getDescription()), 0)));
        }
        return plan(
                change, subjects, vipConflicts(context.state(), change.after().model()));
    }

    /** Returns the pools in which a revision changed members. A repeated undo has no edits that would name them. */
    private static List<String> pools(ClusterState cluster, long revision) {
        return cluster.revisions().revision(revision).stream()
                .flatMap(known -> known.reverseDelta().members().old().values().stream())
                .flatMap(member -> cluster.model().pools().find(member.poolId()).stream())
                .map(Pool::configuredName)
                .distinct()
                .toList();
    }

    private static ConfigChange unchanged(PlanContext context) {
        return new ConfigChange(context, new Command.Batch(List.of()), context.cluster());
    }

    /** A dry run reports the conflicts; a write fails with them. */
    private static WritePlan plan(ConfigChange change, List<String> subjects, List<Conflict> conflicts) {
        ClusterState cluster = change.context().cluster();
        List<ObjectChange> objects = change.objects();
        if (!change.context().dryRun()) {
            requireNone(cluster, conflicts);
        }
        var response = UndoResponse.newBuilder()
                .addAllChanges(objects)
                .addAllPools(change.pools(objects, subjects))
                .addAllWarnings(checkRole("undo", objects, change.context()))
                .addAllWarnings(change.warnings());
        conflicts.forEach(conflict -> response.addObstacles(
                UndoObstacle.newBuilder().setReason(describe(cluster, conflict)).setRevision(conflict.revision())));
        return change.plan(response);
    }

    private static void requireRevision(UndoRequest request) {
        if (request.getRevision() == 0) {
            throw ApiErrors.invalid(
                    "revision",
                    "revision is required: give the number of the revision to revert, as listed by ListRevisions");
        }
        Commands.requireRevision("revision", request.getRevision());
    }

    /** Checks restored VIPs against node addresses outside segments, which the replicated state does not know. */
    private static List<Conflict> vipConflicts(NodeState state, Model after) {
        Model now = state.cluster().model();
        Stream<String> ofListeners = after.listeners().changedSince(now.listeners()).stream()
                .filter(id -> !now.listeners().containsKey(id))
                .flatMap(id -> after.listeners().find(id).stream())
                .flatMap(listener -> VipCheck.conflict(state, listener.vip())
                        .map(conflict -> "listener %s: %s".formatted(listener.name(), conflict))
                        .stream());
        Stream<String> ofLoadBalancers = after.loadBalancers().changedSince(now.loadBalancers()).stream()
                .filter(id -> !now.loadBalancers().containsKey(id))
                .flatMap(id -> after.loadBalancers().find(id).stream())
                .flatMap(loadBalancer -> LoadBalancerCommands.vipConflict(loadBalancer, state)
                        .map(conflict -> "load balancer %s: %s".formatted(loadBalancer.name(), conflict))
                        .stream());
        return Stream.concat(ofListeners, ofLoadBalancers)
                .map(conflict -> new Conflict(conflict, 0))
                .toList();
    }

    private static void requireNone(ClusterState cluster, List<Conflict> conflicts) {
        if (!conflicts.isEmpty()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Cause.LIMIT,
                    "revision",
                    conflicts.stream()
                            .map(conflict -> describe(cluster, conflict))
                            .collect(Collectors.joining("; "))));
        }
    }

    private static String describe(ClusterState cluster, Conflict conflict) {
        return conflict.revision() == 0
                ? conflict.reason()
                : "%s, by revision %d%s"
                        .formatted(
                                conflict.reason(),
                                conflict.revision(),
                                RevisionsHandler.authorOf(cluster, conflict.revision())
                                        .map(" (%s)"::formatted)
                                        .orElse(""));
    }

    /** Rejects a write for which the caller lacks the role. Returns the rejection of a dry run as a warning. */
    static List<String> checkRole(String write, List<ObjectChange> changes, PlanContext context) {
        try {
            requireRole(write, changes);
            return List.of();
        } catch (StatusRuntimeException denied) {
            if (!context.dryRun()) {
                throw denied;
            }
            return List.of(RoleWarnings.of(denied));
        }
    }

    /** Operators may delete members; deleting any other object requires the deployer role, whichever write does it. Tenants may delete their own objects. */
    private static void requireRole(String write, List<ObjectChange> changes) {
        boolean mayDelete = CallContext.author()
                .map(author -> author.caller().role().covers(Role.DEPLOYER)
                        || author.caller().isConfined())
                .orElse(true);
        changes.stream()
                .filter(change -> !mayDelete && change.getVerb() == ChangeVerb.CHANGE_VERB_DELETE)
                .filter(change -> change.getKind() != WireEnums.OBJECT_KIND.toWire(ObjectKind.MEMBER))
                .findFirst()
                .ifPresent(change -> {
                    throw ApiErrors.permissionDenied("this %s deletes %s, which requires the deployer or admin role"
                            .formatted(write, change.getName()));
                });
    }
}
