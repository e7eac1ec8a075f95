package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteServiceRequest;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Plans the writes that are derived from the current configuration. A handler derives a command from this node's
 * applied state and simulates it. The proposal is conditional on that revision, and the write is planned again if the
 * revision has moved on. An empty command is proposed too, because only the Raft log can confirm that this node's state
 * is current.
 */
public final class ConfigPlanner {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final Supplier<MonotonicTime> clock;
    private final RoleThreads threads = new RoleThreads("apply-");

    public ConfigPlanner(StateWatch watch, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.clock = clock;
    }

    public WritePlan apply(ApplyRequest request, Origin origin) throws InterruptedException {
        Commands.requireRevision("site.revision", request.getSite().getRevision());
        if (origin.expectedRevision().isEmpty()) {
            catchUp(request.getSite().getRevision());
        }
        return plan(
                origin,
                request.getDryRun(),
                context -> ApplyHandler.plan(ServiceCompletion.complete(request, context.state()), context));
    }

    public WritePlan createService(CreateServiceRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> ServiceHandler.plan(request, context));
    }

    public WritePlan updateService(UpdateServiceRequest request, Origin origin) throws InterruptedException {
        catchUp(request.getExpectedServiceRevision());
        return plan(origin, request.getDryRun(), context -> ServiceHandler.plan(request, context));
    }

    public WritePlan deleteService(DeleteServiceRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> ServiceHandler.plan(request, context));
    }

    public WritePlan undo(UndoRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> UndoHandler.plan(request, context));
    }

    public WritePlan rollback(RollbackPoolRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> RollbackHandler.plan(request, context));
    }

    public WritePlan updatePool(UpdatePoolRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> UpdateHandler.plan(request, context));
    }

    public WritePlan updateMember(UpdateMemberRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> UpdateHandler.plan(request, context));
    }

    public WritePlan changeMembers(ChangeMembersRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> ChangeMembersHandler.plan(request, context));
    }

    public WritePlan deleteCascade(DeleteCascadeRequest request, Origin origin) throws InterruptedException {
        return plan(origin, request.getDryRun(), context -> DeleteCascadeHandler.plan(request, context));
    }

    private WritePlan plan(Origin origin, boolean dryRun, Function<PlanContext, WritePlan> handler)
            throws InterruptedException {
        catchUp(Math.max(
                origin.expectedRevision().orElse(0),
                origin.expectedObjectRevision().orElse(0)));
        return threads.compute(() -> handler.apply(new PlanContext(watch.current(), origin, dryRun, clock.get())));
    }

    /** The caller may have read its revision from a node that is ahead of this one. */
    private void catchUp(long revision) throws InterruptedException {
        boolean _ = watch.await(state -> state.cluster().revision() >= revision, CATCH_UP_MAX);
    }
}
