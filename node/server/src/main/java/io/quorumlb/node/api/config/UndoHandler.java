package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.ApplyResult;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlan.Conflict;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.node.api.pool.PoolChanges;
import io.quorumlb.node.api.pool.UpgradeHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.write.Warnings;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.UndoObstacle;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UndoResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Handles Undo: reverts one revision by committing a new one. As with Apply, the proposal is conditional on the
 * revision that it was planned from, and is planned again after a concurrent change.
 */
public final class UndoHandler {
    private final StateWatch watch;
    private final RoleThreads threads;
    private final LongSupplier nanoTime;

    public UndoHandler(StateWatch watch, RoleThreads threads, LongSupplier nanoTime) {
        this.watch = watch;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /**
     * An undo and its simulated result at one revision.
     *
     * @param applied the resulting state; the current state if the undo is blocked
     */
    private record Planned(NodeState state, Command.Requested write, ApplyResult applied, List<Conflict> obstacles) {
        List<String> warnings() {
            return Warnings.lostServices(state.cluster(), applied.state().model());
        }

        List<ObjectChange> changes() {
            return RevisionChanges.between(
                    state.cluster().configuration(), applied.state().configuration());
        }
    }

    public UndoResponse dryRun(UndoRequest request, Origin origin) throws InterruptedException {
        requireRevision(request);
        return threads.compute(() -> dryRunResponse(computePlan(request, origin)));
    }

    public WritePlan plan(UndoRequest request, Origin origin) throws InterruptedException {
        requireRevision(request);
        Planned planned = threads.compute(() -> computePlan(request, origin));
        requirePossible(planned);
        UndoResponse response = threads.compute(() -> UndoResponse.newBuilder()
                .addAllChanges(planned.changes())
                .addAllWarnings(planned.warnings())
                .build());
        requireRole(response.getChangesList());
        return WritePlan.of(planned.write().command(), response)
                .validAt(planned.state().cluster().revision());
    }

    private static void requireRevision(UndoRequest request) {
        if (request.getRevision() == 0) {
            throw ApiErrors.invalid(
                    "revision",
                    "revision is required: give the number of the revision to revert, as listed by ListRevisions");
        }
        Commands.requireRevision("revision", request.getRevision());
    }

    private Planned computePlan(UndoRequest request, Origin origin) {
        NodeState state = watch.current();
        ClusterState cluster = state.cluster();
        Origin expecting = origin.expecting(origin.expectedRevision().orElse(cluster.revision()));
        return switch (UndoPlanner.of(cluster, request.getRevision())) {
            case UndoPlan.Unknown _ -> throw RevisionsHandler.unknownRevision(cluster, request.getRevision());
            case UndoPlan.Blocked(var obstacles) -> {
                var emptyBatch = new Command.Requested(expecting, new Command.Batch(List.of()));
                yield new Planned(
                        state,
                        emptyBatch,
                        new ApplyResult(cluster, new Outcome.Done(0, cluster.revision())),
                        obstacles);
            }
            case UndoPlan.Possible(Command command) -> {
                var write = new Command.Requested(expecting, command);
                ApplyResult applied = StateMachine.apply(cluster, write, RoleThreads::throwIfCancelled);
                if (!(applied.outcome() instanceof Outcome.Rejected rejection)) {
                    List<Conflict> obstacles =
                            new ArrayList<>(vipConflicts(state, applied.state().model()));
                    UpgradeHandler.breakageReasons(cluster, applied.state())
                            .forEach(reason -> obstacles.add(new Conflict(reason, 0)));
                    yield new Planned(state, write, applied, List.copyOf(obstacles));
                }
                if (rejection.cause() == Cause.CHANGED) {
                    throw ApiErrors.rejected(rejection);
                }
                // Adds the same hints as for a rejected write, such as the object that already uses a value.
                String reason = Optional.ofNullable(ErrorHints.addTo(ApiErrors.rejected(rejection), cluster.model())
                                .getStatus()
                                .getDescription())
                        .orElse(rejection.message());
                yield new Planned(state, write, applied, List.of(new Conflict(reason, 0)));
            }
        };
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

    private static void requirePossible(Planned planned) {
        if (!planned.obstacles().isEmpty()) {
            ClusterState cluster = planned.state().cluster();
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Cause.LIMIT,
                    "revision",
                    planned.obstacles().stream()
                            .map(obstacle -> describe(cluster, obstacle))
                            .collect(Collectors.joining("; "))));
        }
    }

    private static String describe(ClusterState cluster, Conflict obstacle) {
        return obstacle.revision() == 0
                ? obstacle.reason()
                : "%s, by revision %d%s"
                        .formatted(
                                obstacle.reason(),
                                obstacle.revision(),
                                RevisionsHandler.authorOf(cluster, obstacle.revision())
                                        .map(" (%s)"::formatted)
                                        .orElse(""));
    }

    /** Operators may delete members; deleting any other object requires the admin role, also through an undo. */
    private static void requireRole(List<ObjectChange> changes) {
        boolean isAdmin = CallContext.author()
                .map(author -> author.caller().role().covers(Role.ADMIN))
                .orElse(true);
        changes.stream()
                .filter(change -> !isAdmin && change.getVerb() == ChangeVerb.CHANGE_VERB_DELETE)
                .filter(change -> change.getKind() != WireEnums.OBJECT_KIND.toWire(ObjectKind.MEMBER))
                .findFirst()
                .ifPresent(change -> {
                    throw ApiErrors.permissionDenied(
                            "this undo deletes %s, which requires the admin role".formatted(change.getName()));
                });
    }

    /** Returns the changes, their effect on the pools' slot tables, and any obstacles. */
    private UndoResponse dryRunResponse(Planned planned) {
        ClusterState cluster = planned.state().cluster();
        var response = UndoResponse.newBuilder().setRevision(cluster.revision());
        planned.obstacles()
                .forEach(obstacle -> response.addObstacles(UndoObstacle.newBuilder()
                        .setReason(describe(cluster, obstacle))
                        .setRevision(obstacle.revision())));
        List<ObjectChange> changes = planned.changes();
        response.addAllChanges(changes).addAllWarnings(planned.warnings());
        SortedSet<String> pools = new TreeSet<>();
        changes.forEach(change -> {
            switch (change.getKind()) {
                case OBJECT_KIND_POOL -> pools.add(change.getName());
                case OBJECT_KIND_MEMBER ->
                    pools.add(change.getName().substring(0, change.getName().indexOf('/')));
                default -> {
                    // Other objects have no slot table.
                }
            }
        });
        var now = new MonotonicTime(nanoTime.getAsLong());
        return response.addAllPools(PoolChanges.all(
                        pools, planned.state(), planned.applied().state(), now))
                .build();
    }
}
