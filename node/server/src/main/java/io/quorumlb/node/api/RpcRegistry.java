package io.quorumlb.node.api;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.access.RolePermits;
import io.quorumlb.node.access.RoleWarnings;
import io.quorumlb.node.api.call.LinearizableReadHandler;
import io.quorumlb.node.api.call.MethodRegistry;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.config.DryRunHandler;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.api.write.WriteMethod;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DryRunResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Registers the handlers of ControlService, each with the consistency and the concurrency limit of its kind of call. */
final class RpcRegistry {
    private final MethodRegistry calls =
            new MethodRegistry(ControlServiceGrpc.getServiceDescriptor(), this::withNameHints);
    private final Map<Class<?>, MethodRegistry.UnaryHandler<Object, DryRunResponse>> dryRuns =
            new ConcurrentHashMap<>();
    private final RolePermits readPermits = new RolePermits(Runtime.getRuntime().availableProcessors());
    private final StateWatch watch;
    private final ReadConsistency reads;
    private final WriteExecutor writes;
    private final RoleThreads computeThreads;
    private final LongSupplier nanoTime;

    RpcRegistry(
            StateWatch watch,
            ReadConsistency reads,
            WriteExecutor writes,
            RoleThreads computeThreads,
            LongSupplier nanoTime) {
        this.watch = watch;
        this.reads = reads;
        this.writes = writes;
        this.computeThreads = computeThreads;
        this.nanoTime = nanoTime;
    }

    /** Returns the service; see {@link MethodRegistry#bind}. */
    ServerServiceDefinition bind() {
        return calls.bind();
    }

    /** Registers a write whose response has only the revision, and the id of what it created. */
    <Q extends Message, A> void write(MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, Command> command) {
        plan(method, (request, _) -> WritePlan.of(command.handle(request)));
    }

    /** Registers a write. */
    <Q extends Message, A> void plan(MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner) {
        var writeMethod = new WriteMethod<>(method);
        calls.unary(method, request -> writes.execute(writeMethod, request, planner));
        dryRun(method, request -> {
            WriteExecutor.Planned planned = writes.dryRun(writeMethod, request, planner);
            return computeThreads.compute(() -> DryRunHandler.respond(planned, watch.current(), now()));
        });
    }

    /** Registers the handler of a method's requests inside the RPC DryRun. */
    <Q> void dryRun(MethodDescriptor<Q, ?> method, MethodRegistry.UnaryHandler<Q, DryRunResponse> handler) {
        Class<Q> type = ((MethodDescriptor.ReflectableMarshaller<Q>) method.getRequestMarshaller()).getMessageClass();
        dryRuns.put(type, request -> handler.handle(type.cast(request)));
    }

    /** Registers the RPC DryRun. It is an RPC and not a field, because an older node would ignore a field and commit. */
    void dryRun() {
        fromApplied(ControlServiceGrpc.getDryRunMethod(), request -> {
            Object write = request.getAllFields().values().stream()
                    .findFirst()
                    .orElseThrow(() -> ApiErrors.invalid(
                            "request",
                            "the request has no write that this node knows: set one field, such as create_pool"));
            return Objects.requireNonNull(dryRuns.get(write.getClass())).handle(write);
        });
    }

    /** Registers a write that is planned from the applied state and has a field {@code dry_run}. */
    <Q extends Message, A> void planOrDryRun(MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner) {
        var writeMethod = new WriteMethod<>(method);
        calls.unary(method, request -> {
            if (writeMethod.isDryRun(request)) {
                reads.awaitCurrent();
                WritePlan plan = writes.dryRun(writeMethod, request, planner).plan();
                // A viewer's check for drift stays silent.
                boolean silent = RoleWarnings.isViewer() && !writeMethod.listsChanges(plan);
                return writeMethod.dryRunResponse(
                        plan,
                        silent
                                ? List.of()
                                : RoleWarnings.find(method, request).stream().toList());
            }
            return writes.execute(writeMethod, request, (sameRequest, origin) -> {
                reads.awaitCurrent();
                return planner.plan(sameRequest, origin);
            });
        });
    }

    /** Registers a call whose handler does its own waiting and limiting. */
    <Q, A> void unary(MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, A> handler) {
        calls.unary(method, handler);
    }

    <Q, A> void stream(MethodDescriptor<Q, A> method, MethodRegistry.StreamHandler<Q, A> handler) {
        calls.stream(method, handler);
    }

    /** Returns the state once it has every write made through this node. */
    NodeState applied() throws InterruptedException {
        reads.awaitCurrent();
        return watch.current();
    }

    /** Registers a read that sees every write made through this node. */
    <Q, A> void fromApplied(MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, A> handler) {
        calls.unary(method, request -> {
            reads.awaitCurrent();
            return handler.handle(request);
        });
    }

    /** Registers such a read with a concurrency limit, which leaves CPU for the node's own threads. */
    <Q, A> void read(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        fromApplied(method, withReadPermit(view));
    }

    /** Registers the RPC that executes any other read behind a read barrier. */
    void linearizableRead() {
        calls.unary(ControlServiceGrpc.getLinearizableReadMethod(), new LinearizableReadHandler(reads, calls));
    }

    /** Registers a read of the current state, however stale; the response reports the lag. */
    <Q, A> void status(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        calls.unary(method, withReadPermit(view));
    }

    /** Returns a handler that runs the view within the concurrency limit of reads. */
    <Q, A> MethodRegistry.UnaryHandler<Q, A> withReadPermit(Function<Q, A> view) {
        return request -> {
            Semaphore permit = readPermits.acquire();
            try {
                return view.apply(request);
            } finally {
                permit.release();
            }
        };
    }

    /** Registers an expensive read, such as one of slot tables or of all objects. */
    <Q, A> void compute(MethodDescriptor<Q, A> method, Function<Q, A> work) {
        fromApplied(method, request -> computeThreads.compute(() -> work.apply(request)));
    }

    /** Registers an expensive read that a node without a leader serves however stale; the response must say so. */
    <Q, A> void computeEvenWithoutLeader(MethodDescriptor<Q, A> method, Function<Q, A> work) {
        calls.unary(method, request -> {
            if (!watch.current().log().isLeaderless()) {
                reads.awaitCurrent();
            }
            return computeThreads.compute(() -> work.apply(request));
        });
    }

    private StatusRuntimeException withNameHints(StatusRuntimeException error) {
        return ErrorHints.addTo(error, watch.current().cluster());
    }

    MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }
}
