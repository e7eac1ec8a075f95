package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.Applied;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlan.Obstacle;
import io.quorumlb.consensus.manifest.Undoing;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.access.AskedCall;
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
final class TakingBack {
    private final StateWatch watch;
    private final RoleThreads threads;
    private final LongSupplier nanoTime;

    TakingBack(StateWatch watch, RoleThreads threads, LongSupplier nanoTime) {
        this.watch = watch;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /**
     * An undo and its simulated result at one revision.
     *
     * @param applied the resulting state; the current state if the undo is blocked
     */
    private record Found(NodeState state, Command.Requested write, Applied applied, List<Obstacle> obstacles) {
        List<String> warnings() {
            return Warnings.lostServices(state.cluster(), applied.state().model());
        }

        List<ObjectChange> changes() {
            return RevisionChanges.between(
                    state.cluster().configuration(), applied.state().configuration());
        }
    }

    UndoResponse dryRun(UndoRequest request, Origin origin) throws InterruptedException {
        requireRevision(request);
        return threads.compute(() -> foretold(find(request, origin)));
    }

    WritePlan plan(UndoRequest request, Origin origin) throws InterruptedException {
        requireRevision(request);
        Found found = threads.compute(() -> find(request, origin));
        requirePossible(found);
        UndoResponse response = threads.compute(() -> UndoResponse.newBuilder()
                .addAllChanges(found.changes())
                .addAllWarnings(found.warnings())
                .build());
        requireRole(response.getChangesList());
        return WritePlan.of(found.write().command(), response)
                .validAt(found.state().cluster().revision());
    }

    private static void requireRevision(UndoRequest request) {
        if (request.getRevision() == 0) {
            throw Refusals.invalid(
                    "revision",
                    "revision is required: give the number of the revision to revert, as listed by ListRevisions");
        }
        Commands.requireRevision("revision", request.getRevision());
    }

    private Found find(UndoRequest request, Origin origin) {
        NodeState state = watch.current();
        ClusterState cluster = state.cluster();
        Origin expecting = origin.expecting(origin.expectedRevision().orElse(cluster.revision()));
        return switch (Undoing.of(cluster, request.getRevision())) {
            case UndoPlan.Unknown _ -> throw RevisionAnswers.unknown(cluster, request.getRevision());
            case UndoPlan.Blocked(var obstacles) -> {
                var nothing = new Command.Requested(expecting, new Command.Batch(List.of()));
                yield new Found(
                        state, nothing, new Applied(cluster, new Outcome.Done(0, cluster.revision())), obstacles);
            }
            case UndoPlan.Possible(Command command) -> {
                var write = new Command.Requested(expecting, command);
                Applied applied = StateMachine.apply(cluster, write, RoleThreads::requireCaller);
                if (!(applied.outcome() instanceof Outcome.Refused refused)) {
                    List<Obstacle> obstacles =
                            new ArrayList<>(takenVips(state, applied.state().model()));
                    Upgrading.breaking(cluster, applied.state())
                            .forEach(reason -> obstacles.add(new Obstacle(reason, 0)));
                    yield new Found(state, write, applied, List.copyOf(obstacles));
                }
                if (refused.cause() == Cause.CHANGED) {
                    throw Refusals.refused(refused);
                }
                // Adds the same hints as for a rejected write, such as the object that already uses a value.
                String reason = Optional.ofNullable(NamedObjects.explained(Refusals.refused(refused), cluster.model())
                                .getStatus()
                                .getDescription())
                        .orElse(refused.message());
                yield new Found(state, write, applied, List.of(new Obstacle(reason, 0)));
            }
        };
    }

    /** Checks restored VIPs against node addresses outside segments, which the replicated state does not know. */
    private static List<Obstacle> takenVips(NodeState state, Model after) {
        Model now = state.cluster().model();
        Stream<String> ofListeners = after.listeners().changedSince(now.listeners()).stream()
                .filter(id -> !now.listeners().containsKey(id))
                .flatMap(id -> after.listeners().find(id).stream())
                .flatMap(listener -> VipCheck.objection(state, listener.vip())
                        .map(objection -> "listener %s: %s".formatted(listener.name(), objection))
                        .stream());
        Stream<String> ofOwners = after.loadBalancers().changedSince(now.loadBalancers()).stream()
                .filter(id -> !now.loadBalancers().containsKey(id))
                .flatMap(id -> after.loadBalancers().find(id).stream())
                .flatMap(owner -> LoadBalancerCalls.objection(owner, state)
                        .map(objection -> "load balancer %s: %s".formatted(owner.name(), objection))
                        .stream());
        return Stream.concat(ofListeners, ofOwners)
                .map(objection -> new Obstacle(objection, 0))
                .toList();
    }

    private static void requirePossible(Found found) {
        if (!found.obstacles().isEmpty()) {
            ClusterState cluster = found.state().cluster();
            throw Refusals.refused(new Outcome.Refused(
                    Cause.LIMIT,
                    "revision",
                    found.obstacles().stream()
                            .map(obstacle -> text(cluster, obstacle))
                            .collect(Collectors.joining("; "))));
        }
    }

    private static String text(ClusterState cluster, Obstacle obstacle) {
        return obstacle.revision() == 0
                ? obstacle.reason()
                : "%s, by revision %d%s"
                        .formatted(
                                obstacle.reason(),
                                obstacle.revision(),
                                RevisionAnswers.who(cluster, obstacle.revision())
                                        .map(" (%s)"::formatted)
                                        .orElse(""));
    }

    /** Operators may delete members; deleting any other object requires the admin role, also through an undo. */
    private static void requireRole(List<ObjectChange> changes) {
        boolean covered = AskedCall.author()
                .map(author -> author.caller().role().covers(Role.ADMIN))
                .orElse(true);
        changes.stream()
                .filter(change -> !covered && change.getVerb() == ChangeVerb.CHANGE_VERB_DELETE)
                .filter(change -> change.getKind() != WireEnums.OBJECT_KIND.toWire(ObjectKind.MEMBER))
                .findFirst()
                .ifPresent(change -> {
                    throw Refusals.roleMissing(
                            "this undo deletes %s, which requires the admin role".formatted(change.getName()));
                });
    }

    /** Returns the changes, their effect on the pools' slot tables, and any obstacles. */
    private UndoResponse foretold(Found found) {
        ClusterState cluster = found.state().cluster();
        var response = UndoResponse.newBuilder().setRevision(cluster.revision());
        found.obstacles()
                .forEach(obstacle -> response.addObstacles(UndoObstacle.newBuilder()
                        .setReason(text(cluster, obstacle))
                        .setRevision(obstacle.revision())));
        List<ObjectChange> changes = found.changes();
        response.addAllChanges(changes).addAllWarnings(found.warnings());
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
        return response.addAllPools(
                        PoolChanges.all(pools, found.state(), found.applied().state(), now))
                .build();
    }
}
